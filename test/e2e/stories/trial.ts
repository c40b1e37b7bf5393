/** Tests *Test it on real nodes*: from the wizard's generated cart to the measured sides in its partition picture. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { labEnv, writeProject } from '../../support/lab';
import { fetchStandIn } from '../../support/stand-ins';
import { chooseKind, createFiles, designPage, previewButton, waitForFileText } from '../design-window';
import { dialog, labTimeout } from '../testing-view';
import { folder, setFolderSettings, story, workbench } from '../window';

const { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } = labEnv;
const drillFile = 'test/netsplit/basket.drill.exs';

const step = story('trial', {
  settings: { 'workbench.colorTheme': 'Dark Modern' },
  viewport: { width: 1280, height: 800 },
  empty: true,
  prepare() {
    execFileSync('mix', ['new', '.', '--app', 'market', '--sup'], { cwd: folder, env: labEnv });
    writeProject({ '.vscode/settings.json': '{}' }, folder);
  },
});

const button = (name: string) => designPage().getByRole('button', { name });
const result = () => designPage().getByRole('region', { name: 'Test on real nodes' });

step('the test is offered once the files exist, asks for consent, and says that dependencies are missing', async () => {
  await workbench.open('market.ex');
  await setFolderSettings('with the settings for a trial', { 'netsplit.drill.env': { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } });
  await workbench.status.waitFor();
  await workbench.run('Netsplit: CAP Design Wizard');
  await chooseKind('Shopping cart');
  await designPage().locator('.verdict').waitFor();
  await designPage().getByRole('textbox', { name: 'What do you call it?' }).fill('basket');
  await designPage().getByRole('radio', { name: 'CRDT with delta_crdt' }).click();
  assert.equal(await button('Test it on real nodes').count(), 0);
  await createFiles('Must it survive a deploy?', 'Can the nodes connect');
  const firstLine = await workbench.preview.locator('.hunk > *').first().boundingBox();
  const frame = await workbench.page.locator('iframe.webview').last().boundingBox();
  await workbench.picture('trial-preview');
  assert.ok(firstLine && frame && firstLine.y + firstLine.height < frame.y + frame.height, 'The code starts on the first screen.');
  await workbench.preview.getByText('Everything, if all nodes stop').waitFor();
  await workbench.preview.getByText('Replace one node at a time').waitFor();
  for (const name of ['After you apply', 'More for the deploy']) await workbench.preview.getByRole('heading', { name }).click();
  await workbench.preview.locator('ol li', { hasText: 'Start a Local Cluster' }).waitFor();
  await workbench.preview.locator('summary', { hasText: 'Give every node the same' }).click();
  await previewButton('Apply').click();
  await workbench.messages().filter({ hasText: 'Show Next Steps' }).getByRole('button', { name: 'Start a Local Cluster' }).waitFor();
  await workbench.messages().getByRole('button', { name: 'Test It on Real Nodes' }).click();
  await dialog().getByText('MIX_ENV=dev').waitFor();
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await result().getByText('The test could not run').waitFor(labTimeout);
  assert.match((await result().textContent()) ?? '', /mix deps\.get/);
  await workbench.picture('trial-unfetched');
});

step('a test can be cancelled, and the next one draws the measured sides', async () => {
  await waitForFileText('mix.exs', '{:delta_crdt, ');
  for (const name of ['delta_crdt', 'libcluster'] as const) fetchStandIn(folder, name);
  // The file's other drills take minutes, and the library suite runs them.
  const drills = await waitForFileText(drillFile, 'consistency(');
  const measuring = drills.replace(/^drill [\s\S]*?^end\n/gm, (drill) => (drill.includes('consistency(') ? drill : ''));
  writeFileSync(path.join(folder, drillFile), measuring);

  await button('Test it on real nodes').click();
  await button('Cancel the test').click();
  await result().getByText('The test was cancelled.').waitFor(labTimeout);
  await button('Test it on real nodes').click();
  await button('Cancel the test').waitFor();
  await button('Test it on real nodes').waitFor(labTimeout);
  await workbench.picture('trial-measured');
  assert.match((await result().textContent()) ?? '', /both sides did what the design states[\s\S]*Passed:[\s\S]*behaved as AP/);
  await designPage()
    .getByRole('img', { name: /^measured, cut 2 \| 1\..* Minority \(\w\): Reads were stale\. Writes succeeded\.$/ })
    .waitFor();
  await result().getByRole('button', { name: 'eventually consistent' }).click();
  await workbench.page.getByRole('tab', { name: /^Drill/ }).waitFor();
});

step('after a blocked connection, the wizard offers to allow the host, and shows the next run', async () => {
  const store = createServer((client) => client.destroy()).listen(0, '127.0.0.1');
  await once(store.unref(), 'listening');
  const { port } = store.address() as AddressInfo;
  const sync = `def sync, do: elem(:gen_tcp.connect({127, 0, 0, 1}, ${port}, []), 0)`;
  writeProject(
    { 'lib/sync.ex': `defmodule Sync do\n  ${sync}\nend\n`, [drillFile]: 'drill "synced" do\n  observe Sync.sync()\nend\n' },
    folder,
  );
  await setFolderSettings('with one scenario', {
    'netsplit.drill.arguments': ['--nodes', '2', '--scenario', 'boot'],
    'netsplit.drill.env': { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS },
  });
  await workbench.page.getByRole('tab', { name: /^Drill/ }).click({ button: 'middle' });
  await workbench.page.getByRole('tab', { name: /^Design/ }).click();
  await button('Test it on real nodes').click();
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await button('Allow and Run Again').waitFor(labTimeout);
  await workbench.run('Notifications: Clear All Notifications');
  await workbench.picture('trial-blocked');
  await button('Allow and Run Again').click();
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await result().getByText('Drills: 1 passed').waitFor(labTimeout);
  await button('Allow and Run Again').waitFor({ state: 'hidden' });
  await waitForFileText('.vscode/settings.json', `127.0.0.1:${port}`);
  store.close();
});
