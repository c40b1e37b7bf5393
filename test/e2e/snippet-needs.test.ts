/** From a snippet in a new Mix project to the files of a cluster, which test/hex runs on three nodes. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Files, withClusterSnippets } from '../support/snippet-needs';
import { chooseKind, createFiles, previewButton, untilRemoved, waitForFileText } from './design-window';
import { folder, setFolderSettings, story, workbench } from './window';

const projectFiles = (): Files =>
  Object.fromEntries(['mix.exs', 'lib/shop/application.ex'].map((name) => [name, readFileSync(path.join(folder, name), 'utf8')]));
let fresh: Files;

const step = story('snippet-needs', {
  settings: { 'workbench.colorTheme': 'Light Modern', 'editor.wordBasedSuggestions': 'off', 'files.autoSave': 'off' },
  viewport: { width: 1280, height: 800 },
  empty: true,
  prepare() {
    execFileSync('mix', ['new', '.', '--app', 'shop', '--sup'], { cwd: folder });
    for (const name of ['consensus', 'flags']) writeFileSync(path.join(folder, `lib/shop/${name}.ex`), '');
    // An ordinary save would trim these lines, as a formatter does, and so split the undo step.
    appendFileSync(path.join(folder, 'mix.exs'), '\n\n');
    mkdirSync(path.join(folder, '.vscode'));
    writeFileSync(path.join(folder, '.vscode/settings.json'), '{}');
    fresh = projectFiles();
  },
});

const lens = (prefix: string) => workbench.editor.locator('.codelens-decoration a', { hasText: prefix });

/** Keywords have a colour once Netsplit is running. */
const netsplitIsRunning = () => workbench.editor.locator('.view-line span span:not(.mtk1)', { hasText: 'defmodule' }).waitFor();

async function complete(typed: string, prefix: string): Promise<void> {
  await workbench.page.keyboard.type(typed);
  await workbench.completions().locator('.monaco-list-row.focused', { hasText: prefix }).waitFor();
  await workbench.page.keyboard.press('Enter');
}

/** Applies the preview, and expects to be back in the snippet's file with everything saved. */
async function apply(name: string): Promise<void> {
  await workbench.endPreview('Apply');
  await workbench
    .messages()
    .filter({ hasText: /Saved \d files/ })
    .waitFor();
  await workbench.page.locator('.tab.active', { hasText: name }).waitFor();
  await workbench.page.locator('.tab.dirty').first().waitFor({ state: 'hidden' });
  await workbench.picture(`snippet-needs applied ${name}`);
  await workbench.run('Notifications: Clear All Notifications');
}

step('the offer after ra-cluster leaves the focus, the tab stops and the other files alone', async () => {
  const { keyboard } = workbench.page;
  await workbench.open('shop.ex');
  await netsplitIsRunning();
  await setFolderSettings('with edits on save', { 'files.trimFinalNewlines': true });
  await workbench.open('consensus.ex');
  await complete('ra-', 'ra-cluster');
  await lens('ra-cluster').waitFor();
  await workbench.page.locator('[id="status.problems"][aria-label*="Warnings: 1"]').waitFor();
  await workbench.picture('snippet-needs offer');
  await keyboard.type('Shop.Raft');
  await keyboard.press('Tab');
  await keyboard.type('other');
  await workbench.line('config :other, Shop.Raft').waitFor();
  await keyboard.press('Shift+Tab');
  await keyboard.press('Tab');
  await keyboard.type('shop');
  await keyboard.press('Escape');
  assert.deepEqual(projectFiles(), fresh);
  assert.equal(existsSync(path.join(folder, 'config')), false);
  assert.equal(await workbench.page.locator('.tab.dirty').count(), 1);
});

step('accepting it sets up the renamed module, saves it and returns to it', async () => {
  await lens('ra-cluster').click();
  await workbench.preview.locator('ins .token.module', { hasText: 'Raft' }).first().waitFor();
  await workbench.picture('snippet-needs preview');
  await apply('consensus.ex');
});

step('one undo restores the changed files on disk and deletes the new one', async () => {
  await workbench.open('mix.exs');
  await workbench.page.keyboard.press('Control+z');
  for (const [name, text] of Object.entries(fresh)) assert.equal(await waitForFileText(name, text), text);
  await untilRemoved(path.join(folder, 'config/runtime.exs'));
  await workbench.page.locator('.tab.dirty').first().waitFor({ state: 'hidden' });
  await workbench.open('consensus.ex');
  await lens('ra-cluster').click();
  await apply('consensus.ex');
});

