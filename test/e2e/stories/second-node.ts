/** Tests the way from the squiggle of `state-on-one-node` to *Fixed*, on real nodes and without typing any code: directly, and through a conflict. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { git } from '../../cli/netsplit';
import { labEnv, writeProject } from '../../support/lab';
import { commitAll, copyRoomsWithoutHex, replaceIn } from '../../support/rooms';
import { designPage as shown } from '../design-window';
import { dialog, labTimeout } from '../testing-view';
import { folder, setFolderSettings, story, workbench } from '../window';

const { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } = labEnv;

const step = story('second node', {
  settings: {},
  viewport: { width: 1600, height: 950 },
  empty: true,
  prepare() {
    writeProject({ '.vscode/settings.json': '{}' }, folder);
    copyRoomsWithoutHex(folder);
    commitAll(folder);
  },
});

const wizardLinks = { 'Design this…': 'Design: One process per room', 'Connect the nodes…': 'Design: How the nodes find' };
const saved = (file: string) => readFileSync(path.join(folder, file), 'utf8');
const confirm = () => dialog().getByRole('button', { name: 'Run', exact: true }).click();

step('Run this on real nodes saves a drill, which fails in plain words', async () => {
  // The default scenarios would add minutes to the verification.
  await setFolderSettings('Only the steps', {
    'netsplit.drill.arguments': ['--scenario', 'steps'],
    'netsplit.drill.env': { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS },
  });
  await workbench.open('room.ex');
  await workbench.caretAt(workbench.underlined('warning'));
  await workbench.quickFix('Run this on real nodes');
  await confirm();
  await shown().getByRole('heading', { level: 1, name: 'Rooms.Room "drill" runs on both a and b' }).waitFor(labTimeout);
  await workbench.picture('second-node-failure');
});

step('Apply the fix previews the edit of both files, with its cautions, and saves both', async () => {
  await shown().getByRole('button', { name: 'Apply the fix' }).click();
  await workbench.page.locator('.quick-input-list').getByText('Register it once in the cluster').click();
  await workbench.previewTab.waitFor();
  for (const text of ['cluster_registry.ex', 'the younger copy is then stopped']) await workbench.preview.getByText(text).first().waitFor();
  await workbench.picture('second-node-preview');
  for (const [name, design] of Object.entries(wizardLinks)) {
    const tab = workbench.page.getByRole('tab', { name: design });
    await workbench.preview.getByRole('link', { name }).click();
    await tab.click({ button: 'middle' });
    await tab.waitFor({ state: 'hidden' });
  }
  await workbench.endPreview('Apply');
  await workbench.untilNotified('Nothing connects the nodes yet');
  assert.match(saved('lib/rooms/room.ex'), /\{:via, Rooms\.ClusterRegistry, /);
  assert.match(saved('lib/rooms/cluster_registry.ex'), /^defmodule Rooms\.ClusterRegistry do/);
});

async function verifyUntilFixed({ asks }: { readonly asks: boolean }): Promise<void> {
  await workbench.page.getByRole('tab', { name: /^Drill/ }).click();
  await shown().getByRole('button', { name: 'Verify my fix' }).click();
  if (asks) await confirm();
  const verdict = shown().getByText(/^Fixed: what failed at HEAD now passes \(ran 3 drills/);
  await verdict.first().waitFor({ state: 'hidden' });
  await verdict.first().waitFor(labTimeout);
}

step('Verify my fix runs all drills of the file, and says Fixed', async () => {
  await verifyUntilFixed({ asks: true });
  await workbench.picture('second-node-fixed');
});

step('after an undo of the fix, Fixed is marked as out of date', async () => {
  const latest = shown().getByRole('complementary', { name: 'Latest run' });
  assert.equal(await latest.getByText('This page shows an earlier run').count(), 0);
  await workbench.page.getByRole('tab', { name: /^room\.ex/ }).click();
  await workbench.page.keyboard.press('Control+z');
  // The undo changes two files, and the page names the one that it hears of first.
  await latest.getByText(/cluster_registry\.ex was deleted since|room\.ex has changed since/).waitFor();
  await latest.getByRole('button', { name: 'Verify again' }).waitFor();
  assert.equal(await latest.locator('.good').count(), 0);
  await workbench.page.locator('.tab.dirty').waitFor({ state: 'hidden' });
  await workbench.picture('second-node-undone');
});

step('with a listing, the preview shows a conflict, which has a quick fix after Apply Anyway', async () => {
  git(folder, 'checkout', '-q', 'lib');
  git(folder, 'clean', '-qf', 'lib');
  replaceIn(folder, 'lib/rooms/room.ex', ['  @spec open(', '  def count, do: Registry.count(Rooms.Registry)\n\n$&']);
  replaceIn(folder, 'lib/rooms/room_live.ex', ['name: name,', 'name: name, rooms: Room.count(),']);
  await workbench.run('Notifications: Clear All Notifications');
  await workbench.page.getByRole('tab', { name: /^room\.ex/ }).click();
  // The editor can miss the second of two quick changes on disk.
  await workbench.run('File: Revert File');
  await workbench.line('def count').waitFor();
  await workbench.caretAt(workbench.line('GenServer.start_link').getByText('via'));
  await workbench.quickFix('Register it once in the cluster');
  await workbench.preview.getByRole('region', { name: 'Conflicts' }).getByRole('link', { name: 'lib/rooms/room.ex:13' }).waitFor();
  await workbench.picture('second-node-conflict');
  await workbench.preview.getByRole('button', { name: 'Apply Anyway' }).click();
  await workbench.previewTab.waitFor({ state: 'hidden' });

  await workbench.messages().getByRole('button', { name: 'Go to Conflict' }).click();
  await workbench.page.locator('.quick-input-list').getByText('lib/rooms/room.ex:13').click();
  await workbench.caretAt(workbench.line('def count').getByText('Registry').first());
  await workbench.quickFix('Cover all nodes');
  await workbench.line('ClusterRegistry.count').waitFor();
});

step('Verify my fix says Fixed after the conflict too', async () => {
  await verifyUntilFixed({ asks: false });
  assert.match(saved('lib/rooms/room.ex'), /ClusterRegistry\.count\(/);
});
