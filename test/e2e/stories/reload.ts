/** Tests that the review, a diagnosis and a design still work after the window is reloaded. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { chooseKind, waitForFileText } from '../design-window';
import { reloadWithTab } from '../reload';
import { folder, story, workbench } from '../window';

const step = story('reload', {
  settings: {},
  viewport: { width: 1440, height: 900 },
  prepare: () => writeFileSync(path.join(folder, 'app.log'), 'Running\n** System NOT running to use fully qualified hostnames **\n'),
});

const shown = () => workbench.page.frameLocator('iframe.webview:visible').frameLocator('iframe#active-frame');
const tab = (hasText: string) => workbench.page.locator('.tab', { hasText });
const activeTab = (hasText: string) => workbench.page.locator('.tab.active', { hasText });
const headline = () => shown().getByRole('heading', { level: 1 });
const name = () => shown().getByRole('textbox', { name: 'What do you call it?' });

let recommendation = '';

step('three pages are open when the window reloads', async () => {
  await workbench.open('quorum.ex');
  await workbench.underlined('error').waitFor();
  await workbench.open('app.log');
  await workbench.page.keyboard.press('Control+a');
  await workbench.run('Netsplit: Doctor');
  await workbench.pick('The selection');
  await shown().locator('.cause[open]').waitFor();
  await workbench.run('View: Join All Editor Groups');
  await workbench.run('Netsplit: Review the Cluster');
  await activeTab('Cluster Review').waitFor();
  await workbench.run('Netsplit: CAP Design Wizard');
  await chooseKind('Stock, seats, quotas');
  await activeTab('Design: Stock').waitFor();
  await workbench.run('View: Join All Editor Groups');
  await workbench.page.locator('.editor-group-container').nth(1).waitFor({ state: 'detached' });
  await shown().locator('.verdict').waitFor();
  await name().fill('seat reservations');
  await activeTab('Design: Seat reservations').waitFor();
  recommendation = await headline().innerText();
  await reloadWithTab(workbench.page, 'Design: Seat reservations');
});

step('the design keeps its answers, and is saved as a numbered decision record', async () => {
  await tab('Design: Seat reservations').click();
  await headline().filter({ hasText: recommendation }).waitFor();
  assert.equal(await name().inputValue(), 'seat reservations');
  await shown().getByRole('button', { name: 'Save the decision' }).click();
  await workbench.pick('docs/decisions/0001-seat-reservations.md');
  assert.match(await waitForFileText('docs/decisions/0001-seat-reservations.md', '## Decision Outcome'), /Raft/);
  await activeTab('0001-seat-reservations.md').waitFor();
});

step('the review keeps its links', async () => {
  await tab('Cluster Review').click();
  await shown()
    .getByRole('heading', { level: 1, name: /^Split brain/ })
    .waitFor();
  await shown().getByRole('link', { name: 'lib/inventory/leader.ex:42' }).first().click();
  await activeTab('leader.ex').waitFor();
});

step('the diagnosis keeps its links', async () => {
  await tab('Cluster Diagnosis').click();
  await shown().locator('.cause[open]').getByRole('button', { name: 'Line 2 of the log' }).click();
  await workbench.page.locator('[id="status.editor.selection"]', { hasText: 'Ln 2,' }).waitFor();
});
