/** Tests that edits leave the user's typing, other previews and other projects alone. Two projects share one configuration. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { mix, write } from '../../cli/netsplit';
import { copyRoomsWithoutHex } from '../../support/rooms';
import { untilRemoved, waitForFileText } from '../design-window';
import { quorum, votes } from '../suite/texts';
import { folder, story, workbench } from '../window';

const step = story('only what was chosen', {
  settings: {},
  viewport: { width: 1280, height: 800 },
  empty: true,
  newWindow: true,
  prepare() {
    copyRoomsWithoutHex(path.join(folder, 'chat'));
    renameSync(path.join(folder, 'chat/.netsplit.json'), path.join(folder, '.netsplit.json'));
    write(folder, { 'poll/mix.exs': mix, 'poll/lib/votes.ex': votes });
  },
});

const created = path.join(folder, 'chat/lib/rooms/cluster_registry.ex');
const saved = (file: string) => readFileSync(path.join(folder, file), 'utf8');
const shown = () => workbench.page.locator('iframe.webview:visible').contentFrame().frameLocator('iframe#active-frame');
const tab = (name: string | RegExp) => workbench.page.getByRole('tab', { name });

async function typeAtEnd(file: string, text: string): Promise<void> {
  await workbench.open(file);
  await workbench.page.keyboard.press('Control+End');
  await workbench.page.keyboard.type(text);
  await workbench.line(text).waitFor();
}

step('the wizard’s preview leaves that of a fix open, and closes when an answer changes', async () => {
  await typeAtEnd('room.ex', '# mine');
  await workbench.page.keyboard.press('Control+Home');
  await workbench.caretAt(workbench.underlined('warning'));
  await workbench.quickFix('Register it once in the cluster');
  await shown().getByText('chat/lib/rooms/room.ex stays unsaved').waitFor();
  await workbench.picture('preview with typing');
  await shown().getByRole('link', { name: 'Connect the nodes…' }).click();
  await shown().getByRole('button', { name: 'Create the files' }).click();
  await shown().getByRole('button', { name: 'I do not know' }).click();
  await tab(/^Proposed Changes: Create the files/).waitFor();
  await workbench.picture('two previews');
  await tab(/^Design/).click();
  await shown().getByRole('textbox', { name: 'What do you call it?' }).fill('mesh');
  await workbench.untilNotified('because the answers changed');
  assert.equal(await workbench.previewTab.count(), 1);
  await tab(/^Design/).click({ button: 'middle' });
});

step('neither a fix nor its undo saves the typing', async () => {
  const before = saved('chat/lib/rooms/room.ex');
  await workbench.run('Netsplit: Apply Proposed Changes');
  await workbench.untilNotified('room.ex stays unsaved, because it had unsaved changes of your own');
  await workbench.picture('fix with typing');
  assert.deepEqual([saved('chat/lib/rooms/room.ex'), existsSync(created)], [before, true]);
  await workbench.open('room.ex');
  await workbench.page.keyboard.press('Control+z');
  await untilRemoved(created);
  await workbench.page.keyboard.press('Control+End');
  await workbench.line('# mine').waitFor();
  await workbench.run('Notifications: Show Notifications');
  await workbench.page.locator('.notifications-center').getByRole('button', { name: 'Save It' }).click();
  await workbench.untilNotified('Nothing was saved, because the edit is no longer in');
  assert.equal(saved('chat/lib/rooms/room.ex'), before);
  await workbench.run('File: Revert File');
});

step('a baseline records one project, and keeps the entries of the other', async () => {
  const projects = () => [...new Set(saved('netsplit-baseline.json').match(/(?<="path": ")\w+/g))].sort();
  await workbench.run('Netsplit: Write a Baseline');
  await waitForFileText('.netsplit.json', '"baseline"');
  assert.deepEqual(projects(), ['chat']);
  await workbench.open('votes.ex');
  await workbench.underlined('error').waitFor();
  await workbench.run('Netsplit: Write a Baseline');
  await workbench.page.getByRole('dialog').filter({ hasText: 'findings of poll' }).getByRole('button', { name: 'Replace' }).click();
  await workbench.underlined('error').waitFor({ state: 'hidden' });
  assert.deepEqual(projects(), ['chat', 'poll']);
  await workbench.untilNotified('Only those of poll');
  assert.equal(await workbench.page.getByText('could not change').count(), 0);
});

step('one project’s decision replaces that of another only after asking', async () => {
  for (const file of ['votes.ex', 'room.ex']) {
    await workbench.run('View: Close All Editors');
    await workbench.open(file);
    await workbench.run('Netsplit: CAP Design Wizard');
    const rows = workbench.page.locator('.quick-input-list .monaco-list-row');
    const unfiltered = rows.filter({ hasText: 'Stock, seats, quotas' });
    await unfiltered.waitFor();
    await workbench.page.getByPlaceholder('For example: inventory').fill('Idempotency');
    // Until the extension has filtered the list, the last match in view is the saved decision.
    await unfiltered.waitFor({ state: 'hidden' });
    await rows
      .filter({ hasText: /dempoten/ })
      .last()
      .click();
    await shown().getByRole('button', { name: 'Save the decision' }).click();
    await workbench.pick('project-learnings.md');
    await waitForFileText('project-learnings.md', '"app":"app"');
  }
  await workbench.page.getByRole('dialog').filter({ hasText: 'app → rooms' }).getByRole('button', { name: 'Cancel' }).click();
});

step('a snippet is previewed again after its files were deleted outside the editor', async () => {
  const files = ['poll/config/runtime.exs', 'poll/lib/app/raft.ex'];
  for (const button of ['Apply', 'Discard'] as const) {
    await workbench.run('View: Close All Editors');
    await workbench.open('votes.ex');
    await workbench.run('Netsplit: Insert a Snippet');
    await workbench.page.getByPlaceholder('Choose a snippet').waitFor();
    await workbench.pick('ra-cluster');
    await shown().getByText('new file').nth(1).waitFor();
    await workbench.run(`Netsplit: ${button} Proposed Changes`);
    if (button === 'Discard') return;
    await workbench.untilNotified('Saved ');
    for (const file of files) rmSync(path.join(folder, file));
    await tab(/^raft\.ex/)
      .locator('.strikethrough')
      .waitFor();
  }
});

step('disabling a rule names the shared folder, and does not save the typing in the configuration', async () => {
  const before = saved('.netsplit.json');
  write(folder, { 'netsplit-baseline.json': '{ "version": 1, "findings": [] }' });
  await workbench.run('Notifications: Clear All Notifications');
  await typeAtEnd('.netsplit.json', '// mine');
  await workbench.open('votes.ex');
  await workbench.caretAt(workbench.underlined('error'));
  await workbench.quickFix('for the whole folder inventory');
  const message = workbench.messages().filter({ hasText: 'The change takes effect when you save it' });
  await message.waitFor();
  assert.equal(saved('.netsplit.json'), before);
  await message.getByRole('button', { name: 'Save It' }).click();
  assert.match(await waitForFileText('.netsplit.json', quorum), /\/\/ mine/);
});

async function previewFix(): Promise<void> {
  await workbench.open('room.ex');
  await workbench.page.keyboard.press('Control+Home');
  await workbench.caretAt(workbench.underlined('warning'));
  await workbench.quickFix('Register it once in the cluster');
  await shown().getByText('Apply also saves').waitFor();
}

step('the preview of a fix stays open when the nodes are connected, and no longer says that nothing connects them', async () => {
  await workbench.run('View: Close All Editors');
  await workbench.run('Notifications: Clear All Notifications');
  await previewFix();
  await shown().getByRole('link', { name: 'Connect the nodes…' }).click();
  await shown().getByRole('button', { name: 'Create the files' }).click();
  await shown().getByRole('button', { name: 'I do not know' }).click();
  await tab(/^Proposed Changes: Create the files/).waitFor();
  await workbench.run('Netsplit: Apply Proposed Changes');
  await workbench.untilNotified('Saved ');
  await tab(/^room\.ex/).click({ button: 'middle' });
  await workbench.previewTab.click();
  await shown().getByText('Apply also saves').waitFor();
  await shown().getByRole('link', { name: 'Connect the nodes…' }).waitFor({ state: 'hidden' });
  await workbench.run('Netsplit: Apply Proposed Changes');
  await waitForFileText('chat/lib/rooms/room.ex', 'ClusterRegistry');
  await workbench.previewTab.waitFor({ state: 'hidden' });
  await workbench.run('Notifications: Show Notifications');
  assert.equal(await workbench.page.getByText('Nothing connects the nodes yet').count(), 0);
  await workbench.open('room.ex');
  await workbench.page.keyboard.press('Control+z');
  await waitForFileText('chat/lib/rooms/room.ex', '{:via, Registry,');
  await untilRemoved(created);
});

step('it closes when another file gains a call that the fix must change', async () => {
  await previewFix();
  write(folder, { 'chat/lib/who.ex': 'defmodule Who do\n  def find(name), do: Registry.lookup(Rooms.Registry, name)\nend\n' });
  await workbench.previewTab.waitFor({ state: 'hidden' });
  await workbench.untilNotified('because the rest of the project changed');
});

step('an undo that reaches only some files is not saved', async () => {
  await previewFix();
  await workbench.run('Netsplit: Apply Proposed Changes');
  const fixed = await waitForFileText('chat/lib/rooms/room.ex', 'ClusterRegistry');
  await waitForFileText('chat/lib/who.ex', 'ClusterRegistry');
  await workbench.previewTab.waitFor({ state: 'hidden' });
  await typeAtEnd('who.ex', '# mine');
  await workbench.open('room.ex');
  await workbench.page.keyboard.press('Control+z');
  await workbench.untilNotified('The edit was not undone in chat/lib/who.ex');
  await workbench.picture('partial undo');
  assert.equal(saved('chat/lib/rooms/room.ex'), fixed);
});

step('a change for a project asks before it reaches the projects inside it', async () => {
  const before = saved('netsplit-baseline.json');
  write(folder, { 'mix.exs': mix });
  await workbench.open('.netsplit.json');
  await workbench.run('Netsplit: Write a Baseline');
  const question = workbench.page.getByRole('dialog').filter({ hasText: 'Change inventory/chat and inventory/poll too?' });
  await question.getByRole('button', { name: 'Cancel' }).click();
  assert.equal(saved('netsplit-baseline.json'), before);
});
