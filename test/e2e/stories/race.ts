/** Tests races in the VS Code UI on real nodes and PostgreSQL: from the Testing view to a failure, its fix and a passing run. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { after } from 'node:test';
import { labEnv, mixExs, temporaryDirectory, writeProject } from '../../support/lab';
import { ectoDependency, ectoFiles, migration, scratchDatabases } from '../../support/lab-database';
import { startPostgres } from '../../support/postgres';
import { designPage as shown, waitForFileText } from '../design-window';
import { cancelButton, dialog, expand, labTimeout, problem, row, runItem } from '../testing-view';
import { folder, story, workbench } from '../window';

let postgres: Awaited<ReturnType<typeof startPostgres>>;
after(() => postgres?.stop());

/** Mix writes this file whenever it loads the project. */
const loadMarkerFile = path.join(temporaryDirectory(), 'loaded');
const raceFile = 'test/netsplit/hits_hit.race.exs';
const existingRace = 'race "two visits" do\n  a Hits.hit(:home)\n  observe :ets.tab2list(:hits)\n  nodes 1\nend\n';

const files = {
  ...ectoFiles,
  'mix.exs': `File.write!("${loadMarkerFile}", "")\n${mixExs('shop', { project: ectoDependency, application: 'mod: {Shop, []}' })}`,
  'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\nconfig :shop, Shop.Repo, database: "shop_test", pool_size: 3',
  'priv/repo/migrations/1_items.exs': migration(
    'Items',
    'CREATE TABLE items (id int PRIMARY KEY, stock int)',
    'INSERT INTO items VALUES (1, 5)',
  ),
  'lib/repo.ex': 'defmodule Shop.Repo do\n  use Ecto.Repo, otp_app: :shop, adapter: Ecto.Adapters.Postgres\nend\n',
  'lib/shop.ex': `defmodule Shop do
  def start(_type, _arguments) do
    Hits.new()
    Supervisor.start_link([Shop.Repo], strategy: :one_for_one)
  end

  def sell(id) do
    [[stock]] = Shop.Repo.query!("SELECT stock FROM items WHERE id = $1", [id]).rows
    Shop.Repo.query!("UPDATE items SET stock = $2 WHERE id = $1", [id, stock - 1])
    :ok
  end
end
`,
  'lib/shelves.ex': `defmodule Shelves do
  def move(id) do
    with [[_]] <- Shop.Repo.query!("SELECT id FROM items WHERE id = $1 AND stock = 5", [id]).rows do
      Shop.Repo.query!("UPDATE items SET stock = 0 WHERE id = $1", [id])
      Shop.Repo.query!("INSERT INTO items VALUES (2, 5)")
      :ok
    end
  end
end
`,
  'lib/hits.ex': `defmodule Hits do
  def new, do: :ets.new(:hits, [:named_table, :public])

  def hit(page) do
    case :ets.lookup(:hits, page) do
      [{_, count}] -> :ets.insert(:hits, {page, count + 1})
      [] -> :ets.insert(:hits, {page, 1})
    end

    :ok
  end
end
`,
  'test/test_helper.exs': 'ExUnit.start()\n',
  'test/shop_test.exs': 'defmodule ShopTest do\n  use ExUnit.Case\n\n  test "sells" do\n    assert Shop.sell(1) == :ok\n  end\nend\n',
  [raceFile]: existingRace,
};

/** Locates the lint finding in `Hits.hit/1`, excluding the "Confirmed" row that the race diagnostic lists as related information. */
const lintProblem = () => problem('followed by').filter({ hasNotText: 'Confirmed' });

const { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } = labEnv;

const step = story('race', {
  settings: () => ({
    'workbench.colorTheme': 'Dark Modern',
    'netsplit.race.callTimeout': '5m',
    'netsplit.race.env': { ...postgres.env, XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS },
  }),
  viewport: { width: 1500, height: 900 },
  empty: true,
  async prepare() {
    postgres = await startPostgres();
    writeProject(files, folder);
  },
});

