/** The page that shows a review of a cluster. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { closeBrowser, openStatic, picture, themeNames, violations } from './browser';
import { reviewHtml as pageOf, reviewOf } from './samples';

after(closeBrowser);

const inventory = reviewOf('examples/inventory');
const mesh = reviewOf('test/fixtures/projects/mesh-of-120');

for (const theme of themeNames) {
  test(`axe finds nothing in ${theme}, folded and unfolded`, async () => {
    const page = await openStatic(pageOf(inventory), { theme, width: 1092, height: 800 });
    assert.deepEqual(await violations(page), []);
    await picture(page, `review ${theme}`);
    for (const fold of await page.locator('summary').all()) await fold.click();
    assert.deepEqual(await violations(page), []);
    await picture(page, `review evidence ${theme}`);
  });
}

test('the answers come first, by name, then the table, and the evidence is folded', async () => {
  const page = await openStatic(pageOf(reviewOf('examples/presence')));
  const headings = await page.getByRole('heading', { level: 2 }).allInnerTexts();
  assert.deepEqual(
    headings.filter((title) => title !== 'Things to check'),
    [
      'Consistency model',
      'Clustering strategy',
      'Failure modes',
      'Split-brain risk',
      'Recommendations',
      'Scope',
      'How the nodes meet',
      'Behaviour on each side of a partition',
      'Evidence',
    ],
  );
  assert.equal(await page.locator('details[open][id^=evidence]').count(), 0);
  await page
    .getByRole('table', { name: 'Behaviour on each side of a partition' })
    .getByRole('row', { name: /^Delta CRDTs/ })
    .waitFor();
});

test('the evidence is unfolded with the keyboard, and places and rules are links', async () => {
  const page = await openStatic(pageOf(inventory));
  const fold = page.locator('details.fold', { hasText: 'Custom leader elections and quorums' });
  await fold.locator('summary').focus();
  await page.keyboard.press('Enter');
  const hrefOf = async (name: string) => decodeURIComponent((await fold.getByRole('link', { name }).getAttribute('href')) ?? '');
  assert.equal(await hrefOf('lib/inventory/quorum.ex:9'), 'command:netsplit.openPlace?["file:///project/lib/inventory/quorum.ex",9]');
  assert.equal(await hrefOf('quorum-half-is-not-majority'), 'command:netsplit.explainRule?["quorum-half-is-not-majority"]');
});

test('it fits a narrow page', async () => {
  const page = await openStatic(pageOf(inventory), { width: 420 });
  for (const fold of await page.locator('summary').all()) await fold.click();
  const overflow = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  assert.ok(overflow <= 0, `${overflow} pixels too wide`);
  assert.deepEqual(await violations(page), []);
  await picture(page, 'review narrow');
});

test('names from the project stay text', async () => {
  const hostile = '<img src=x onerror="alert(1)">&\'"</style><script>1</script>[a](b)';
  const spot = { path: `lib/${hostile}.ex`, line: 1 };
  const point = { text: hostile, at: [spot], rule: hostile };
  const page = await openStatic(
    pageOf({
      title: hostile,
      answers: [{ id: 'failure-modes', title: 'Failure modes', summary: `\`${hostile}\``, points: [point] }],
      sides: { head: ['Component'], rows: [[hostile]] },
      evidence: [{ title: hostile, findings: '', blocks: [hostile, [point]] }],
    }),
  );
  assert.equal(await page.locator('img, script, main style').count(), 0);
  assert.equal(await page.locator('h1').innerText(), hostile);
  await page.getByRole('link', { name: spot.path }).first().waitFor();
});

test('each count unfolds to that many items, and each component leads to its evidence', async () => {
  const page = await openStatic(pageOf(inventory));
  const folds = await page.locator('details.more', { has: page.locator('summary', { hasText: /^\d+ / }) }).all();
  assert.ok(folds.length > 1);
  for (const fold of folds) {
    const count = Number.parseInt((await fold.locator('> summary').textContent()) ?? '', 10);
    assert.equal(await fold.locator('> ul > li, > .places > a').count(), count);
  }
  const target = await page.getByRole('link', { name: 'Delta CRDTs' }).getAttribute('href');
  assert.equal(await page.locator(`${target} h3`).innerText(), 'Delta CRDTs');
});

for (const theme of themeNames) {
  test(`how the nodes meet, and a command for each thing to check, in ${theme}`, async () => {
    const page = await openStatic(pageOf(mesh), { theme, width: 1092, height: 1500 });
    await page
      .getByRole('table', { name: 'demo in prod' })
      .getByRole('row', { name: /^Replicas 120/ })
      .waitFor();
    const checks = page.getByRole('region', { name: 'Things to check' });
    await checks.getByText('How to check').first().click();
    await checks.getByText(/^Run /).first().waitFor();
    assert.deepEqual(await violations(page), []);
    await picture(page, `review checks ${theme}`);
  });
}
