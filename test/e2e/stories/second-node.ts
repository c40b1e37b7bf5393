/** Tests the way from the squiggle of `state-on-one-node` to *Fixed*, on real nodes and without typing any code. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { labEnv, writeProject } from '../../support/lab';
import { commitAll, copyRoomsWithoutHex } from '../../support/rooms';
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
  await workbench.underlined('warning').click({ force: true });
  await workbench.quickFix('Run this on real nodes');
  await confirm();
  await shown().getByRole('heading', { level: 1, name: 'Rooms.Room "drill" runs on both a and b' }).waitFor(labTimeout);
  await workbench.picture('second-node-failure');
});

step('Apply the fix previews the edit of both files, with its cautions, and saves both', async () => {
  await shown().getByRole('button', { name: 'Apply the fix' }).click();
  await workbench.page.locator('.quick-input-list').getByText('Register it once in the cluster').click();
  await workbench.previewTab.waitFor();
  for (const text of ['application.ex', 'one of two copies is killed']) await workbench.preview.getByText(text).first().waitFor();
  await workbench.picture('second-node-preview');
  for (const [name, design] of Object.entries(wizardLinks)) {
    const tab = workbench.page.getByRole('tab', { name: design });
    await workbench.preview.getByRole('link', { name }).click();
    await tab.click({ button: 'middle' });
    await tab.waitFor({ state: 'hidden' });
  }
  await workbench.endPreview('Apply');
  await workbench.untilNotified('Nothing connects the nodes yet');
  assert.match(saved('lib/rooms/room.ex'), /\{:via, :global, /);
  assert.doesNotMatch(saved('lib/rooms/application.ex'), /Registry/);
});

step('Verify my fix says Fixed', async () => {
  await workbench.page.getByRole('tab', { name: /^Drill/ }).click();
  await shown().getByRole('button', { name: 'Verify my fix' }).click();
  await confirm();
  await shown()
    .getByText(/^Fixed: what failed at HEAD now passes/)
    .first()
    .waitFor(labTimeout);
  await workbench.picture('second-node-fixed');
});