step('races are listed without running any code, and a declined run runs none', async () => {
  await workbench.page.getByRole('tab', { name: /^Testing/ }).click();
  await expand('inventory');
  await row('Race the calls from the tests').waitFor();
  await expand('hits_hit.race.exs');
  await runItem('two visits');
  for (const text of [folder, 'MIX_ENV=test', 'such as Redis, are real']) await dialog().getByText(text).waitFor();
  await workbench.picture('race-confirmation');
  await dialog().getByRole('button', { name: 'Cancel' }).click();
  await dialog().waitFor({ state: 'hidden' });
});

step('Write a race file for this writes a second race file, and the Testing view tracks edits to it', async () => {
  await workbench.open('hits.ex');
  await workbench.underlined('info').waitFor();
  await workbench.line('count + 1').getByText('insert').click();
  await workbench.quickFix('Write a race file for this');
  await workbench.line('page = raise("TODO: a value for page")').waitFor();
  await expand('hits_hit_2.race.exs');
  await row('Hits.hit/1 with itself').waitFor();
  await workbench.picture('race-reproduce');
  assert.equal(readFileSync(path.join(folder, raceFile), 'utf8'), existingRace);

  await workbench.open('hits_hit_2.race.exs');
  await workbench.page.keyboard.insertText(':about');
  await workbench.line('page = :about').waitFor();
  await workbench.page.keyboard.press('Control+End');
  await workbench.page.keyboard.insertText('race "typed", do: a(Hits.hit(1))');
  await row('typed').waitFor();
  await workbench.page.keyboard.press('Control+Shift+K');
  await row('typed').waitFor({ state: 'hidden' });
  rmSync(path.join(folder, raceFile));
  await row('two visits').waitFor({ state: 'hidden' });
  assert.equal(existsSync(loadMarkerFile), false);
});

step('a failing race fails its test, underlines the stale read, and opens a page whose steps link to the code', async () => {
  await runItem('Hits.hit/1 with itself');
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await row(/Hits.hit\/1 with itself.*Failed/).waitFor(labTimeout);
  assert.ok(existsSync(loadMarkerFile));
  await shown().getByRole('heading', { level: 1, name: 'Hits.hit/1 races with itself' }).waitFor();
  await shown().getByRole('cell', { name: 'The write' }).getByRole('button', { name: 'lib/hits.ex:7' }).waitFor();
  await shown().getByRole('cell', { name: 'Goes stale' }).getByRole('button', { name: 'lib/hits.ex:5' }).click();
  await workbench.editor.locator('.active-line-number', { hasText: /^5$/ }).waitFor();
  await workbench.underlined('error').waitFor();
  await workbench.picture('race-failure');
  await workbench.run('View: Focus Problems');
  await problem('races with itself').filter({ hasText: 'Ln 5' }).waitFor();
  assert.equal(await problem('.race.exs').count(), 0);
  await shown().getByText('Confirms ets-read-modify-write at').waitFor();
  await lintProblem().waitFor({ state: 'hidden' });
});

step(
  'a race diagnostic moves with its line, offers the edits of the lint finding it confirms, and clears after a passing run',
  async () => {
    await workbench.line('defmodule Hits').click();
    for (const key of ['End', 'Enter']) await workbench.page.keyboard.press(key);
    await problem('races with itself').filter({ hasText: 'Ln 6' }).waitFor();
    await workbench.line(':ets.lookup').getByText('lookup').click();
    await workbench.quickFix('update_counter');
    await workbench.line(':ets.update_counter').waitFor();
    await shown().getByRole('button', { name: 'Run again' }).click();
    await row(/Hits.hit\/1 with itself.*Passed/).waitFor(labTimeout);
    await shown().locator('.callout.good').getByText('The two calls ran in').waitFor();
    await shown().getByText('Not covered:').waitFor();
    assert.doesNotMatch(String(await shown().locator('main').textContent()), /races with itself|--[a-z]/);
    await workbench.picture('race-passed');
    await workbench.run('View: Focus Problems');
    await workbench.page.locator('.markers-panel').getByText('No problems have been detected').waitFor();
  },
);

