/** Tests the built race result page in a browser. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { isRaceRequest } from '../../client/webview/race/messages';
import { closeBrowser, openPage, type PageOptions, themeNames, violations, violationsIn } from './browser';
import { crashFailure, raceFailure as failure, outdatedNotice, passedRace, shownRace as shown } from './samples';

after(closeBrowser);

const open = (state: unknown, opening: PageOptions = {}) => openPage({ kind: 'race', state, ...opening });

test('each step is in the column of its call, and the keyboard reaches every button and link in order', async () => {
  const { page, said, asked, complaints } = await open(shown);
  const cells = await page
    .locator('tbody tr')
    .evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.textContent?.replace(/\s+/g, ' ').trim())));
  assert.deepEqual(cells, [
    ['1', 'SELECT items lib/shop.ex:28', ''],
    ['2', '', 'SELECT items lib/shop.ex:28'],
    ['3', '', 'UPDATE items lib/shop.ex:29'],
    ['4', '', ':ets.insert :stock in Shop.Cache on node a'],
    ['5', 'UPDATE items lib/shop.ex:29 ✕ Reported here', ''],
  ]);
  assert.deepEqual(await page.locator('.evidence li').allTextContents(), failure.differences);
  for (let control = 0; control < 11; control++) for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
  await asked('explain-race');
  await page.evaluate('say({ type: "ready" })');
  const place = (line: number, path = 'lib/shop.ex') => ({ type: 'open-place', path, line });
  assert.deepEqual(said.filter(isRaceRequest), [
    place(12, 'test/shop_test.exs'),
    place(29),
    ...['explain-race', 'find-fix', 'verify-fix', 'save-race', 'run-race'].map((type) => ({ type })),
    ...[28, 28, 29, 29].map((line) => place(line)),
  ]);
  assert.deepEqual(complaints, []);
});

test('Save is hidden for saved or unsavable races, and the outdated notice survives a reload', async () => {
  const { page, tell, reload } = await open(undefined);
  const { raceFile: _, ...unsavable } = failure;
  const save = page.getByRole('button', { name: 'Save as a race file' });
  await tell({ type: 'race', shown: { ...shown, failure: unsavable } });
  await page.getByText('It cannot be saved').waitFor();
  assert.equal(await save.count(), 0);
  await tell({ type: 'race', shown: { ...shown, isSaved: true, outdated: outdatedNotice } });
  await page.getByRole('status').getByText(outdatedNotice).waitFor();
  await reload();
  await page.getByRole('status').getByText(outdatedNotice).waitFor();
  assert.equal(await save.count(), 0);
  assert.equal(await page.getByText('It cannot be saved').count(), 0);
});

test('the stale read and the dependent write are marked, and an info finding is not shown as a failure', async () => {
  const stale = { ...failure, line: 28, write: { path: 'lib/shop.ex', line: 29 } };
  const { page, tell, picture } = await open({ ...shown, failure: stale }, { width: 760, height: 620 });
  const marked = await page
    .locator('tr:has(.reported)')
    .evaluateAll((rows) => rows.map((row) => row.textContent?.replace(/\s+/g, ' ').trim()));
  assert.deepEqual(marked, ['1 SELECT items lib/shop.ex:28 ✕ Goes stale', '5 UPDATE items lib/shop.ex:29 ✕ The write']);
  await picture('race-stale-read');
  const { raceFile: _, ...tie } = stale;
  await tell({ type: 'race', shown: { ...shown, failure: { ...tie, severity: 'info' } } });
  await page.getByText('Information, not a failure').waitFor();
  assert.equal(await page.locator('.title .bad, .note').count(), 0);
  assert.equal(await page.getByRole('button', { name: 'Find a fix' }).count(), 0);
});

const adviceText = 'Reload the row with `FOR UPDATE`.';
const tried = [{ title: 'Wrap it in a transaction', reason: 'the race still fails.' }];
const raceWithAdvice = {
  ...shown,
  failure: {
    ...failure,
    remedy: adviceText,
    confirms: [{ rule: 'repo-read-modify-write', path: 'lib/shop.ex', line: 31 }],
    sameCause: [7, 9].map((line) => ({ path: 'lib/cart.ex', line })),
  },
};
const fix = {
  title: 'Add a unique index on `orders.cart_id`',
  proof: 'The race passes in 12 schedules, and 3 tests pass as before.',
  caveats: ['Existing duplicates will stop the migration.'],
  files: [
    { path: 'lib/shop.ex', before: 'a', after: 'b' },
    { path: 'priv/repo/migrations/2_index.exs', before: null, after: 'c' },
  ],
  tried,
};

test('the page shows advice, rejected candidates or a proven fix, and previews only a proven fix', async () => {
  const { page, tell, asked, complaints } = await open(raceWithAdvice);
  const textOf = async (selector: string) => (await page.locator(selector).first().innerText()).replace(/\s+/g, ' ');
  const preview = page.getByRole('button', { name: 'Preview the edit' });
  assert.match(
    await textOf('header'),
    /Confirms repo-read-modify-write at lib\/shop.ex:31 The same cause fails at lib\/cart.ex:7 ?, lib\/cart.ex:9/,
  );
  assert.equal(await textOf('section'), 'Remedy Reload the row with FOR UPDATE.');
  await tell({ type: 'race', shown: { ...raceWithAdvice, fix: { tried } } });
  await page.getByText('Wrap it in a transaction: the race still fails.').waitFor();
  assert.deepEqual([await textOf('section'), await preview.count()], ['Remedy No edit passed. Reload the row with FOR UPDATE.', 0]);
  const withheld = { ...tried[0], verdict: 'Not fully run', path: 'lib/audit.ex', line: 4, caveats: [], hunks: '+ <b>locked</b>' };
  await tell({ type: 'race', shown: { ...raceWithAdvice, fix: { tried, withheld } } });
  await page.getByText(withheld.hunks).waitFor();
  assert.deepEqual([await page.getByRole('button', { name: 'lib/audit.ex:4' }).count(), await preview.count()], [1, 0]);
  await tell({ type: 'race', shown: { ...raceWithAdvice, fix } });
  await preview.click();
  await asked('preview-fix');
  assert.match(await textOf('section'), /12 schedules.* Existing duplicates .* lib\/shop.ex priv\S+ \(new\)/);
  await tell({ type: 'race', shown: { ...raceWithAdvice, fix: { ...fix, applied: true } } });
  await page.getByText('Applied fix').waitFor();
  assert.equal(await page.getByRole('button', { name: /Preview|Find a fix/ }).count(), 0);
  assert.deepEqual(complaints, []);
});

const crash = { ...shown, scenario: { name: 'Shop.pay/1 with a crash and a retry', notes: [] }, failure: crashFailure };

test('a crash shows where the process died and what the retry did', async () => {
  const { page, tell, complaints } = await open(crash);
  const cells = () =>
    page
      .locator('tr')
      .evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.textContent?.replace(/\s+/g, ' ').trim())));
  assert.deepEqual(await cells(), [
    ['Step', 'First run on node aShop.pay/1', 'Retry on node bShop.pay/1'],
    ['1', 'SELECT orders lib/shop.ex:40', ''],
    ['2', 'UPDATE orders lib/shop.ex:41 ✕ Reported here', ''],
    ['3', '✕ The process dies lib/shop.ex:42', ''],
    ['4', '', 'SELECT orders lib/shop.ex:40'],
  ]);
  await tell({ type: 'race', shown: { ...crash, failure: { ...crashFailure, steps: crashFailure.steps.slice(0, 3) } } });
  await page.getByRole('cell', { name: 'Returns without a step' }).waitFor();
  assert.deepEqual(complaints, []);
});

test('a pass replaces the failure and lists its coverage, and other outcomes are not green', async () => {
  const { page, tell, reload, complaints } = await open(shown);
  const count = (selector: string) => page.locator(selector).count();
  await tell({ type: 'race', shown: passedRace });
  await page.locator('.callout.good').getByText('ran in 14 orders').waitFor();
  await reload();
  assert.deepEqual(await page.locator('li').allTextContents(), [
    'Not compared: orders.token.',
    'Not covered: other arguments and starting states.',
  ]);
  assert.deepEqual([await count('.title .good'), await count('.bad, table')], [1, 0]);
  for (const status of ['skipped', 'inconclusive', 'survived']) {
    await tell({
      type: 'race',
      shown: { ...passedRace, outcome: { status, reason: `it is ${status}.\n\n    <b>output`, tried: [], coverage: [] } },
    });
    await page.getByText(`It is ${status}.`).waitFor();
    assert.deepEqual([await count('.good, b'), await count('pre')], [0, 1]);
  }
  await tell({ type: 'race', shown: { ...passedRace, outdated: outdatedNotice } });
  await page.getByText(outdatedNotice).waitFor();
  assert.equal(await count('.good'), 0);
  assert.deepEqual(complaints, []);
});

test('text from the application is escaped, and long text keeps both columns on a narrow page', async () => {
  const text = `<img src=x onerror=alert(1)>${'x'.repeat(200)}`;
  const steps = (['a', 'b'] as const).map((side) => ({ side, node: text, label: text, process: text, path: text, line: 1 }));
  const marked = { ...failure, message: text, calls: { a: text, b: text }, steps, differences: [text] };
  const { page, complaints } = await open({ ...shown, scenario: { name: text, notes: [text] }, failure: marked }, { width: 320 });
  assert.equal(await page.getByRole('heading', { level: 1 }).textContent(), text);
  assert.equal(await page.locator('img').count(), 0);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth), 0);
  const [a, b] = await Promise.all(['a', 'b'].map((side) => page.locator(`.step.${side}`).boundingBox()));
  assert.ok(a && b && a.x + a.width <= b.x + 1);
  assert.deepEqual(complaints, []);
});

for (const theme of themeNames) {
  test(`the race page is accessible in ${theme}`, async () => {
    const opened = await open({ ...raceWithAdvice, fix, outdated: outdatedNotice }, { theme, width: 760, height: 900 });
    assert.deepEqual(await violationsIn(theme, opened.page), []);
    await opened.picture(`race-${theme}`);
    await opened.tell({ type: 'race', shown: crash });
    await opened.page.getByText('The process dies').waitFor();
    assert.deepEqual(await violationsIn(theme, opened.page), []);
    await opened.picture(`race-crash-${theme}`);
    await opened.tell({ type: 'race', shown: passedRace });
    await opened.page.getByText('Passed:').waitFor();
    assert.deepEqual(await violationsIn(theme, opened.page), []);
    await opened.picture(`race-passed-${theme}`);
  });
}

test('a two-node test failure has a column per node, and no Find a fix button without an edit', async () => {
  const steps = [
    { side: 'a', node: 'a', label: 'POST /codes writes the ETS table :codes', role: 'write' },
    { side: 'a', node: 'a', label: 'both nodes restart', isRestart: true },
    { side: 'b', node: 'b', label: 'POST /sessions answers 401', role: 'read' },
  ];
  const store = { name: 'the ETS table :codes', declared: { path: 'lib/shop.ex', line: 3 }, hasEdit: false, design: { kind: 'state' } };
  const { page, asked } = await open({ ...shown, isSaved: true, isTwoNodes: true, failure: { ...failure, steps, store } });
  await page.getByRole('button', { name: 'Design this…' }).click();
  await asked('design-store');
  assert.deepEqual(await page.getByRole('columnheader').allTextContents(), ['Step', 'Node a', 'Node b']);
  assert.deepEqual(await page.locator('tbody strong').allTextContents(), ['✕ The write', 'Both nodes restart', '✕ The read']);
  assert.equal(await page.getByRole('button', { name: /Find a fix|Save/ }).count(), 0);
  await page.getByRole('button', { name: 'Verify my fix' }).click();
  await asked('verify-fix');
  assert.deepEqual(await violations(page), []);
});

test('a page that 0.8.0 stored still says that a secret keeps the race out of a file', async () => {
  const { page } = await open({ ...shown, isSaved: false, failure: { ...failure, raceFile: undefined, raceFileWithheld: true } });
  await page.getByText('It cannot be saved as a race file: it would hold a secret.').waitFor();
});
