/** Tests the built diagnosis and investigation page in a browser. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { isDiagnosisRequest, pageStateVersion, type ShownInvestigation } from '../../client/webview/diagnosis/messages';
import type { Diagnosis, NodeView } from '../../doctor/diagnosis';
import { type Investigation, type InvestigationContext, investigateDiagnosis, investigateSymptom } from '../../doctor/investigation';
import { symptoms } from '../../doctor/symptoms';
import { cause, cluster, markup, withMarkup } from '../support/diagnoses';
import { closeBrowser, type DesignPage, openPage, type PageOptions, themeNames, violations, violationsIn } from './browser';

after(closeBrowser);

const place = { path: 'rel/env.sh.eex', line: 2, range: { start: 0, end: 1 } };
const shop: InvestigationContext = {
  project: 'shop',
  names: { my_app: 'shop' },
  deployments: [
    {
      title: '`shop` in `prod`',
      rows: [
        { label: 'Node name', value: '`shop@<pod IP>`', kind: 'known', note: '`RELEASE_NODE`', place },
        { label: 'Cookie', value: 'unknown', kind: 'unknown', note: 'it comes from the Secret `shop`' },
      ],
    },
  ],
};

/** Of four nodes, the second does not see the first, the third sees nobody, and the fourth did not answer. */
const brokenCluster = cluster(4, (from, to) => (from === 3 ? undefined : from === 0 ? to !== 2 : false));
const diagnosis: Diagnosis = {
  source: 'log',
  causes: [cause, { ...cause, id: 'other', title: 'A firewall drops the distribution port', evidence: [] }],
  unknown: ['Whether the nodes run the same build.'],
  nodes: brokenCluster,
};

const pageState = (investigation: Investigation): ShownInvestigation => ({
  format: pageStateVersion,
  investigation,
  root: 'file:///shop',
  logs: { '': 'file:///app.log' },
});
const stateForLog = (one: Diagnosis) => pageState(investigateDiagnosis(one, 'app.log', shop));
const open = (state: ShownInvestigation, opening: PageOptions = {}) => openPage({ kind: 'diagnosis', state, ...opening });

async function show({ page }: DesignPage, next: ShownInvestigation): Promise<void> {
  await page.evaluate(
    (data) =>
      new Promise((resolve) => {
        addEventListener('message', resolve, { once: true });
        postMessage(data, '*');
      }),
    { type: 'investigation', shown: next },
  );
}

const unfold = ({ page }: DesignPage) => page.evaluate(() => document.querySelectorAll('details').forEach((one) => void (one.open = true)));
const overflow = ({ page }: DesignPage) => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);

test('the most likely cause is the headline, and the keyboard reaches its links, its command and the next cause', async () => {
  const opened = await openPage({ kind: 'diagnosis' });
  const { page } = opened;
  await show(opened, stateForLog(diagnosis));
  assert.equal(await page.locator('h1:focus').innerText(), 'Most likely: The nodes have different cookies');
  assert.deepEqual(await page.locator('.cause[open] h4').allTextContents(), ['Fix', 'Why', 'Evidence', 'Confirm']);
  const press = async (...keys: readonly string[]) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  await press('Tab', 'Enter', 'Tab', 'Tab', 'Tab', 'Tab');
  assert.equal(await page.locator(':focus').innerText(), 'Line 4 of the log');
  await press('Enter', 'Tab', 'Enter', 'Tab', 'Enter');
  await opened.asked('copy');
  const requests = opened.said.slice(1);
  assert.deepEqual(requests, [
    { type: 'save-investigation' },
    { type: 'open-log', file: '', line: 4 },
    { type: 'open-place', path: 'rel/env.sh.eex', line: 3 },
    { type: 'copy', text: 'bin/shop rpc "IO.puts(:erlang.phash2(Node.get_cookie()))"' },
  ]);
  assert.ok(requests.slice(0, 3).every(isDiagnosisRequest));
  assert.equal(await page.locator('.cause[open]').count(), 1);
  await press('Tab', 'Enter');
  assert.equal(await page.locator('.cause[open]').count(), 2);
  assert.match(
    await page.locator('.deployments').innerText(),
    /Node name\s+shop@<pod IP>[\s\S]*Cookie\s+unknown\s+it comes from the Secret/,
  );

  await opened.reload();
  assert.match(await page.locator('h1').innerText(), /different cookies/);
  assert.deepEqual(opened.complaints, []);
});

test('a diagnosis without a cause does not claim that the cluster is healthy, and offers the probe', async () => {
  const opened = await open(stateForLog({ source: 'log', causes: [], unknown: [] }));
  assert.match(await opened.page.locator('header').innerText(), /No known cause found[\s\S]*does not show that the cluster is healthy/);
  await opened.page.getByRole('button', { name: 'Copy the probe' }).click();
  await opened.asked('copy-probe');
  await opened.picture('diagnosis no cause');
});

test('a diagnosis that checked nothing is labelled as such, and points to the probe', async () => {
  const checked = { isNothing: true, text: 'The files set none of the settings.' };
  const opened = await open(
    stateForLog({ source: 'project', checked, causes: [], unknown: ['Run the script of `netsplit doctor --probe`.'] }),
  );
  assert.match(String(await opened.page.locator('header').textContent()), /Nothing was checked\s*The files set none of the settings\. You/);
  await opened.page.getByText('To check (1)').click();
  await opened.page.getByText('Run the script of “Copy the probe”.').waitFor();
});