step('the lint finding returns when the fix is undone after the race diagnostic was cleared', async () => {
  await workbench.page.getByRole('tab', { name: /^hits\.ex/ }).click();
  await workbench.line(':ets.update_counter').click();
  await workbench.page.keyboard.press('Control+Z');
  await lintProblem().filter({ hasText: 'Ln 7' }).waitFor();
});

step('scenarios from the tests appear as they run, and their failure can be saved', async () => {
  await runItem('Race the calls from the tests');
  await shown().getByRole('heading', { level: 1, name: 'Shop.sell/1 races with itself' }).waitFor(labTimeout);
  await expand('Race the calls from the tests');
  await row(/Shop.sell\/1 with itself.*Failed/).waitFor();
  await shown().getByRole('button', { name: 'Save as a race file' }).click();
  assert.match(await waitForFileText('test/netsplit/shop_sell.race.exs', 'end'), /a\(Shop\.sell\(1\)\)/);
  await row('shop_sell.race.exs').waitFor();
  await workbench.picture('race-from-tests');
});

step('Run again shows a pass when a fix has changed the scenario recorded from the tests', async () => {
  const fixed = files['lib/shop.ex'].replace(
    / {4}\[\[stock.*\n.*\n/,
    '    Shop.Repo.query!("UPDATE items SET stock = stock - 1 WHERE id = $1", [id])\n',
  );
  writeProject({ 'lib/shop.ex': fixed }, folder);
  await workbench.page.getByRole('tab', { name: /^Race/ }).click();
  await shown().getByRole('button', { name: 'Run again' }).click();
  await shown().locator('.callout.good').waitFor(labTimeout);
  await shown().getByRole('heading', { level: 1, name: 'Shop.sell/1 with itself' }).waitFor();
  writeProject({ 'lib/shop.ex': files['lib/shop.ex'] }, folder);
});

step('a race that exercises no application code is marked as errored', async () => {
  const ets = 'race "no code of ours" do\n  a :ets.update_counter(:hits, :home, 1, {:home, 0})\n  nodes 1\nend\n';
  for (const name of readdirSync(path.join(folder, 'test/netsplit'))) rmSync(path.join(folder, 'test/netsplit', name));
  writeProject({ 'test/netsplit/foreign.race.exs': ets }, folder);
  await expand('foreign.race.exs');
  await runItem('no code of ours');
  await shown().getByRole('status').getByText('Checked none of your code: 1 of 1').waitFor(labTimeout);
  await row(/no code of ours.*Errored/).waitFor(labTimeout);
  await workbench.picture('race-unchecked');
});

step('a cancelled run keeps its results so far and drops its scratch databases', async () => {
  const race = (name: string, call: string) => `race "${name}" do\n  ${call}\nend\n`;
  const calls = `version 2\n${race('first', 'crash Shelves.move(1)')}${race('second', 'a (Process.sleep(:infinity); Shop.sell(1))')}`;
  for (const name of readdirSync(path.join(folder, 'test/netsplit'))) rmSync(path.join(folder, 'test/netsplit', name));
  writeProject({ 'test/netsplit/slow.race.exs': calls }, folder);
  await expand('slow.race.exs');
  await row('second').waitFor();
  await runItem('slow.race.exs');
  await workbench.page.locator('.statusbar').getByText('Scenario 2 of 2').waitFor(labTimeout);
  await cancelButton().click();
  await shown().getByText('first · on two nodes').waitFor();
  await row(/first.*Failed/).waitFor();
  await row('second').locator('.codicon-testing-skipped-icon').waitFor();
  assert.deepEqual(scratchDatabases(postgres), []);
});

step('Find a fix previews a proven edit, which is refused for a changed file and applied to an unchanged one', async () => {
  const message = (text: string) => workbench.messages().filter({ hasText: text });
  const shelves = () => readFileSync(path.join(folder, 'lib/shelves.ex'), 'utf8');
  await workbench.run('View: Focus First Editor Group');
  await workbench.open('shelves.ex');
  await workbench.underlined('error').waitFor();
  await workbench.line('stock = 0').getByText('query').click();
  await workbench.quickFix('Find a fix');
  await message('Finding a fix').getByRole('button', { name: 'Cancel' }).waitFor();
  await shown().getByRole('heading', { name: 'Proposed fix' }).waitFor(labTimeout);
  await workbench.preview.locator('ins').first().waitFor();
  await workbench.picture('race-fix');
  await workbench.open('shelves.ex');
  await workbench.page.keyboard.insertText('x');
  await workbench.previewTab.waitFor({ state: 'hidden' });
  await message('Nothing was applied, because lib/shelves.ex changed').waitFor();
  assert.equal(shelves(), files['lib/shelves.ex']);
  await workbench.run('File: Revert File');
  await shown().getByRole('button', { name: 'Preview the edit' }).click();
  await workbench.previewTab.waitFor();
  await workbench.run('Netsplit: Apply Proposed Changes');
  await shown().getByRole('heading', { name: 'Applied fix' }).waitFor();
  assert.match(shelves(), /Repo\.transaction/);
  await workbench.underlined('error').waitFor({ state: 'hidden' });
  await workbench.open('shelves.ex');
  await workbench.page.keyboard.press('Control+z');
  await shown().getByRole('button', { name: 'Preview the edit' }).waitFor();
  await workbench.page.locator('.tab.dirty').waitFor({ state: 'hidden' });
  await workbench.page.keyboard.press('Control+Shift+z');
  await shown().getByRole('heading', { name: 'Applied fix' }).waitFor();
  await workbench.page.locator('.tab.dirty').waitFor({ state: 'hidden' });
  await workbench.run('Notifications: Clear All Notifications');
});

step('Verify my fix needs git, can be cancelled, and finds a committed fix against an earlier commit', async () => {
  const verify = () => shown().getByRole('button', { name: 'Verify my fix' }).click();
  const git = (args: string) => execFileSync('git', `-c user.name=Test -c user.email=test@example.com ${args}`.split(' '), { cwd: folder });
  await verify();
  await dialog().getByText('your races and mix test').waitFor();
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await shown()
    .getByRole('status')
    .getByText(/Could not verify.*git/s)
    .waitFor(labTimeout);

  git('init -q');
  for (const text of [files['lib/shelves.ex'], readFileSync(path.join(folder, 'lib/shelves.ex'), 'utf8')]) {
    writeProject({ 'lib/shelves.ex': text }, folder);
    for (const args of ['add .', 'commit -qm Shelves']) git(args);
  }
  await workbench.runInLab('Verify My Fix Removes the Bug');
  await shown().getByRole('button', { name: 'Cancel' }).click();
  await shown()
    .locator('.run-status')
    .waitFor({ ...labTimeout, state: 'hidden' });

  await verify();
  await shown().getByRole('button', { name: 'Verify against another commit' }).click(labTimeout);
  await workbench.picture('verify-not-reproduced');
  await workbench.page.locator('.quick-input-widget:visible input').first().press('Enter');
  await shown()
    .locator('.run-status .callout.good')
    .getByText(/^Fixed/)
    .waitFor(labTimeout);
  await shown()
    .getByRole('row', { name: /first.*failed.*passed/ })
    .waitFor();
  await row(/first.*Passed/).waitFor();
  await workbench.picture('verify-fixed');
  assert.deepEqual(scratchDatabases(postgres), []);
});
