/** The page that shows a review of a cluster. */

import assert from 'node:assert/strict';
import path from 'node:path';
import test, { after } from 'node:test';
import { reviewOf as reviewOfRoot } from '../../cli/src/commands/review';
import { openWorkspace } from '../../cli/src/lint/open-workspace';
import { documentOf } from '../../core/review/document';
import { closeBrowser, openStatic, picture, themeNames, violations, violationsIn } from './browser';
import { reviewHtml as pageOf, reviewOf } from './samples';

after(closeBrowser);

/** The JSON report of `reviewOf` lacks the drill files, which only the editor gets. */
async function wholeReviewOf(project: string) {
  const cwd = process.cwd();
  return documentOf(await reviewOfRoot(path.resolve(project), { cwd, note() {} }, await openWorkspace(cwd, [project], {})));
}

const inventory = reviewOf('examples/inventory');
const mesh = reviewOf('test/fixtures/projects/mesh-of-120');

for (const theme of themeNames) {
  test(`axe finds nothing in ${theme}, folded and unfolded`, async () => {
    const page = await openStatic(pageOf(inventory), { theme, width: 1092, height: 800 });
    assert.deepEqual(await violationsIn(theme, page), []);
    await picture(page, `review ${theme}`);
    await page.locator('details').evaluateAll((folds) => folds.map((fold) => fold.toggleAttribute('open', true)));
    assert.deepEqual(await violationsIn(theme, page), []);
    await picture(page, `review evidence ${theme}`);
  });
}

test('the review starts with the verdict, has the files to read on the first screen, and collapses the evidence', async () => {
  const page = await openStatic(pageOf(inventory), { width: 1092, height: 700 });
  assert.match(await page.locator('h1').innerText(), /^Split brain/);
  assert.deepEqual(await page.getByRole('heading', { level: 2 }).allInnerTexts(), [
    'Do first',
    'Files to read first',
    'In a partition 5 nodes, cut 3 | 2',
    'Consistency model',
    'Clustering strategy',
    'Failure modes',
    'Split-brain risk',
    'Recommendations',
    'Scope',
    'Evidence',
  ]);
  const list = (await page.locator('.reading').boundingBox())!;
  assert.ok(list.y + list.height < 700);
  assert.equal(await page.locator('.split circle').count(), 3 + 2 + 5);
  assert.equal(await page.locator('details[open]').count(), 0);
});

test('the evidence expands by keyboard, and locations and rules are links', async () => {
  const page = await openStatic(pageOf(inventory));
  await page.locator('#evidence > summary').press('Enter');
  const fold = page.locator('#evidence details.fold', { hasText: 'Custom leader elections and quorums' });
  await fold.locator('summary').focus();
  await page.keyboard.press('Enter');
  const hrefOf = async (name: string) => decodeURIComponent((await fold.getByRole('link', { name }).getAttribute('href')) ?? '');
  assert.equal(await hrefOf('lib/inventory/quorum.ex:9'), 'command:netsplit.openPlace?["file:///project/lib/inventory/quorum.ex",9]');
  assert.equal(await hrefOf('quorum-half-is-not-majority'), 'command:netsplit.explainRule?["quorum-half-is-not-majority"]');
});

test('each file to read has a link that opens it, and one button passes them all to the assistant', async () => {
  const readingList = ['lib/a.ex', 'lib/b.ex'].map((path) => ({ path, reason: 'Calls to other nodes' }));
  const page = await openStatic(pageOf({ ...inventory, readingList }));
  const links = page.getByRole('region', { name: 'Files to read first' }).getByRole('link');
  assert.deepEqual(await links.evaluateAll((all) => all.map((a) => [a.textContent, decodeURIComponent(a.getAttribute('href') ?? '')])), [
    ['Review them with the assistant', 'command:_netsplit.reviewFiles?["file:///project/lib/a.ex","file:///project/lib/b.ex"]'],
    ['lib/a.ex', 'command:netsplit.openPlace?["file:///project/lib/a.ex",1]'],
    ['lib/b.ex', 'command:netsplit.openPlace?["file:///project/lib/b.ex",1]'],
  ]);
});

test('the review fits a narrow page', async () => {
  const page = await openStatic(pageOf(inventory), { width: 420 });
  await page.locator('details').evaluateAll((folds) => folds.map((fold) => fold.toggleAttribute('open', true)));
  const overflow = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  assert.ok(overflow <= 0, `${overflow} pixels too wide`);
  assert.deepEqual(await violations(page), []);
  await picture(page, 'review narrow');
});

test('markup in names from the project is escaped', async () => {
  const hostile = '<img src=x onerror="alert(1)">&\'"</style><script>1</script>[a](b)';
  const spot = { path: `lib/${hostile}.ex`, line: 1 };
  const point = { text: hostile, at: [spot], rule: hostile };
  const page = await openStatic(
    pageOf({
      title: hostile,
      verdict: { tone: 'bad', text: hostile },
      actions: [{ title: hostile, why: hostile, fix: hostile, command: hostile, at: spot, rule: hostile }],
      cut: {
        ...inventory.cut,
        caption: hostile,
        rows: [{ label: hostile, at: [spot], cells: [{ tone: 'bad', text: hostile }], caveats: [hostile] }],
        others: [{ label: hostile, at: [spot] }],
      },
      answers: [{ id: 'failure-modes', title: 'Failure modes', brief: point, summary: `\`${hostile}\``, points: [point] }],
      sides: { head: ['Component'], rows: [[hostile]] },
      readingList: [{ path: spot.path, reason: hostile }],
      evidence: [{ title: hostile, findings: '', blocks: [hostile, [point]] }],
    }),
  );
  assert.equal(await page.locator('img, script, main style').count(), 0);
  assert.equal(await page.locator('h1').innerText(), hostile);
  await page.getByRole('link', { name: spot.path }).first().waitFor();
});

