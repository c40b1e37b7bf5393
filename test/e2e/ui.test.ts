/** Tests the editor UI, with the extension installed from its VSIX beside another Elixir extension. */
import assert from 'node:assert/strict';
import { readFileSync, watch, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expand, snippet } from '../support/snippets';
import { packageGrammarExtension } from './host/neighbour';
import { serverProcesses } from './host/processes';
import type { Settings } from './host/profile';
import { folder, install, story, workbench } from './window';

const settings: Settings = {
  'workbench.colorTheme': 'Dark Modern',
  // Words of the file would be offered while placeholders are filled, and Tab would take one of them.
  'editor.wordBasedSuggestions': 'off',
};

const raftFile = path.join(folder, 'lib/inventory/raft.ex');
const fenceFile = path.join(folder, 'lib/inventory/fence.ex');

const step = story('ui', {
  settings,
  viewport: { width: 1280, height: 760 },
  async prepare() {
    writeFileSync(fenceFile, '');
    writeFileSync(raftFile, '');
    await install(packageGrammarExtension);
  },
});

step('findings of an opened file are underlined', async () => {
  await workbench.open('quorum.ex');
  await workbench.underlined('error').waitFor();
  await workbench.underlined('warning').waitFor();
  assert.equal(await workbench.messages().count(), 0, 'A message lies over the window.');
});

step('the language status shows that a file is being checked', async () => {
  const [id] = serverProcesses(process.pid);
  assert.ok(id !== undefined);
  const rows = workbench.statusRows();
  await workbench.line('defmodule Inventory.Quorum do').click();
  process.kill(id, 'SIGSTOP');
  try {
    await workbench.page.keyboard.press('End');
    await workbench.page.keyboard.type(' #');
    await workbench.point(workbench.status, rows.filter({ hasText: 'Netsplit is checking this file' }));
  } finally {
    process.kill(id, 'SIGCONT');
  }
  await rows.filter({ hasText: 'Netsplit: 4 findings' }).waitFor();
  await workbench.line('defmodule Inventory.Quorum do').click();
  await workbench.page.keyboard.press('Control+z');
});

step('the language status shows the finding counts and the configuration file', async () => {
  const rows = workbench.statusRows();
  await workbench.point(
    workbench.status,
    rows.filter({ hasText: 'Netsplit: 4 findings' }).filter({ hasText: '2 errors, 2 warnings' }),
    rows.filter({ hasText: '.netsplit.json' }).getByText('Open'),
  );
  await workbench.picture('status');
  await workbench.line('defmodule Inventory.Quorum do').click();
});

