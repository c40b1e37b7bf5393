/** Tests that the design page records only the answers that the user gave, and for the use case that they were given for. */
import '../support/parser';
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { questionsFor } from '../../design/decide/decide';
import type { Situation } from '../../design/decide/types';
import { planner } from '../../design/show/planner';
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
  const defined = { modules: { 'Shop.Stock': ['lib/shop/stock.ex', 0] }, tables: {} } as const;
  const project = { app: 'shop', dependencies: [], files: [['mix.exs', '']], defined } as const;
  // Without the project, the page may have asked already, to break a long line.
  design.forget();
  await design.tell({ type: 'project', project });
  const { id, answers } = await design.asked('plan');
  await design.tell({ type: 'code', id, code: planner.code(answers as Situation, { ...project, files: new Map(project.files) }) });
  await design.page.locator('.naming').getByText('does not convert').waitFor();
  await design.picture('design name collides');
  await button(design, 'Use that name').click();
  await design.page.locator('h1:focus', { hasText: 'stock_v2' }).waitFor();
  assert.equal(await design.page.locator('.naming').count(), 0);
});

test('the page lists only the code that the extension planned for its current answers', async () => {
  const design = await openPage({ ...size, state: { answers: { kind: 'cluster' }, tab: 'code' } });
  const files = [['mix.exs', 'defmodule Shop.MixProject do\n  def project, do: [app: :shop, deps: [{:earlier, "1.0.0"}]]\nend\n']] as const;
  const project = { app: 'shop', dependencies: [], files };
  const answer = async ({ id, answers }: { id: string; answers: unknown }, name: string) => {
    const code = planner.code(answers as Situation, { ...project, files: new Map([['mix.exs', files[0][1].replace('earlier', name)]]) });
    await design.tell({ type: 'code', id, code: { ...code, files: code.files.filter(({ path }) => path === 'mix.exs') } });
  };
  await design.tell({ type: 'project', project });
  const first = await design.asked('plan');
  await design.page.getByText('Fitting the code').waitFor();
  await answer(first, 'earlier');
  await design.page.locator('.files', { hasText: ':earlier' }).waitFor();

  await design.tell({ type: 'project', project });
  await design.page.getByText('Fitting the code').waitFor();
  await answer(first, 'earlier');
  await design.tell({ type: 'trials', trials: [] });
  await design.page.evaluate(() => new Promise(requestAnimationFrame));
  assert.equal(await design.page.locator('.files').count(), 0);
  await answer(design.said.findLast((message) => message.type === 'plan') ?? first, 'later');
  await design.page.locator('.files', { hasText: ':later' }).waitFor();
});