test('each count expands to that many items, and a component links to its code', async () => {
  const page = await openStatic(pageOf(inventory));
  const folds = await page.locator('details.more', { has: page.locator('summary', { hasText: /^\d+ / }) }).all();
  assert.ok(folds.length > 1);
  for (const fold of folds) {
    const count = Number.parseInt((await fold.locator('> summary').textContent()) ?? '', 10);
    assert.equal(await fold.locator('> ul > li, > .places > a').count(), count);
  }
  const target = await page
    .getByRole('row', { name: /^Delta CRDTs/ })
    .getByRole('link')
    .getAttribute('href');
  assert.match(decodeURIComponent(target ?? ''), /openPlace.*lib\/inventory\/application\.ex",21/);
});

for (const theme of themeNames) {
  test(`the evidence shows cluster formation and how to run a check, accessibly, in ${theme}`, async () => {
    const page = await openStatic(pageOf(mesh), { theme, width: 1092, height: 1500 });
    for (const name of ['Evidence', 'How the nodes meet', 'Things to check']) await page.getByRole('heading', { name }).click();
    await page
      .getByRole('table', { name: 'demo in prod' })
      .getByRole('row', { name: /^Replicas 120/ })
      .waitFor();
    const checks = page.locator('#evidence details.fold[open]', { hasText: 'Things to check' });
    await checks.getByText('How to check').first().click();
    await checks.getByText(/^Run /).first().waitFor();
    assert.deepEqual(await violationsIn(theme, page), []);
    await picture(page, `review checks ${theme}`);
  });
}

test('the page names no command of Netsplit’s command line, and shows a drill as a file to copy', async () => {
  const gifts = await wholeReviewOf('examples/gifts');
  for (const review of [inventory, mesh, gifts, await wholeReviewOf('examples/polls'), await wholeReviewOf('examples/prices')])
    assert.doesNotMatch(pageOf(review), /netsplit(?: |%20)[a-z]/);
  const page = await openStatic(pageOf(gifts));
  const copied = await page
    .locator('.card', { hasText: 'complete the drill below' })
    .getByRole('link', { name: 'Copy', exact: true })
    .getAttribute('href');
  assert.match(decodeURIComponent(copied ?? ''), /^command:netsplit\.copyCommand\?\["version 6.*drill .*write \S+\(i\).*observe/);
});

test("an action's shell command is shown, with a link that copies it", async () => {
  const actions = [{ title: 'Test', fix: 'Fix.', command: 'epmd -names', at: { path: 'lib/a.ex', line: 1 } }];
  const page = await openStatic(pageOf({ ...inventory, actions }));
  const copied = await page.locator('.card', { hasText: 'epmd -names' }).getByRole('link', { name: 'Copy' }).getAttribute('href');
  assert.equal(decodeURIComponent(copied ?? ''), 'command:netsplit.copyCommand?["epmd -names"]');
});

test('a link never breaks inside its line number', async () => {
  const actions = [{ title: 'Test', fix: 'Fix.', at: { path: 'lib/a.ex', line: 1234 } }];
  const page = await openStatic(pageOf({ ...inventory, actions }));
  await page.locator('.source').evaluate((source) => source.style.setProperty('width', '1px'));
  assert.equal(await page.getByText('x:1234', { exact: true }).evaluate((part) => part.getClientRects().length), 1);
});

test('a project that may run alone has “Before a second node”, and its partition table is in the evidence', async () => {
  const review = reviewOf('test/fixtures/projects/review-before-a-second-node');
  const page = await openStatic(pageOf(review), { width: 1092, height: 800 });
  const section = page.getByRole('region', { name: 'Before a second node' });
  assert.match(await section.innerText(), /Quiz\.Repo uses SQLite[\s\S]*Check: .*Quiz\.Scores[\s\S]*ask the wizard/);
  assert.equal(await section.getByRole('link', { name: 'lib/repo.ex' }).count(), 1);
  assert.equal(await page.locator('.split').isVisible(), false);
  await picture(page, 'review of one node');
  await page.locator('#evidence > summary').click();
  assert.equal(await page.locator('.split').isVisible(), true);
  assert.deepEqual(await violations(page), []);
});

test('a cluster has “State on each node”, with links to the code', async () => {
  const points = [{ kind: 'table' as const, text: 'Check: `:votes`.', at: [{ path: 'lib/votes.ex', line: 4 }] }];
  const { secondNode: _, ...clustered } = inventory;
  const page = await openStatic(pageOf({ ...clustered, stateOnEachNode: { summary: 'This list may be incomplete.', points } }));
  assert.equal(await page.getByRole('region', { name: 'State on each node' }).getByRole('link', { name: 'lib/votes.ex' }).count(), 1);
});