test('a diagnosis that cannot tell opens with one sentence and the next action, and folds the rest', async () => {
  const cannotTell = { missing: ['The name: did not find `RELEASE_NODE`.'], unsetVariables: ['NODES', 'DNS'], probe: '' };
  const { page } = await open(stateForLog({ source: 'project', cannotTell, causes: [], unknown: [] }));
  assert.match(
    await page.locator('header').innerText(),
    /through NODES or DNS, but no deployment file sets .*set one of them in production/s,
  );
  assert.equal(await page.locator('details[open]').count(), 0);
  await page.getByText('What the files do not show').click();
  assert.match(await page.locator('.findings').innerText(), /did not find RELEASE_NODE/);
  await page.getByRole('button', { name: 'Ask a running node' }).click();
  assert.match(await page.locator('.probe').innerText(), /kubectl exec POD/);
});

test("a symptom's investigation uses the project's module names or marked placeholders", async () => {
  const leaders = symptoms.find(({ id }) => id === 'duplicate-leaders') ?? assert.fail();
  const opened = await open(pageState(investigateSymptom(leaders, { ...shop, names: { 'MyApp.Singleton': 'Shop.Clock' } })));
  assert.equal(await opened.page.locator('.cause .command var').first().innerText(), 'YOUR_LEADER');
  await opened.picture('diagnosis symptom');
  await unfold(opened);
  const text = await opened.page.locator('main').innerText();
  assert.match(text, /:whereis_name, \[Shop\.Clock\]/);
  assert.doesNotMatch(text, /MyApp|my_app/);
  assert.deepEqual(await violations(opened.page), []);
});

test('the node diagram distinguishes link states by shape, without overlapping labels, from 1 to 60 nodes', async () => {
  const opened = await open(stateForLog(diagnosis), { width: 1000, height: 800 });
  const { page } = opened;
  const count = (selector: string) => page.locator(`.connections > svg ${selector}`).count();
  assert.deepEqual(await Promise.all(['.one-way .head', '.missing .cross', '.unconfirmed', '.member.silent'].map(count)), [1, 4, 1, 1]);
  const pods = (nodes: readonly NodeView[]) =>
    JSON.parse(JSON.stringify(nodes).replace(/10\.0\.1\.(\d+)/g, 'shop-backend-$1.shop-headless.default.svc.cluster.local'));
  const clusters: Readonly<Record<string, readonly [nodes: readonly NodeView[], circles: number, summary: RegExp]>> = {
    '1': [cluster(1), 1, /^1 node, which sees no other/],
    '3': [pods(cluster(3, (from, to) => from < 2 && to < 2)), 3, /^3 nodes: 2 of 3 links are missing/],
    '5': [pods(cluster(5, (from, to) => from < 3 === to < 3)), 5, /^5 nodes: 6 of 10/],
    '6': [pods(cluster(6, (from, to) => from !== 4 || to !== 1)), 6, /^6 nodes: 1 link is one-way/],
    '9 chain': [pods(cluster(9, (from, to) => Math.abs(from - to) === 1)), 0, /^9 nodes: 28 of 36/],
    '9 split': [
      cluster(9, (from, to) => (from === 8 ? undefined : from < 5 === to < 5)),
      3,
      /^9 nodes: 20 of 36.*view of 1 node is unknown/,
    ],
    '60 healthy': [cluster(60), 1, /^60 nodes, all connected/],
    '60 split': [cluster(60, (from, to) => from < 40 === to < 40 || (from === 0 && to === 59)), 4, /799 of 1770.*1 link is one-way/],
    '60 scattered': [
      cluster(60, (from, to) => (from === 7 ? undefined : (from + to) % 59 > 2 && from - to !== 50)),
      0,
      /^60 nodes: \d+ of 1770.*one-way/,
    ],
  };
  for (const [name, [nodes, circles, summary]] of Object.entries(clusters)) {
    await show(opened, stateForLog({ ...diagnosis, source: 'probe', nodes }));
    await page.getByText('Diagnosis of the probe’s output in app.log').waitFor();
    await opened.picture(`diagnosis nodes ${name}`);
    assert.equal(await count('.member'), circles, name);
    assert.match((await page.getByRole('img').getAttribute('aria-label')) ?? '', summary);
    const collisions = await page.locator('.connections > svg').evaluate((drawing) => {
      const frame = drawing.getBoundingClientRect();
      const boxes = [...drawing.querySelectorAll('text')].map((text) => text.getBoundingClientRect());
      const meet = (a: DOMRect, b: DOMRect) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
      return boxes.filter((box) => box.left < frame.left - 2 || box.right > frame.right + 2 || boxes.some((other) => meet(box, other)))
        .length;
    });
    assert.equal(collisions, 0, name);
    const listed = (await page.locator('.node-list .node-name').allTextContents()).sort();
    assert.deepEqual(listed, nodes.map((node) => node.name).sort(), name);
  }
});

test('markup in log text is escaped', async () => {
  const opened = await open(pageState(investigateDiagnosis(withMarkup, markup[0], shop)), { width: 320 });
  const { page } = opened;
  await unfold(opened);
  assert.deepEqual(await page.locator('samp').allTextContents(), markup);
  assert.equal(await page.locator('main :is(img, script, a, b, samp *, .node-name *)').count(), 0);
  assert.equal(await page.locator('h1').count(), 1);
  assert.equal(await page.title(), 'Diagnosis');
  assert.equal(await overflow(opened), 0);
  assert.deepEqual(opened.complaints, []);
});

for (const theme of themeNames) {
  test(`axe finds nothing, and a narrow column does not scroll sideways: ${theme}`, async () => {
    const opened = await open(stateForLog(diagnosis), { theme, width: 1100, height: 800 });
    await opened.picture(`diagnosis ${theme}`);
    await opened.page.setViewportSize({ width: 320, height: 1400 });
    await opened.picture(`diagnosis narrow ${theme}`);
    await unfold(opened);
    assert.equal(await overflow(opened), 0);
    assert.deepEqual(await violationsIn(theme, opened.page), []);
  });
}
