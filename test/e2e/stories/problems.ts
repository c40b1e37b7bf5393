/** Tests that the Problems view stays current after *Check All Files*. */
import { renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { mix, write } from '../../cli/netsplit';
import { votes } from '../suite/texts';
import { folder, story, workbench } from '../window';

const step = story('problems', {
  settings: {},
  viewport: { width: 1000, height: 1000 },
  empty: true,
  prepare: () => write(folder, { 'lib/before/votes.ex': votes, 'lib/open.ex': votes, 'mix.exs': mix, 'README.md': '# Votes\n' }),
});

step('a finding follows its renamed folder, and a second check leaves the view open', async () => {
  const row = (hasText: string) => workbench.problems().filter({ hasText });
  await workbench.open('open.ex');
  await workbench.underlined('error').waitFor();
  await workbench.run('Netsplit: Check All Files');
  await row('lib/before').waitFor();
  renameSync(path.join(folder, 'lib/before'), path.join(folder, 'lib/after'));
  await row('lib/after').waitFor();
  await row('lib/before').waitFor({ state: 'hidden' });
  write(folder, { 'lib/empty.ex': '' });
  await workbench.run('Netsplit: Check All Files');
  await workbench.page.locator('.part.statusbar').getByText('findings in 4 files').waitFor();
  await row('lib/after').waitFor();
});

step('the rows of a deleted file go, unless its tab has unsaved text', async () => {
  const row = workbench.problems().filter({ hasText: 'open.ex' });
  await workbench.open('open.ex');
  await workbench.run('View: Keep Editor');
  await row.waitFor();
  rmSync(path.join(folder, 'lib/open.ex'));
  await row.waitFor({ state: 'hidden' });
  await workbench.page.keyboard.press('Enter');
  await row.waitFor();
});

step('the status bar says that a file is not fully checked, whichever editor is in front', async () => {
  const sign = workbench.page.locator('.statusbar-item', { hasText: 'Netsplit: not fully checked' });
  await workbench.page.keyboard.type('end\n');
  await workbench.open('README.md');
  await sign.waitFor();
  await workbench.picture('not fully checked');
  await sign.click();
  await workbench.pick('lib/open.ex');
  await workbench.page.locator('.monaco-editor.focused[data-uri$="/open.ex"]').waitFor();
  await workbench.page.keyboard.press('Control+s');
  await workbench.page.locator('.tab.dirty', { hasText: 'open.ex' }).waitFor({ state: 'hidden' });
  await workbench.open('README.md');
  await sign.waitFor();
  write(folder, { 'lib/open.ex': votes });
  await sign.waitFor({ state: 'hidden' });
});
