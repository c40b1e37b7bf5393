/** Tests the design wizard and investigations in the VS Code UI, from the command palette to saved files. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { readSituation } from '../../../design/decide/situation';
import { storedAnswers } from '../../support/stored-answers';
import { chooseKind, createFiles, designPage, previewButton, waitForFileText } from '../design-window';
import { folder, story, workbench } from '../window';

const step = story('design', {
  settings: { 'workbench.colorTheme': 'Dark Modern' },
  viewport: { width: 1280, height: 800 },
  // The stories after this one expect a workspace in which no race has run.
  newWindow: true,
  prepare() {
    const mixFile = path.join(folder, 'mix.exs');
    writeFileSync(mixFile, readFileSync(mixFile, 'utf8').replace(/,\n\s*\{:telemetry, .*\}/, ''));
  },
});

const tab = (hasText: string) => workbench.page.locator('.tab', { hasText });

async function answerDisks(name: string): Promise<void> {
  await designPage().getByRole('button', { name: 'Do nodes keep their names' }).click();
  await designPage().getByRole('group', { name: 'Do nodes keep their names' }).getByRole('button', { name, exact: true }).click();
}

step('search words find the wizard in the palette and a use case in its picker, which opens the design page', async () => {
  // Wait for a diagnostic: the palette lists the commands only once the extension has loaded.
  await workbench.open('quorum.ex');
  await workbench.underlined('error').waitFor();
  const { page } = workbench;
  const input = page.locator('.quick-input-widget:visible input').first();
  const rows = page.locator('.quick-input-list .monaco-list-row');
  await page.keyboard.press('F1');
  for (const word of ['CAP', 'wizard', 'design']) {
    await input.fill(`>${word}`);
    await rows.filter({ hasText: 'Netsplit: CAP Design Wizard' }).locator('.highlight', { hasText: word }).first().waitFor();
  }
  await rows.filter({ hasText: 'Netsplit: CAP Design Wizard' }).click();
  await rows.filter({ hasText: 'Stock, seats, quotas' }).waitFor();
  await page.locator('.quick-input-title', { hasText: 'CAP Design Wizard' }).waitFor();
  await workbench.picture('design-picker');
  await chooseKind('Stock, seats, quotas', 'inventory');
  await designPage().getByRole('heading', { level: 1, name: 'Raft' }).waitFor();
  await tab('Design: Stock, seats, quotas').waitFor();
  await workbench.picture('design-page');
});

step('the tab has the name of the design, and the page opens the partition simulator', async () => {
  await designPage().getByRole('textbox', { name: 'What do you call it?' }).fill('seat reservations');
  await tab('Design: Seat reservations').waitFor();
  await designPage().getByRole('button', { name: 'What do you already run?' }).click();
  const runs = designPage().getByRole('group', { name: 'What do you already run?' });
  await runs.getByRole('button', { name: 'No database or service' }).click();
  await designPage().getByRole('heading', { level: 1, name: 'Raft' }).waitFor();
  await designPage().getByRole('button', { name: 'Simulate a partition' }).click();
  await workbench.page.locator('.tab.active', { hasText: 'Partition Simulator' }).waitFor();
  await designPage().getByRole('heading', { level: 1, name: 'Partition simulator' }).waitFor();
  await workbench.run('View: Close Editor');
});

step('the files are previewed before anything is changed, and Discard returns the focus', async () => {
  const mixFile = readFileSync(path.join(folder, 'mix.exs'), 'utf8');
  await createFiles('Do nodes keep their names');
  await workbench.page.locator('.tab.active', { hasText: 'Proposed Changes' }).waitFor();
  assert.equal(readFileSync(path.join(folder, 'mix.exs'), 'utf8'), mixFile);
  await workbench.picture('design-created');
  await previewButton('Discard').click();
  await tab('Proposed Changes').waitFor({ state: 'hidden' });
  await designPage().locator('#create:focus').waitFor();
  await workbench.page.keyboard.press('Enter');
  await previewButton('Discard').waitFor();
  await workbench.run('Netsplit: Discard Proposed Changes');
  await designPage().locator('#create:focus').waitFor();
});

step('a decision is saved to project-learnings.md', async () => {
  await designPage().getByRole('button', { name: 'Save the decision' }).click();
  await workbench.pick('project-learnings.md');
  const text = await waitForFileText('project-learnings.md', 'netsplit:end decision/seat-reservations');
  assert.deepEqual(storedAnswers(text)[0]?.answers, {
    app: 'inventory',
    nodes: 5,
    network: 'private',
    kind: 'inventory',
    name: 'seat reservations',
    runs: ['none'],
    disks: 'unknown',
  });
});

step('other answers replace a saved decision only after asking', async () => {
  await answerDisks('Yes');
  await designPage().getByRole('button', { name: 'Save the decision' }).click();
  await workbench.pick('project-learnings.md');
  const dialog = workbench.page.getByRole('dialog').filter({ hasText: 'when you deploy? Not known → Yes' });
  await dialog.waitFor();
  await workbench.picture('design-replace');
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await waitForFileText('project-learnings.md', '"disks":"unknown"');
});

step('an option other than the recommended one can be saved', async () => {
  await designPage()
    .getByRole('radio', { name: /^Postgres:/ })
    .click();
  await designPage().getByRole('button', { name: 'Save the decision' }).click();
  await workbench.pick('project-learnings.md');
  await workbench.page.getByRole('dialog').getByRole('button', { name: 'Replace' }).click();
  const [stored] = storedAnswers(await waitForFileText('project-learnings.md', 'Recommended instead'));
  assert.equal(readSituation(stored?.answers).situation.option, 'postgres');
});

step('a saved decision is opened again, with the option that was picked', async () => {
  await workbench.run('View: Close All Editors');
  await workbench.run('Netsplit: CAP Design Wizard');
  await workbench.page.locator('.quick-input-list .monaco-list-row.focused', { hasText: 'Seat reservations' }).click();
  await designPage().getByText('Saved in project-learnings.md on 2').waitFor();
  await designPage().getByRole('heading', { level: 1, name: 'Postgres' }).waitFor();
  await designPage().getByText('Not the recommended option.').waitFor();
  await designPage().getByText('was saved as “Postgres”. Today’s advice differs').waitFor();
});

step('the page that was opened from a decision replaces it without asking, unless it has changed', async () => {
  await answerDisks('No');
  await designPage().getByRole('button', { name: 'Save the decision' }).click();
  await workbench.pick('project-learnings.md');
  await waitForFileText('project-learnings.md', '"disks":false');
  const save = async () => {
    await designPage().getByRole('button', { name: 'Save the decision' }).click();
    await workbench.pick('project-learnings.md');
  };
  const earlier = await waitForFileText('project-learnings.md', '"disks":false');
  await answerDisks('Yes');
  await workbench.run('Notifications: Clear All Notifications');
  await save();
  await waitForFileText('project-learnings.md', '"disks":true');
  // VS Code misses a change on disk during its own save.
  await workbench.untilNotified('Updated “');
  writeFileSync(path.join(folder, 'project-learnings.md'), earlier);
  const question = workbench.page.getByRole('dialog').filter({ hasText: 'has changed since this page' });
  await save();
  await question.getByRole('button', { name: 'Cancel' }).click();
  await workbench.run('View: Close All Editors');
});

step('after an offline cart, a counter on the same page gets what a new page gives', async () => {
  const page = designPage();
  async function openWithPostgres(kind: string): Promise<void> {
    await workbench.run('Netsplit: CAP Design Wizard');
    await workbench.page.getByPlaceholder('For example: inventory').fill(kind);
    await workbench.page.locator('.quick-input-list .monaco-list-row.focused', { hasText: kind }).waitFor();
    await workbench.page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'What do you already run? No database' }).click();
    await page.getByRole('checkbox', { name: 'Postgres' }).locator('xpath=..').click();
    await page.getByRole('button', { name: 'Done' }).click();
  }
  await workbench.run('Notifications: Clear All Notifications');
  await openWithPostgres('Shopping cart');
  await page.getByRole('group', { name: 'while disconnected' }).getByRole('button', { name: 'Yes' }).dblclick();
  await page.getByRole('textbox', { name: 'What do you call it?' }).fill('baskets');
  await page.getByRole('heading', { level: 1, name: /baskets.*DeltaCrdt/ }).waitFor();
  await page.getByRole('combobox').fill('counter');
  await workbench.page.keyboard.press('Enter');
  await page.getByRole('heading', { level: 1, name: 'flush the changes to the database' }).waitFor();
  await workbench.picture('design-counter-after-cart');
  const [kind, seen] = [await page.getByRole('combobox').inputValue(), await page.locator('main').innerText()];
  await workbench.run('View: Close All Editors');
  await openWithPostgres(kind);
  assert.equal(await page.locator('main').innerText(), seen);
  await workbench.run('View: Close All Editors');
});

step('the two-leaders investigation is saved with lint findings as evidence', async () => {
  await workbench.run('Netsplit: Doctor');
  await workbench.pick('A symptom');
  await workbench.page.getByPlaceholder('Which symptom do you see?').waitFor();
  await workbench.pick('Two leaders, or a singleton runs twice');
  await designPage().getByText('Inventory.Leader, :leader?').waitFor();
  await workbench.picture('investigation');
  await designPage().getByRole('button', { name: 'Save the investigation' }).click();
  await workbench.line('## Bug investigation: Two leaders').waitFor();
  const text = await waitForFileText('project-learnings.md', 'netsplit:end investigation/duplicate-leaders');
  assert.match(text, /### Evidence\n[\s\S]*- `lib\/inventory\/leader\.ex`, line \d+: .*\(`election-without-quorum`\)/);
  for (const part of [/in IEx on one of the nodes/, /partition-test/, /Before:[\s\S]*After:/]) assert.match(text, part);
  await workbench.picture('investigation-written');
});

step('Write a Baseline hides the findings, and asks before it replaces the file', async () => {
  await workbench.open('quorum.ex');
  await workbench.underlined('error').waitFor();
  await workbench.run('Netsplit: Write a Baseline');
  const written = workbench.messages().filter({ hasText: 'findings written to netsplit-baseline.json' });
  await written.waitFor();
  await waitForFileText('.netsplit.json', '"baseline": "netsplit-baseline.json"');
  await workbench.underlined('error').waitFor({ state: 'hidden' });
  await workbench.run('Notifications: Clear All Notifications');
  await workbench.run('Netsplit: Write a Baseline');
  await workbench.page.getByRole('dialog').getByRole('button', { name: 'Replace' }).click();
  await written.waitFor();
  await workbench.picture('baseline-written');
});
