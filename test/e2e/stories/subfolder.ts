/** Tests a repository whose Mix project is in a subfolder, while no Elixir file is in front. */
import assert from 'node:assert/strict';
import { cpSync, existsSync } from 'node:fs';
import path from 'node:path';
import { mix, write } from '../../cli/netsplit';
import { waitForFileText } from '../design-window';
import { reloadWithTab } from '../reload';
import { problem } from '../testing-view';
import { folder, story, workbench } from '../window';

const log = path.join(folder, '../outside.log');

const step = story('subfolder', {
  settings: {},
  viewport: { width: 1400, height: 1000 },
  empty: true,
  prepare() {
    cpSync('examples/inventory', path.join(folder, 'backend'), { recursive: true });
    write(folder, { 'NOTES.md': '# Notes\n', '../outside.log': 'Running\n', 'backend/lib/unfinished.ex': 'defmodule Unfinished do\n' });
  },
});

const activeTab = (hasText: string) => workbench.page.locator('.tab.active', { hasText });
const choices = () => workbench.page.locator('.quick-input-list .monaco-list-row');
const review = () => workbench.page.frameLocator('iframe.webview:visible').frameLocator('iframe#active-frame');

async function openPath(file: string): Promise<void> {
  await workbench.page.keyboard.press('F1');
  await workbench.page.locator('.quick-input-widget:visible input').first().fill(file);
  await choices()
    .filter({ hasText: path.basename(file) })
    .first()
    .click();
  await activeTab(path.basename(file)).waitFor();
}

step('after a reload, a restored tab in the background lists its project', async () => {
  await workbench.open('quorum.ex');
  await workbench.run('View: Keep Editor');
  await workbench.open('NOTES.md');
  await reloadWithTab(workbench.page, 'NOTES.md');
  await activeTab('NOTES.md').waitFor();
  await workbench.run('Problems: Focus on Problems View');
  await problem('config.exs').first().waitFor();
});

step('Review the Cluster finds the project while a log from elsewhere is in front', async () => {
  await openPath(log);
  await workbench.run('Netsplit: Review the Cluster');
  await review()
    .getByRole('heading', { level: 1, name: /^Split brain/ })
    .waitFor();
  await workbench.run('View: Close Editor');
});

step('Write a Baseline uses the project’s own configuration, and hides its findings', async () => {
  await workbench.open('NOTES.md');
  await workbench.run('Netsplit: Write a Baseline');
  await waitForFileText('backend/.netsplit.json', '"baseline": "netsplit-baseline.json"');
  await workbench.page.getByText('No problems have been detected').waitFor();
  assert.equal(existsSync(path.join(folder, '.netsplit.json')), false);
});

step('the status lists a closed file that was not fully checked', async () => {
  await workbench.open('quorum.ex');
  const row = workbench.statusRows().filter({ hasText: /project not fully checked.*missing in 1 of/s });
  await workbench.point(workbench.status, row);
  await row.getByText('List Files').click();
  await workbench.pick('backend/lib/unfinished.ex');
  await activeTab('unfinished.ex').waitFor();
});

step('with two projects, a command takes that of the active file, or else asks', async () => {
  write(folder, { 'worker/mix.exs': mix });
  await workbench.run('Netsplit: Review the Cluster');
  await review()
    .getByRole('heading', { level: 1, name: /^Split brain/ })
    .waitFor();
  await workbench.open('NOTES.md');
  await workbench.run('Netsplit: Write a Baseline');
  await choices().filter({ hasText: 'worker' }).waitFor();
  assert.deepEqual(await choices().allInnerTexts(), ['inventory/backend', 'inventory/worker']);
  await workbench.pick('worker');
  await waitForFileText('worker/.netsplit.json', '"baseline"');
});