step('the Problems panel lists findings with rule, line and related location', async () => {
  await workbench.run('Problems: Focus on Problems View');
  await workbench.filterProblems('inventory/quorum.ex');
  const rows = workbench.problems();
  await rows.filter({ hasText: 'quorum-forgets-self' }).waitFor();
  const texts = (await rows.allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim());
  const found = texts.flatMap((text) => /netsplit ([\w-]+) \[Ln (\d+)/.exec(text)?.slice(1).join(' ') ?? []);
  assert.deepEqual(found.sort(), [
    'quorum-forgets-self 25',
    'quorum-from-visible-nodes 20',
    'quorum-half-is-not-majority 9',
    'quorum-over-strict 14',
  ]);
  assert.ok(
    texts.some((text) => text.includes('[Ln 8, Col 14]') && text.includes('Half is computed here')),
    texts.join('\n'),
  );
});

step('the hover explains a finding and shows its fix without scrolling', async () => {
  await workbench.run('View: Toggle Primary Side Bar Visibility');
  const hover = workbench.hover().filter({ hasText: 'half of `cluster_size` is not a majority' }).first();
  const fix = hover.locator('a', { hasText: 'Require one more than half' });
  await workbench.point(workbench.underlined('error'), hover.getByText('Two majorities always share a member'), fix);
  const [frame, link] = [await hover.boundingBox(), await fix.boundingBox()];
  assert.ok(frame && link && link.y + link.height <= frame.y + frame.height, 'The hover has to be scrolled to see the fix.');
  await workbench.picture('editor');
  await workbench.page.keyboard.press('Escape');
  await workbench.page.mouse.move(0, 0);
});

step("only the other Elixir extension's brackets are coloured, so `do` and `end` are not", async () => {
  const brackets = workbench.editor.locator('[class*="bracket-highlighting"]');
  await brackets.filter({ hasText: '(' }).first().waitFor();
  assert.deepEqual([...new Set(await brackets.allInnerTexts())].sort(), ['(', ')', '[', ']']);
});

step('the fix link in the hover fixes the code, and the finding disappears', async () => {
  const fix = workbench.hover().locator('a', { hasText: 'Require one more than half' }).first();
  await workbench.point(workbench.underlined('error'), fix);
  await fix.click();
  await workbench.line('quorum = div(cluster_size, 2) + 1').waitFor();
  await workbench.problems().filter({ hasText: 'quorum-half-is-not-majority' }).waitFor({ state: 'detached' });
});

step("the Explain link in the hover opens the rule's page", async () => {
  const explain = workbench.hover().getByText('Explain quorum-over-strict').first();
  await workbench.point(workbench.line('length(votes) > div(cluster_size, 2) + 1').locator('span').last(), explain);
  await explain.click();
  const page = workbench.page.frameLocator('iframe.webview').frameLocator('iframe#active-frame');
  await page.getByRole('heading', { name: 'quorum-over-strict' }).waitFor();
  await workbench.picture('page');
  await workbench.run('View: Close Editor');
});

step('Explain a Rule searches rule descriptions', async () => {
  await workbench.run('Netsplit: Explain a Rule');
  await workbench.page.locator('.quick-input-list .monaco-list-row').first().waitFor();
  await workbench.picture('rules');
  await workbench.pick('half of the members');
  const page = workbench.page.frameLocator('iframe.webview').frameLocator('iframe#active-frame');
  await page.getByRole('heading', { name: 'quorum-half-is-not-majority' }).waitFor();
  await workbench.run('View: Close Editor');
});

step('a snippet names its module after the file, and Tab moves through its tab stops', async () => {
  const { page } = workbench;
  await workbench.open('fence.ex');
  await page.keyboard.type('lease-fence');
  await workbench.run('Trigger Suggest');
  await workbench.completions().filter({ hasText: 'lease-fence' }).filter({ hasText: 'Reject writes with a stale token' }).waitFor();
  await workbench.picture('snippet-offered');
  await page.keyboard.press('Enter');
  await workbench.line('defmodule Inventory.Fence do').waitFor();
  await page.keyboard.type('Inventory.Vault');
  await page.keyboard.press('Tab');
  await workbench.picture('snippet-filled');
  await page.keyboard.type(' # The end.');
  await page.keyboard.press('Control+s');

  const template = readFileSync('design/code/lease/fence.ex', 'utf8');
  await waitForFileText(fenceFile, `${template.replaceAll('MyApp.Thing', 'Inventory.Vault').trimEnd()} # The end.`);
});

step('ra-cluster mirrors the names that are typed into its tab stops', async () => {
  const { page } = workbench;
  await workbench.open('raft.ex');
  await page.keyboard.type('ra-cluster');
  await workbench.run('Trigger Suggest');
  await workbench.completions().filter({ hasText: 'Raft cluster with a state machine' }).waitFor();
  await workbench.picture('snippet-ra-cluster');
  await page.keyboard.press('Enter');
  await workbench.line('defmodule Inventory.Raft do').waitFor();
  // Skip the tab stops for the module and the application, which are already filled in.
  await page.keyboard.press('Tab');
  await page.keyboard.press('Tab');
  await page.keyboard.type('orders');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Control+s');
  await waitForFileText(raftFile, expand(snippet('ra-cluster'), 'lib/inventory/raft.ex', { my_app: 'inventory', my_cluster: 'orders' }));
});

step("distributed calls get an extra scope on top of another extension's grammar", async () => {
  await workbench.open('quorum.ex');
  await workbench.line('[node() | Node.list()]').getByText('Node', { exact: true }).click();
  await workbench.run('Developer: Inspect Editor Tokens and Scopes');
  const inspector = workbench.page.locator('.token-inspect-widget');
  await inspector.filter({ hasText: 'support.class.distributed.elixir' }).filter({ hasText: 'entity.name.type.module.elixir' }).waitFor();
  assert.equal(await inspector.getByText('semantic token type').count(), 0);
  await workbench.picture('scopes');
  await workbench.page.keyboard.press('Escape');
});

step('after five crashes the server stays down, with one notification whose button opens the log', async () => {
  const rows = workbench.problems();
  for (let round = 1; round <= 5; round++) {
    await rows.first().waitFor();
    const [id, ...others] = serverProcesses(process.pid);
    assert.ok(id !== undefined && others.length === 0, 'There is not one server.');
    process.kill(id, 'SIGKILL');
    await rows.first().waitFor({ state: 'detached' });
  }
  const message = workbench.messages().filter({ hasText: 'stopped 5 times in 3 minutes' });
  await message.waitFor();
  assert.equal(await workbench.messages().count(), 1);
  await workbench.picture('given up');
  await message.getByRole('button', { name: 'Show Log' }).click();
  await workbench.page.locator('.output-view-pane, .output-view').getByText('The server stopped unexpectedly').first().waitFor();
  await workbench.picture('log');
});

step('Restart Server brings the server back after repeated crashes', async () => {
  await workbench.run('Netsplit: Troubleshoot');
  await workbench.pick('Restart Server');
  await workbench.run('Problems: Focus on Problems View');
  await workbench.problems().first().waitFor();
});

/** Waits until a file has this text. */
async function waitForFileText(file: string, text: string): Promise<void> {
  const changes = watch(path.dirname(file));
  try {
    const limit = AbortSignal.timeout(60_000);
    while (readFileSync(file, 'utf8') !== text) {
      await new Promise<void>((resolve, reject) => {
        changes.once('change', () => resolve());
        limit.onabort = () => reject(new Error(`Not saved:\n${readFileSync(file, 'utf8')}`));
      });
    }
  } finally {
    changes.close();
  }
}
