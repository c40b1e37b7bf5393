/** Tests that, with default settings, the Problems view lists the errors and warnings of the whole project. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import path from 'node:path';
import { write } from '../../cli/netsplit';
import { votes } from '../suite/texts';
import { problem } from '../testing-view';
import { folder, story, workbench } from '../window';

const git = (...args: readonly string[]) =>
  execFileSync('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false', ...args], {
    cwd: folder,
    stdio: 'pipe',
  });

const step = story('whole project', {
  settings: {},
  viewport: { width: 1400, height: 1000 },
  empty: true,
  prepare() {
    cpSync('examples/tickets', folder, { recursive: true });
    git('init', '--initial-branch=votes');
    write(folder, { 'lib/votes.ex': votes });
    git('add', '.');
    git('commit', '--message=Count votes');
    git('switch', '--create', 'main');
    rmSync(path.join(folder, 'lib/votes.ex'));
    git('commit', '--all', '--message=Remove the votes');
  },
});

const projectRow = () => workbench.statusRows().filter({ hasText: /project checked.*\d+ warnings in \d+ files/s });

step('opening a module lists the warnings of a closed config file and a closed Dockerfile, but no info', async () => {
  await workbench.open('application.ex');
  await workbench.run('Problems: Focus on Problems View');
  await workbench.filterProblems('config.exs');
  await problem('oban-orphans-not-rescued').waitFor();
  assert.equal(await problem('oban-notifier-behind-pooler').count(), 0);
  await workbench.filterProblems('Dockerfile');
  await problem('shutdown-signal-lost').waitFor();
  await workbench.point(workbench.status, projectRow());
  await workbench.picture('whole project');
  await workbench.pointAway();
  assert.equal(await workbench.messages().count(), 0);
});

step('a row leads to its squiggle and its fix, and then goes', async () => {
  await workbench.filterProblems('Dockerfile');
  await problem('shutdown-signal-lost').dblclick();
  await workbench.line('CMD').waitFor();
  await workbench.underlined('warning').waitFor();
  await workbench.quickFix('Start the node with exec');
  await workbench.line('exec bin/tickets start').waitFor();
  await problem('shutdown-signal-lost').waitFor({ state: 'detached' });
  await workbench.page.keyboard.press('Control+s');
  await workbench.page.locator('.tab.dirty').waitFor({ state: 'hidden' });
  await workbench.run('View: Close Editor');
});

step('a change of the branch updates the list', async () => {
  await workbench.filterProblems('votes.ex');
  git('switch', 'votes');
  await problem('quorum-half-is-not-majority').first().waitFor();
  git('switch', 'main');
  await problem('votes.ex').waitFor({ state: 'detached' });
  // The scans have not brought back the fixed row.
  await workbench.filterProblems('Dockerfile');
  await problem('release-with-short-names').waitFor();
  assert.equal(await problem('shutdown-signal-lost').count(), 0);
});

step('an info shows only while its file is open', async () => {
  await workbench.filterProblems('config.exs');
  await workbench.open('config.exs');
  await problem('oban-notifier-behind-pooler').first().waitFor();
  await workbench.run('View: Close All Editors');
  await problem('oban-notifier-behind-pooler').first().waitFor({ state: 'detached' });
  await problem('oban-orphans-not-rescued').waitFor();
  await workbench.clearProblemsFilter();
});
