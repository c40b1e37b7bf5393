/** A five-node inventory and an offline cart in a new Mix project: from the palette to a saved evaluation and code that passes its tests. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { fillPlaceholders } from '../../../design/code/names';
import { readSituation } from '../../../design/decide/situation';
import { raEnv, withRa } from '../../support/ra';
import { storedAnswers } from '../../support/stored-answers';
import { chooseKind, designPage, previewButton, waitForFileText } from '../design-window';
import { folder, story, workbench } from '../window';

/** Turns off scheduler busy-waiting. The nodes of the partition tests inherit the flags. */
const env = { ...process.env, ERL_AFLAGS: '+sbwt none +sbwtdcpu none +sbwtdio none' };

/** Types "CAP" into the palette and `word` into the picker, and takes the kind that is offered first. */
async function openWizard(word: string, kind: string, name: string): Promise<void> {
  const { page } = workbench;
  const input = page.locator('.quick-input-widget:visible input').first();
  const rows = page.locator('.quick-input-list .monaco-list-row');
  await page.keyboard.press('F1');
  await input.fill('>CAP');
  await rows.filter({ hasText: 'CAP Design Wizard' }).click();
  await chooseKind(kind, word);
  await designPage().locator('.verdict').waitFor();
  await designPage().getByRole('textbox', { name: 'What do you call it?' }).fill(name);
}

/** Expands a wizard question if it is collapsed, and returns its locator. */
async function question(text: string) {
  const group = designPage().getByRole('group', { name: text, exact: true });
  if (await group.isVisible()) return group;
  const closed = designPage().locator('.answered', { hasText: text });
  if (!(await closed.isVisible())) await designPage().getByText('More questions').click();
  await closed.click();
  return group;
}

async function answer(text: string, choice: string): Promise<void> {
  await (await question(text)).getByRole('button', { name: choice }).click();
  await designPage().locator('.answered strong', { hasText: choice }).first().waitFor();
}

/** Saves the decision to project-learnings.md, checks that it is complete, and returns its section. */
async function save(slug: string): Promise<string> {
  await designPage().getByRole('button', { name: 'Save the decision' }).click();
  await workbench.pick('project-learnings.md');
  const text = await waitForFileText('project-learnings.md', `netsplit:end decision/${slug}`);
  const section = text.slice(text.lastIndexOf('<!--', text.indexOf(`decision/${slug}`)));
  for (const part of ['Requirements', 'Pro', 'Con', 'Fit score', 'Quorum', 'Implementation', 'Testing', 'Monitoring', 'Rollback'])
    assert.ok(new RegExp(`\\b${part}s?\\b`).test(section), `${part} is missing from:\n${section}`);
  return section;
}

async function createAndApply(file: string): Promise<void> {
  await designPage().getByRole('button', { name: 'Create the files' }).click();
  await workbench.preview.locator('ol li', { hasText: 'Start a Local Cluster' }).waitFor();
  await workbench.preview.locator('summary', { hasText: 'Give every node the same' }).click();
  await workbench.picture(`story-requirements ${path.basename(file)}`);
  await previewButton('Apply').click();
  await workbench.messages().filter({ hasText: 'Show Next Steps' }).getByRole('button', { name: 'Start a Local Cluster' }).waitFor();
  await waitForFileText(file, 'defmodule');
  await workbench.run('Notifications: Clear All Notifications');
  await workbench.run('View: Close All Editors');
}

function addTemplate(template: string, file: string, name: string): void {
  mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
  writeFileSync(path.join(folder, file), fillPlaceholders(readFileSync(`design/code/${template}`, 'utf8'), 'shop', 'Shop', name));
}

