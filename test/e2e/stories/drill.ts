/** Tests drills in the VS Code UI on real nodes: from a finding to a run, its diagnostic and its result page. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { testIgnoreFiltersOption } from '../../../core/text/ignore-filter';
import { labEnv, temporaryDirectory, writeProject } from '../../support/lab';
import { designPage as shown } from '../design-window';
import { reloadWithTab } from '../reload';
import { closeDrillPage, dialog, expand, labTimeout, problem, row, runItem } from '../testing-view';
import { folder, setFolderSettings, story, workbench } from '../window';

/** Mix writes this file whenever it loads the project. */
const loadMarkerFile = path.join(temporaryDirectory(), 'loaded');
const history = path.join(temporaryDirectory(), 'history.json');
const drillFile = 'test/netsplit/election_leader.drill.exs';
const existingDrill = 'drill "my own" do\n  scenarios [:boot]\nend\n';
const name = 'Election.Leader has one leader in a 3 | 2 split';

const { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } = labEnv;

const step = story('drill', {
  settings: {
    'workbench.colorTheme': 'Dark Modern',
    // The example's configuration lists five nodes.
    'netsplit.drill.arguments': ['--nodes', '5', '--scenario', 'cut', '--history', history],
    'netsplit.drill.env': { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS },
  },
  viewport: { width: 1600, height: 950 },
  empty: true,
  prepare() {
    for (const part of ['lib', 'config']) cpSync(`examples/election/${part}`, path.join(folder, part), { recursive: true });
    const mixExs = readFileSync('examples/election/mix.exs', 'utf8').replace(testIgnoreFiltersOption, '');
    writeProject(
      { 'mix.exs': `File.write!("${loadMarkerFile}", "")\n${mixExs}`, [drillFile]: existingDrill, '.vscode/settings.json': '{}' },
      folder,
    );
  },
});

const heading = () => shown().getByRole('heading', { level: 1, name: /^Two leaders: \w and \w$/ });

step('Run this on real nodes writes and runs nothing before the confirmation', async () => {
  await workbench.page.getByRole('tab', { name: /^Testing/ }).click();
  await expand('inventory');
  await expand('election_leader.drill.exs');
  await row('my own').waitFor();
  await workbench.open('leader.ex');
  await workbench.page.keyboard.press('Control+End');
  await workbench.underlined('warning').waitFor();
  await workbench.line('if leader_dead?(state)').getByText('leader_dead?').click();
  await workbench.quickFix('Run this on real nodes');
  for (const text of [folder, 'MIX_ENV=dev', 'Services on this machine are blocked']) await dialog().getByText(text).waitFor();
  assert.equal(existsSync(path.join(folder, drillFile.replace('.drill', '_2.drill'))), false);
  await workbench.picture('drill-confirmation');
  assert.equal(readFileSync(path.join(folder, drillFile), 'utf8'), existingDrill);
  assert.equal(existsSync(loadMarkerFile), false);
});

step('a drill that finds two leaders fails its test, adds a diagnostic, and shows a page that the light bulb reopens', async () => {
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await workbench.line('at_most_one "leader", Election.leader?()').waitFor();
  await shown()
    .getByRole('log')
    .getByText(/failed.*Two leaders/)
    .first()
    .waitFor(labTimeout);
  await workbench.picture('drill-early-result');
  await heading().waitFor(labTimeout);
  await shown().getByText(name).first().waitFor();
  await expand('election_leader_2.drill.exs');
  await row(/has one leader.*Failed/).waitFor();
  await workbench.picture('drill-failure');
  await closeDrillPage();
  await workbench.run('View: Focus Problems');
  await problem('cut off').first().waitFor();
  await problem('netsplit drill').click();
  await workbench.caretAt(workbench.underlined('error'));
  await workbench.picture('drill-squiggle');
  await workbench.quickFix('Show the result of this drill');
  await heading().waitFor();
});

step('Apply the fix applies the chosen edit, even to a closed file', async () => {
  await workbench.page.getByRole('tab', { name: /^leader\.ex/ }).click({ button: 'middle' });
  await shown().getByRole('button', { name: 'Apply the fix' }).first().click();
  await workbench.page.locator('.quick-input-list').getByText('and step down').first().waitFor();
  await workbench.picture('drill-fix');
  await workbench.pick('and step down');
  await workbench.endPreview('Apply');
  await workbench.page.locator('.tab.dirty', { hasText: 'leader.ex' }).waitFor();
  await workbench.picture('drill-fixed');
});

step('saving the drill file showed a notification with the test filter that mix.exs lacks', async () => {
  await workbench.untilNotified(testIgnoreFiltersOption);
  await workbench.run('Notifications: Clear All Notifications');
});

step('a saved drill history opens the result page', async () => {
  await closeDrillPage();
  await workbench.runInLab('Open a Drill History');
  const input = workbench.page.locator('.quick-input-widget:visible input').first();
  await workbench.page.locator('.quick-input-list').getByText('mix.exs').waitFor();
  await input.fill(history);
  await workbench.page.locator('.quick-input-list').getByText('history.json').waitFor();
  await input.press('Enter');
  await heading().waitFor();
});

step('a drill with steps runs from the Testing view, and fails at the line of its assertion', async () => {
  const file = 'test/netsplit/failover.drill.exs';
  const text = readFileSync(`examples/election/${file}`, 'utf8');
  const line = text.split('\n').findIndex((each) => each.includes('assert ')) + 1;
  await workbench.page.getByRole('tab', { name: /^leader\.ex/ }).click();
  await workbench.run('File: Revert File');
  await setFolderSettings('No arguments', { 'netsplit.drill.arguments': [] });
  writeProject({ [file]: text }, folder);
  await workbench.run('Test: Refresh Tests');
  await expand('failover.drill.exs');
  await runItem('only a majority has a leader');
  // Changed settings need a new confirmation.
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await row(/only a majority has a leader.*Failed/).waitFor(labTimeout);
  await shown()
    .getByRole('button', { name: `${file}:${line}` })
    .first()
    .click();
  await workbench.run('View: Focus Problems');
  // The list renders only the rows in view, so collapse the earlier failure.
  await problem('election.ex').first().locator('.monaco-tl-twistie').click();
  await problem('drill-assertion-fails')
    .filter({ hasText: `Ln ${line},` })
    .waitFor();
  await workbench.picture('drill-steps');
});

step('after a reload, the page says that it shows an earlier run, and offers to run it again', async () => {
  const notice = shown().getByText('This page shows an earlier run. It ran before the window was reloaded');
  assert.equal(await notice.count(), 0);
  await reloadWithTab(workbench.page, 'only a majority has a leader');
  await notice.waitFor();
  await shown().getByRole('button', { name: 'Run again' }).waitFor();
  await workbench.picture('drill-reloaded');
});
