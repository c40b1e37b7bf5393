/** Tests that the wizard's edits to existing files are previewed as diffs, and that one click applies all of them or none. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { chooseKind, createFiles, previewButton, waitForFileText } from '../design-window';
import { folder, story, workbench } from '../window';

const editedFiles = ['mix.exs', 'lib/inventory/application.ex'];
const texts = () => editedFiles.map((name) => readFileSync(path.join(folder, name), 'utf8'));
const design = () => workbench.page.frameLocator('iframe.webview').frameLocator('iframe#active-frame');
const message = (text: string) => workbench.messages().filter({ hasText: text });

function prepare(): void {
  rmSync(path.join(folder, 'mix.lock'), { force: true });
  writeFileSync(
    path.join(folder, 'mix.exs'),
    'defmodule Inventory.MixProject do\n  use Mix.Project\n  def project, do: [app: :inventory, deps: deps()]\n  def application, do: [mod: {Inventory.Application, []}]\n\n  defp deps do\n    []\n  end\nend\n',
  );
}

const viewport = { width: 1280, height: 800 };
const step = story('generated-code', { settings: { 'files.autoSave': 'off' }, viewport, prepare });

async function chooseRaft(): Promise<void> {
  await workbench.open('quorum.ex');
  await workbench.status.waitFor();
  await workbench.run('Netsplit: CAP Design Wizard');
  await chooseKind('Stock, seats, quotas');
  await design().getByRole('button', { name: 'from DNSPoll' }).click();
  await design().getByRole('group', { name: 'Do nodes keep their names' }).getByRole('button', { name: 'Yes' }).click();
  await design().getByRole('heading', { level: 1, name: 'Raft' }).waitFor();
}

step('the preview closes when the user types in one of its files', async () => {
  await chooseRaft();
  const before = texts();
  await createFiles('Can the nodes connect');
  await workbench.previewTab.waitFor();
  await workbench.open('mix.exs');
  await workbench.line('defmodule Inventory.MixProject').click();
  await workbench.page.keyboard.press('End');
  await workbench.page.keyboard.type(' # mine');
  await workbench.line('# mine').waitFor();
  await workbench.previewTab.waitFor({ state: 'hidden' });
  await message('Nothing was applied, because mix.exs changed').waitFor();
  assert.deepEqual(texts(), before);
  assert.ok(!existsSync(path.join(folder, 'lib/inventory/inventory.ex')));
  await workbench.page.keyboard.press('Control+s');
  await waitForFileText('mix.exs', '# mine');
});

step('the edits are shown as diffs, and one click applies and saves them all', async () => {
  const before = texts();
  await workbench.run('Notifications: Clear All Notifications');
  await workbench.page.locator('.tab', { hasText: 'Design' }).click();
  await design().getByRole('heading', { level: 1, name: 'Raft' }).click();
  await createFiles();
  await workbench.page.locator('.tab.active', { hasText: 'Proposed Changes' }).waitFor();
  await workbench.preview.locator('ins').first().waitFor();
  await workbench.picture('generated-code-review');
  assert.deepEqual(texts(), before);
  await previewButton('Apply').click();
  await message('Saved ').waitFor();
  await workbench.picture('generated-code-applied');
  const [mix = '', application = ''] = texts();
  assert.match(mix, /# mine[\s\S]*\{:ra, /);
  assert.match(application, /Inventory\.Inventory\.Raft/);
  assert.equal(await workbench.page.locator('.tab.dirty').count(), 0);
});

step('Show Next Steps opens a page, and the saved decision describes the project before code generation', async () => {
  await message('Saved ').getByRole('button', { name: 'Show Next Steps' }).click();
  await design().getByText('mix deps.get').first().waitFor();
  await workbench.picture('generated-code-steps');
  await workbench.run('View: Close Editor');
  await workbench.page.locator('.tab', { hasText: 'Design' }).click();
  await design().getByRole('button', { name: 'Save the decision' }).click();
  await workbench.pick('project-learnings.md');
  assert.match(
    await waitForFileText('project-learnings.md', 'netsplit:end'),
    /Before this decision, .*listed no clustering or replication library/,
  );
});

step('for other answers, the files that differ are named, shown as a diff, and kept', async () => {
  const drill = 'test/netsplit/inventory.drill.exs';
  const before = await waitForFileText(drill, 'drill ');
  await workbench.run('Notifications: Clear All Notifications');
  await design().getByRole('button', { name: 'How many nodes will there be?' }).click();
  await design().getByRole('textbox', { name: 'How many nodes will there be?' }).fill('3');
  await workbench.page.keyboard.press('Enter');
  await createFiles();
  await message(`${drill} differs from the code for these answers`).filter({ hasText: 'ask for 3 members' }).waitFor();
  await workbench.picture('generated-code-differs');
  await message('differs').getByRole('button', { name: 'Show Diff' }).click();
  await workbench.page.locator('.monaco-diff-editor .line-insert').first().waitFor();
  await workbench.picture('generated-code-diff');
  assert.equal(readFileSync(path.join(folder, drill), 'utf8'), before);
});

// Without a delay, the automatic save competes with that of *Apply*.
const withAutoSave = story('auto-save', {
  settings: { 'files.autoSave': 'afterDelay', 'files.autoSaveDelay': 1 },
  viewport,
  newWindow: true,
  prepare,
});

withAutoSave('Apply says that it has saved the files, and offers the local cluster', async () => {
  await chooseRaft();
  await createFiles('Can the nodes connect');
  await previewButton('Apply').click();
  await message('Saved ').or(message('could not save')).waitFor();
  assert.equal(await message('could not save').count(), 0);
  await message('Saved ').getByRole('button', { name: 'Start a Local Cluster' }).waitFor();
  const [mix = '', application = ''] = texts();
  assert.match(mix, /\{:ra, /);
  assert.match(application, /Inventory\.Inventory\.Raft/);
});
