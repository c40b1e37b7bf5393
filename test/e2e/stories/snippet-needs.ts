/** From two snippets in a new Mix project to the files of a cluster, which test/hex runs on three nodes. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Files, withClusterSnippets } from '../../support/snippet-needs';
import { previewButton, waitForFileText } from '../design-window';
import { folder, setFolderSettings, story, workbench } from '../window';

const projectFiles = (): Files =>
  Object.fromEntries(['mix.exs', 'lib/shop/application.ex'].map((name) => [name, readFileSync(path.join(folder, name), 'utf8')]));
let fresh: Files;

const step = story('snippet-needs', {
  settings: { 'workbench.colorTheme': 'Light Modern', 'editor.wordBasedSuggestions': 'off' },
  viewport: { width: 1280, height: 800 },
  empty: true,
  newWindow: true,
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
const button = (prefix: string) => workbench.page.locator('.statusbar-item', { hasText: `Add what ${prefix} needs` });

async function complete(prefix: string): Promise<void> {
  await workbench.page.keyboard.type(prefix);
  await workbench.completions().locator('.monaco-list-row.focused', { hasText: prefix }).waitFor();
  await workbench.page.keyboard.press('Enter');
}

async function save(name: string): Promise<void> {
  await workbench.open(name);
  await workbench.page.keyboard.press('Control+s');
  await workbench.page.locator('.tab.active:not(.dirty)', { hasText: name }).waitFor();
}

step('the offer after ra-cluster leaves the focus, the tab stops and the other files alone', async () => {
  const { keyboard } = workbench.page;
  await workbench.open('shop.ex');
  // Keywords have a colour once Netsplit is running.
  await workbench.editor.locator('.view-line span span:not(.mtk1)', { hasText: 'defmodule' }).waitFor();
  await setFolderSettings('with edits on save', { 'files.trimFinalNewlines': true });
  await workbench.open('consensus.ex');
  await complete('ra-cluster');
  await lens('ra-cluster').waitFor();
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

step('accepting it sets up the renamed module, which is not saved yet', async () => {
  await button('ra-cluster').click();
  await workbench.preview.locator('ins .token.module', { hasText: 'Raft' }).first().waitFor();
  await workbench.picture('snippet-needs preview');
  await workbench.endPreview('Apply');
  await workbench.messages().filter({ hasText: 'mix deps.get' }).waitFor();
});

step('one undo restores the changed files on disk and deletes the new one', async () => {
  await workbench.page.keyboard.press('Control+z');
  for (const [name, text] of Object.entries(fresh)) assert.equal(await waitForFileText(name, text), text);
  const signal = AbortSignal.timeout(60_000);
  while (existsSync(path.join(folder, 'config/runtime.exs'))) await delay(50, undefined, { signal });
  await workbench.page.locator('.tab.dirty').nth(1).waitFor({ state: 'hidden' });
  await workbench.run('Notifications: Clear All Notifications');
  await save('consensus.ex');
  await button('ra-cluster').click();
  await workbench.endPreview('Apply');
  await workbench.messages().filter({ hasText: 'mix deps.get' }).waitFor();
});

step('libcluster-topology gets the rest from the light bulb', async () => {
  const { page } = workbench;
  await workbench.open('runtime.exs');
  await page.keyboard.press('Control+End');
  await page.keyboard.press('Enter');
  await complete('libcluster-topology');
  await button('libcluster-topology').waitFor();
  await workbench.quickFix('Add what libcluster-topology needs');
  await workbench.endPreview('Apply');
  await waitForFileText('mix.exs', ':libcluster');
  await save('runtime.exs');
  for (const [name, text] of Object.entries(await withClusterSnippets(fresh)))
    assert.equal(await waitForFileText(name.replace('raft.ex', 'consensus.ex'), text), text);
  await button('libcluster-topology').waitFor({ state: 'hidden' });
});

step('Insert Snippet brings the offer too, and Discard changes nothing', async () => {
  const before = projectFiles();
  await workbench.open('flags.ex');
  await workbench.run('Snippets: Insert Snippet');
  await workbench.page.getByPlaceholder('Select a snippet').waitFor();
  await workbench.pick('horde-supervisor');
  await lens('horde-supervisor').click();
  await previewButton('Discard').click();
  await button('horde-supervisor').waitFor();
  assert.deepEqual(projectFiles(), before);
  await save('flags.ex');
});
