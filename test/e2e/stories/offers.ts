/** Tests which entries the Testing view lists as a library grows into an application. No project code runs. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { mixExs, writeProject } from '../../support/lab';
import { dialog, expand, row } from '../testing-view';
import { folder, story, workbench } from '../window';

const step = story('offers', {
  settings: {},
  viewport: { width: 1280, height: 800 },
  empty: true,
  prepare() {
    writeProject({ 'mix.exs': mixExs('shop'), 'config/config.exs': 'import Config\n', 'test/shop_test.exs': '' }, folder);
  },
});

const fromTests = () => row('Race the calls from the tests');

step('a library has no Testing view entry, and the drill command explains why', async () => {
  await workbench.runInLab('Drill for Split Brain and Lost Writes');
  await workbench.messages().filter({ hasText: 'inventory starts no application' }).waitFor();
  await workbench.page.getByRole('tab', { name: /^Testing/ }).click();
  await workbench.page.getByText('No tests have been found').waitFor();
  await workbench.run('Notifications: Clear All Notifications');
});

step('Testing view entries depend on having an application, a Repo, tests and a git repository', async () => {
  writeProject({ 'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }) }, folder);
  await expand('inventory');
  await row('Explore the application').waitFor();
  assert.equal(await fromTests().or(row('Drill a deploy')).count(), 0);
  writeProject({ 'config/config.exs': 'import Config\nconfig :shop, ecto_repos: [Shop.Repo]\n' }, folder);
  await fromTests().waitFor();
  execFileSync('git', ['init', '-q'], { cwd: folder });
  await row('Drill a deploy').waitFor();
  rmSync(path.join(folder, 'test/shop_test.exs'));
  await fromTests().waitFor({ state: 'hidden' });
});

step("the Testing view's menu has Run All commands only for file kinds that exist", async () => {
  writeProject({ 'test/netsplit/shop.drill.exs': 'drill "boot" do\nend\n' }, folder);
  await expand('shop.drill.exs');
  await workbench.page
    .locator('.part.sidebar')
    .getByRole('button', { name: /More Actions/ })
    .first()
    .click();
  const entry = (name: string) => workbench.page.getByRole('menuitem', { name });
  for (const name of ['Run All Drill Files', 'Show the Result of a Drill']) await entry(name).waitFor();
  assert.equal(await entry('Run All Race Files').count(), 0);
  await workbench.picture('offers');
  await workbench.page.keyboard.press('Escape');
});

step('Run All Tests starts no drill and asks nothing', async () => {
  await workbench.run('Test: Run All Tests');
  await workbench.page.locator('.part.statusbar').getByText('Races and drills run only when chosen').waitFor();
  assert.equal(await dialog().count(), 0);
  assert.equal(await row(/Queued|Running/).count(), 0);
});

step('Run Anyway adds the hidden entry and asks for confirmation', async () => {
  await workbench.runInLab('Find Races from the Tests');
  await workbench.messages().filter({ hasText: 'inventory has no tests' }).getByRole('button', { name: 'Run Anyway' }).click();
  await dialog().getByRole('button', { name: 'Cancel' }).click();
  await fromTests().waitFor();
});