step('the project then has the topology too, and another one gets the rest from the light bulb', async () => {
  for (const [name, text] of Object.entries(await withClusterSnippets(fresh)))
    assert.equal(await waitForFileText(name.replace('raft.ex', 'consensus.ex'), text), text);
  await workbench.open('runtime.exs');
  await workbench.page.keyboard.press('Control+End');
  await workbench.page.keyboard.press('Enter');
  await complete('libcluster-post', 'libcluster-postgres');
  await lens('libcluster-postgres').waitFor();
  await workbench.quickFix('Add what libcluster-postgres needs');
  await apply('runtime.exs');
  await waitForFileText('mix.exs', ':libcluster_postgres');
  await lens('libcluster-postgres').waitFor({ state: 'hidden' });
});

step('Insert Snippet brings the offer too, and Discard changes nothing', async () => {
  const before = projectFiles();
  await workbench.open('flags.ex');
  await workbench.run('Snippets: Insert Snippet');
  await workbench.page.getByPlaceholder('Select a snippet').waitFor();
  await workbench.pick('horde-supervisor');
  await lens('horde-supervisor').click();
  await previewButton('Discard').click();
  await lens('horde-supervisor').waitFor();
  await workbench.page.locator('.monaco-editor.focused').waitFor();
  assert.deepEqual(projectFiles(), before);
});

const umbrellaStep = story('snippet-needs in an umbrella', {
  settings: { 'files.autoSave': 'off' },
  viewport: { width: 1280, height: 800 },
  empty: true,
  newWindow: true,
  prepare() {
    execFileSync('mix', ['new', '.', '--app', 'mall', '--umbrella'], { cwd: folder });
    for (const app of ['store', 'web']) execFileSync('mix', ['new', app, '--sup'], { cwd: path.join(folder, 'apps') });
  },
});

async function answer(question: string, choice: string): Promise<void> {
  await workbench.page.getByPlaceholder(question).waitFor();
  await workbench.pick(choice);
}

umbrellaStep("a topology goes in the root's configuration, and asks which application starts it", async () => {
  await workbench.open('store.ex');
  await netsplitIsRunning();
  await workbench.run('View: Close All Editors');
  await workbench.page.locator('.tab').first().waitFor({ state: 'hidden' });
  await workbench.run('Netsplit: Insert a Snippet');
  await answer('Choose a snippet', 'libcluster-topology');
  await answer('Which application starts it?', 'apps/web');
  await apply('runtime.exs');
  await waitForFileText('config/runtime.exs', 'Cluster.Strategy.Epmd');
  await waitForFileText('apps/web/lib/web/application.ex', 'Cluster.Supervisor');
  assert.doesNotMatch(await waitForFileText('apps/web/mix.exs', ':libcluster'), /:ra\b/);
  await lens('libcluster-topology').waitFor({ state: 'hidden' });
});

umbrellaStep('in config.exs, a snippet that reads the environment opens the preview for runtime.exs', async () => {
  const settings = path.join(folder, 'config/config.exs');
  const before = readFileSync(settings, 'utf8');
  await workbench.open('config.exs');
  await workbench.page.keyboard.press('Control+End');
  await complete('libcluster-gos', 'libcluster-gossip');
  await workbench.preview.getByText('The next deploy needs').filter({ hasText: 'CLUSTER_SECRET' }).first().waitFor();
  await workbench.endPreview('Apply');
  await waitForFileText('config/runtime.exs', 'Cluster.Strategy.Gossip');
  await workbench.run('Notifications: Clear All Notifications');
  await workbench.run('File: Save All');
  await workbench.page.locator('.tab.dirty').first().waitFor({ state: 'hidden' });
  assert.equal(readFileSync(settings, 'utf8'), before);
});

umbrellaStep('Insert a Snippet puts the cluster in the chosen application', async () => {
  await workbench.run('Netsplit: Insert a Snippet');
  await answer('Choose a snippet', 'ra-cluster');
  await answer('Which application starts it?', 'apps/store');
  await apply('raft.ex');
  await waitForFileText('apps/store/lib/store/raft.ex', 'defmodule Store.Raft do');
  await waitForFileText('apps/store/lib/store/application.ex', 'Store.Raft');
});

umbrellaStep('the wizard asks for an application too', async () => {
  await workbench.run('Netsplit: CAP Design Wizard');
  await chooseKind('Replicated state');
  await answer('Which application starts it?', 'apps/store');
  await createFiles('Do nodes keep their names', 'while disconnected');
  await previewButton('Apply').click();
  await workbench.messages().filter({ hasText: 'Show Next Steps' }).waitFor();
  await workbench.run('Notifications: Clear All Notifications');
  await waitForFileText('apps/store/lib/store/state.ex', 'defmodule Store.State do');
  await waitForFileText('config/runtime.exs', 'Store.State.Raft');
});

umbrellaStep('a snippet that needs only a manual step offers that step', async () => {
  await workbench.open('web.ex');
  await workbench.page.keyboard.press('Control+End');
  await complete('hash-ring-k', 'hash-ring-keeper');
  await lens('Show what hash-ring-keeper needs').click();
  await workbench.preview.getByText('Start it yourself').waitFor();
});
