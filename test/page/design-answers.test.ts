/** Tests that the design page records only the answers that the user gave, and for the use case that they were given for. */
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { questionsFor } from '../../design/decide/decide';
import { closeBrowser, type DesignPage, openPage, violations } from './browser';

after(closeBrowser);

const stock = { kind: 'inventory', runs: ['none'], network: 'private' };
const size = { theme: 'Dark Modern', width: 915, height: 800 } as const;

const button = ({ page }: DesignPage, name: string) => page.getByRole('button', { name, exact: true });
const requests = ({ said }: DesignPage) => said.filter(({ type }) => type === 'create-files' || type === 'save');

async function savedAnswers(design: DesignPage): Promise<unknown> {
  await button(design, 'Save the decision').click();
  return (await design.asked('save')).answers;
}

test('another use case gets the answers about the cluster and its own questions, and is no longer the reopened decision', async () => {
  const cluster = { runs: ['postgres'], network: 'private', nodes: 5, regions: false, disks: true };
  const design = await openPage({ state: { answers: { ...cluster, kind: 'cart', name: 'baskets', offline: true }, origin: 'baskets' } });
  await button(design, 'Save the decision').click();
  assert.equal((await design.asked('save')).origin, 'baskets');
  await design.page.getByRole('combobox').fill('counter');
  await design.page.keyboard.press('Enter');
  await design.reload();
  await design.page.locator('.question').waitFor();
  await button(design, 'Save the decision').click();
  await button(design, 'Simulate a partition').click();
  await design.asked('simulate');
  assert.deepEqual(requests(design).at(-1), { type: 'save', answers: { ...cluster, kind: 'counter' } });
});

test('a double click answers one question', async () => {
  const known = { kind: 'cart', runs: ['postgres'], network: 'private' };
  const design = await openPage({ state: { answers: known } });
  await button(design, 'No').dblclick();
  assert.deepEqual(await savedAnswers(design), { ...known, offline: false });
});

test('Create the files first asks a question whose assumed answer risks data, and goes on if the design stays', async () => {
  const design = await openPage({ ...size, state: { answers: stock } });
  await button(design, 'Create the files').click();
  await design.page.locator('.question:has(legend:focus)').getByText('Answer this before you create the files').waitFor();
  await design.picture('design asks first');
  assert.deepEqual(await violations(design.page), []);
  await button(design, 'Yes').click();
  await design.asked('create-files');
  assert.deepEqual(requests(design), [{ type: 'create-files', answers: { ...stock, disks: true } }]);
  await design.reload();
  await design.page.locator('#create:focus').waitFor();
});

test('no files are created if that answer changes the design', async () => {
  const design = await openPage({ state: { answers: stock } });
  await button(design, 'Create the files').click();
  await button(design, 'No').click();
  await design.page.locator('h1:focus', { hasText: 'Postgres' }).waitFor();
  await savedAnswers(design);
  assert.equal(requests(design).length, 1);
});

test('an assumed or skipped answer is a statement', async () => {
  const design = await openPage();
  for (const kind of ['cluster', 'state', 'cache']) {
    const skipped = Object.fromEntries(questionsFor(kind).map(({ id }) => [id, 'unknown']));
    await design.tell({ type: 'answers', answers: { ...skipped, kind, name: `my ${kind}` } });
    await design.page.waitForFunction((name) => document.querySelector<HTMLInputElement>('#name')?.value === name, `my ${kind}`);
    const chips = await design.page.locator('.answered strong, .answered em').allTextContents();
    assert.ok(chips.length > 0);
    for (const chip of chips) assert.doesNotMatch(chip, /\?|NaN|^Assumed: (?:Yes|No)$/, kind);
  }
});

test('the page offers a free name for one that collides', async () => {
  const design = await openPage({ ...size, state: { answers: { ...stock, name: 'stock' } } });
  const defined = { modules: { 'Shop.Stock': ['lib/shop/stock.ex', 0] }, tables: {} };
  await design.tell({ type: 'project', project: { app: 'shop', dependencies: [], files: [], defined } });
  await design.page.locator('.naming').getByText('does not convert').waitFor();
  await design.picture('design name collides');
  await button(design, 'Use that name').click();
  await design.page.locator('h1:focus', { hasText: 'stock_v2' }).waitFor();
  assert.equal(await design.page.locator('.naming').count(), 0);
});