/** Runs `mix test` on the project, and returns its output. `mix/local_packages.exs` says where the packages come from. */
async function mixTest(): Promise<string> {
  const args = ['-r', path.resolve('test/e2e/mix/local_packages.exs'), '-S', 'mix', 'test', '--trace', '--warnings-as-errors'];
  const mix = spawn('elixir', args, {
    cwd: folder,
    env: { ...env, ...raEnv, MIX_ENV: 'test', TMPDIR: path.dirname(folder) },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [mix.stdout, mix.stderr]) stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  const [status] = await once(mix, 'close');
  assert.equal(status, 0, output);
  assert.doesNotMatch(output, /skipped|excluded|warning:/);
  return output;
}

function stories(): void {
  const step = story('new-project', {
    settings: { 'workbench.colorTheme': 'Light Modern' },
    viewport: { width: 1280, height: 800 },
    empty: true,
    newWindow: true,
    prepare() {
      execFileSync('mix', ['new', '.', '--app', 'shop', '--sup'], { cwd: folder, env });
    },
  });

  step('an inventory on five nodes without a database gets Raft (CP), shown without scrolling, and the decision is saved', async () => {
    await workbench.open('shop.ex');
    await workbench.status.waitFor();
    await openWizard('inventory', 'Stock, seats, quotas', 'stock');
    await answer('What do you already run?', 'No database or service');
    const nodes = (await question('How many nodes will there be?')).getByRole('textbox');
    await nodes.fill('5');
    await nodes.press('Enter');
    await designPage().getByRole('heading', { level: 1, name: '3 of 5' }).waitFor();
    await designPage().locator('.verdict').getByText('CP, linearizable').waitFor();
    await designPage().getByRole('img', { name: '5 voters, cut 3 | 2' }).waitFor();
    const { y = 0, height = 0 } = (await workbench.page.locator('iframe.webview').boundingBox()) ?? {};
    for (const part of ['.actions', '.trade-off', '.cut']) {
      const box = await designPage().locator(part).boundingBox();
      assert.ok(box && box.y >= y && box.y + box.height <= y + height, part);
    }
    await workbench.picture('story-inventory');
    const saved = await save('stock');
    for (const part of [/CP, linearizable/, /3 of 5/, /delta_crdt/, /Paxos/]) assert.match(saved, part);
    assert.equal(readSituation(storedAnswers(saved)[0]?.answers).situation.nodes, 5);
  });

  step("the inventory's generated code is applied, with a drill of five nodes", async () => {
    await createAndApply('lib/shop/stock.ex');
    for (const part of ['{:ra, ', '{:libcluster, ', 'test_ignore_filters: ']) await waitForFileText('mix.exs', part);
    await waitForFileText('lib/shop/application.ex', 'Shop.Stock.Raft');
    await waitForFileText('test/netsplit/stock.drill.exs', 'nodes(5)');
  });

  step('an offline cart gets a CRDT (AP), Raft can be compared, and the recommendation is saved', async () => {
    await openWizard('offline', 'Shopping cart', 'cart');
    await answer('Must people be able to write while disconnected?', 'Yes');
    await designPage().getByRole('heading', { level: 1, name: 'DeltaCrdt' }).waitFor();
    await designPage().getByRole('radio', { name: 'Raft with :ra' }).click();
    await designPage().locator('.verdict').getByText('CP, linearizable').waitFor();
    await workbench.picture('story-cart-picked');
    await designPage().getByRole('button', { name: 'Back to CRDT with delta_crdt' }).click();
    await designPage().locator('.verdict').getByText('AP, eventual').waitFor();
    await workbench.picture('story-cart');
    const saved = await save('cart');
    for (const part of [/AP, eventual/, /AWLWWMap/, /Raft with :ra/]) assert.match(saved, part);
  });

  step("the cart's generated code is applied beside the inventory's, and both pass the snippets' partition tests", async () => {
    await createAndApply('lib/shop/cart.ex');
    await waitForFileText('mix.exs', '{:delta_crdt, ');
    await waitForFileText('lib/shop/application.ex', 'Shop.Cart');
    addTemplate('partition/cluster.exs', 'test/support/peer_cluster.exs', 'thing');
    addTemplate('ra/stock_test.exs', 'test/shop/stock_test.exs', 'stock');
    addTemplate('delta-crdt/map_test.exs', 'test/shop/cart_test.exs', 'cart');
    const output = await mixTest();
    for (const name of [/Shop\.StockPartitionTest/, /Shop\.CartPartitionTest/]) assert.match(output, name);
  });
}

if (withRa.skip) test('new-project', withRa);
else stories();
