/** Tests the Find Node-Local State on Two Nodes command in the VS Code UI: its diagnostic, result page and fix. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { labEnv, writeProject } from '../../support/lab';
import { twoNodesProject } from '../../support/two-nodes-project';
import { designPage as shown } from '../design-window';
import { dialog, expand, labTimeout, row } from '../testing-view';
import { folder, setFolderSettings, story, workbench } from '../window';

const { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } = labEnv;

const settings = {
  'netsplit.race.env': { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS },
  // This setting must not be passed on: the CLI rejects it for a two-node test run.
  'netsplit.drill.serial': true,
};

const step = story('two nodes', {
  settings: { 'workbench.colorTheme': 'Light Modern' },
  viewport: { width: 1500, height: 900 },
  empty: true,
  prepare: () => void writeProject({ ...twoNodesProject, 'test/codes_test.exs': '', '.vscode/settings.json': '{}' }, folder),
});

step('a failing run adds a diagnostic and opens a page with the steps of each node', async () => {
  await workbench.open('plans.ex');
  await setFolderSettings('with the settings for two nodes', settings);
  await workbench.page.getByRole('tab', { name: /^Testing/ }).click();
  await expand('inventory');
  await workbench.runInLab('Find Node-Local State on Two Nodes');
  await dialog().getByText('MIX_ENV=test').waitFor();
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  const ended = row(/Run the tests on two nodes.*(?:Failed|Errored|Passed|Skipped)/);
  assert.match(String(await ended.getAttribute('aria-label', labTimeout)), /Failed/);
  await shown().getByRole('columnheader', { name: 'Node b' }).waitFor();
  await shown().getByRole('button', { name: 'Find a fix' }).waitFor();
  await workbench.underlined('error').waitFor();
  await workbench.picture('two-nodes');
});

step('Find a fix proves an edit on two nodes, and applies it', async () => {
  await shown().getByRole('button', { name: 'Find a fix' }).click();
  await shown().getByRole('heading', { name: 'Proposed fix' }).waitFor(labTimeout);
  await workbench.preview.locator('ins').first().waitFor();
  await workbench.picture('two-nodes-fix');
  await workbench.endPreview('Apply');
  await shown().getByRole('heading', { name: 'Applied fix' }).waitFor();
  assert.match(readFileSync(path.join(folder, 'lib/plans.ex'), 'utf8'), /:erpc\.multicast/);
});
