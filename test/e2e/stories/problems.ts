/** Tests that the Problems view stays current after *Check All Files*. */
import { renameSync } from 'node:fs';
import path from 'node:path';
import { write } from '../../cli/netsplit';
import { votes } from '../suite/texts';
import { folder, story, workbench } from '../window';

const step = story('problems', {
  settings: {},
  viewport: { width: 1000, height: 1000 },
  empty: true,
  prepare: () => write(folder, { 'lib/before/votes.ex': votes, 'lib/open.ex': votes }),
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
  await workbench.page.locator('.part.statusbar').getByText('findings in 3 files').waitFor();
  await row('lib/after').waitFor();
});
