/** Tests drills without a drill file on two real nodes: the idle application, explored calls, and a deploy. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { labEnv, mixExs, temporaryDirectory, writeProject } from '../../support/lab';
import { designPage as shown } from '../design-window';
import { cancelButton, closeDrillPage, dialog, expand, labTimeout, row, runItem, untilRunEnds } from '../testing-view';
import { folder, setFolderSettings, story, workbench } from '../window';

const poll = (name: string, more = '') => ({
  'lib/poll.ex': `defmodule Poll do
  use GenServer

  def start(_, _), do: Supervisor.start_link([], strategy: :one_for_one)
  def vote(id), do: GenServer.call(server(id), :vote)
  def votes(id), do: GenServer.call(server(id), :votes)
  def announce(id), do: :gen_tcp.send(:no_socket, inspect(votes(id)))
  ${more}

  def init(votes), do: {:ok, votes}
  def handle_call(:vote, _, votes), do: {:reply, :ok, votes + 1}
  def handle_call(:votes, _, votes), do: {:reply, votes, votes}

  defp server(id) do
    GenServer.start(__MODULE__, 0, name: ${name})
    ${name}
  end
end
`,
});

const { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS } = labEnv;

const step = story('explore', {
  settings: {},
  viewport: { width: 1600, height: 950 },
  empty: true,
  prepare() {
    // VS Code can miss a file that is written together with its folder.
    writeProject({ '.vscode/settings.json': '{}' }, folder);
    const drill = 'drill "votes" do\n  observe Poll.votes(1)\nend\n';
    writeProject(
      {
        'mix.exs': mixExs('poll', { application: 'mod: {Poll, []}' }),
        'test/netsplit/poll.drill.exs': drill,
        ...poll('{:global, {:poll, id}}'),
      },
      folder,
    );
  },
});

async function setScenario(scenario: string): Promise<void> {
  await setFolderSettings(`only ${scenario}`, {
    'netsplit.drill.arguments': ['--nodes', '2', '--settle', '4s', '--scenario', scenario, '--explore'],
    'netsplit.drill.env': { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS },
  });
}

const answer = (name: string) => dialog().getByRole('button', { name, exact: true }).click(labTimeout);
const button = (name: string) => shown().getByRole('button', { name });

step('a drill with nothing to check is marked skipped, and ignores drill files and --explore in the settings', async () => {
  await setScenario('rolling');
  await workbench.page.getByRole('tab', { name: /^Testing/ }).click();
  await expand('inventory');
  await row('poll.drill.exs').waitFor();
  await runItem('Drill the application');
  await answer('Run');
  await row('Drill the application (survived, nothing checked)').locator('.codicon-testing-skipped-icon').waitFor(labTimeout);
  await button('Explore the application').waitFor();
  assert.equal(await shown().locator('.good').count(), 0);
  assert.doesNotMatch(String(await shown().locator('main').textContent()), /--[a-z]/);
  assert.equal(await row('Drill a deploy').count(), 0);
  await workbench.picture('drill-survived');
});

step('Explore the application lists the functions to call, and Cancel skips the run', async () => {
  await button('Explore the application').click();
  await dialog()
    .getByText(/Poll\.vote\/1.*Left out:.*Poll\.announce\/1/s)
    .waitFor(labTimeout);
  await workbench.picture('explore-confirmation');
  await answer('Cancel');
  await row('Explore the application').locator('.codicon-testing-skipped-icon').waitFor();
});

step('a confirmed exploration reports state lost in a restart', async () => {
  await runItem('Explore the application');
  await answer('Explore');
  await shown()
    .getByRole('heading', { name: /first state/ })
    .waitFor(labTimeout);
  await row(/Explore the application.*Failed/).waitFor();
  await workbench.picture('explore-failure');
});

step('Verify my fix offers to save the explored calls as a drill file, and writes it only once the run is confirmed', async () => {
  const file = 'test/netsplit/explored.drill.exs';
  await button('Verify my fix').click();
  await dialog().getByText(file).waitFor();
  await dialog().getByRole('button', { name: 'Save and Verify' }).click();
  await dialog().getByText('your drills, the default scenarios and mix test').waitFor();
  await workbench.picture('verify-confirmation');
  await answer('Cancel');
  await button('Verify my fix').click();
  await dialog().getByText(file).waitFor();
  assert.equal(existsSync(path.join(folder, file)), false);
  await dialog().getByRole('button', { name: 'Save and Verify' }).click();
  await dialog().getByText('your drills, the default scenarios and mix test').waitFor();
  await answer('Run');
  await shown()
    .getByRole('status')
    .getByText(/Could not verify.*git/s)
    .waitFor(labTimeout);
  assert.match(readFileSync(path.join(folder, file), 'utf8'), /Poll\.vote/);
  await row('explored.drill.exs').waitFor();
  await workbench.page.getByRole('tab', { name: /^explored/ }).click({ button: 'middle' });
  rmSync(path.join(folder, file));
  // VS Code's watcher can miss events in a folder that was deleted and created again.
  await workbench.run('Test: Refresh Tests');
  await row('explored.drill.exs').waitFor({ state: 'hidden' });
});

step('a second exploration skips the function list, shows progress, and cancels without an error', async () => {
  await closeDrillPage();
  // The cut scenario runs long enough to be cancelled.
  await setScenario('cut');
  await runItem('Explore the application');
  await answer('Run');
  await workbench.page
    .locator('.statusbar')
    .getByText(/Drills: .*Scenario \d+ of \d+/)
    .waitFor(labTimeout);
  await cancelButton().waitFor();
  await workbench.picture('drill-progress');
  await workbench.run('Test: Cancel Test Run');
  await untilRunEnds();
  await row('Explore the application').locator('.codicon-testing-skipped-icon').waitFor();
  assert.equal(await workbench.messages().filter({ hasText: 'could not run' }).count(), 0);
  assert.equal(await workbench.page.getByRole('tab', { name: /^Drill/ }).count(), 0);
});

step('rerunning a drill removes “survived” from its label', async () => {
  await runItem('Drill the application');
  await row('survived').waitFor({ state: 'hidden' });
  await workbench.run('Test: Cancel Test Run');
  await untilRunEnds();
});

step('the palette command runs the drill file, and its progress page can cancel the run', async () => {
  await workbench.runInLab('Drill for Split Brain and Lost Writes');
  // VS Code updates a row's icon with its state, but its accessible name only when it redraws the tree.
  await row('poll.drill.exs').locator('.codicon-testing-queued-icon, .codicon-loading').waitFor();
  await shown().getByRole('heading', { name: 'Drills in inventory' }).waitFor();
  await workbench.picture('drill-running');
  await button('Cancel').click();
  await workbench.page.getByRole('tab', { name: /^Drill/ }).waitFor({ ...labTimeout, state: 'hidden' });
  await untilRunEnds();
});

step('a deploy drill starts from the picked tag, and asks to confirm only the new function', async () => {
  // With local names the deploy loses nothing, so no control runs are needed and the test is faster.
  const local = ':"poll #{inspect(id)}"';
  writeProject(poll(local), folder);
  for (const args of ['init -q', 'add .', '-c user.name=Test -c user.email=test@example.com commit -qm Poll', 'tag v1.0'])
    execFileSync('git', args.split(' '), { cwd: folder });
  writeProject(poll(local, 'def empty?(id), do: votes(id) == 0'), folder);
  await setScenario('deploy');
  await runItem('Drill a deploy');
  await answer('Run');
  for (const choice of ['v1.0', 'With explored traffic']) await workbench.page.locator('.quick-input-list').getByText(choice).click();
  await dialog()
    .getByText(/call 1 function .*Poll\.empty\?\/1/s)
    .waitFor(labTimeout);
  await answer('Explore');
  await row(/Drill a deploy.*Passed/).waitFor(labTimeout);
  await shown().getByText('Deployed from v1.0').waitFor();
  assert.match(String(await shown().locator('figcaption dl').first().textContent()), /old: v1\.0.*new: working tree/);
  await workbench.picture('deploy-passed');
});

step('the buttons after a blocked connection add the host to a setting, and run the drill again', async () => {
  let connections = 0;
  const store = createServer((client) => ++connections && client.destroy()).listen(0, '127.0.0.1');
  await once(store.unref(), 'listening');
  const { port } = store.address() as AddressInfo;
  const host = `127.0.0.1:${port}`;
  writeProject(poll('{:global, {:poll, id}}', `def sync, do: elem(:gen_tcp.connect({127, 0, 0, 1}, ${port}, []), 0)`), folder);
  writeProject({ 'test/netsplit/poll.drill.exs': 'drill "synced" do\n  observe Poll.sync()\nend\n' }, folder);
  await closeDrillPage();
  await workbench.run('Test: Refresh Tests');
  await expand('poll.drill.exs');
  for (const [choice, setting] of [
    ['Ignore', 'netsplit.lab.ignoreHosts'],
    ['Allow', 'netsplit.lab.allowHosts'],
  ] as const) {
    await setFolderSettings(`before ${choice}`, {
      'netsplit.drill.arguments': ['--nodes', '2', '--scenario', 'boot'],
      'netsplit.drill.env': { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS },
    });
    await runItem('synced');
    await answer('Run');
    await workbench.messages().getByText(`The lab blocked connections to ${host} (from lib/poll.ex:8)`).waitFor(labTimeout);
    await workbench.picture('blocked-host');
    await workbench.page.getByRole('button', { name: `${choice} and Run Again` }).click();
    await dialog().getByText(`${setting}: ${host}`).waitFor();
    assert.equal(connections, 0);
    assert.ok(!readFileSync(path.join(folder, '.vscode/settings.json'), 'utf8').includes(host), 'Cancel would leave nothing behind');
    await workbench.picture('blocked-host-confirmation');
    await answer('Run');
    await row('synced').locator('.codicon-testing-passed-icon').waitFor(labTimeout);
    await untilRunEnds();
    assert.deepEqual(JSON.parse(readFileSync(path.join(folder, '.vscode/settings.json'), 'utf8'))[setting], [host]);
    assert.equal(connections > 0, choice === 'Allow');
  }
  store.close();
});

step('after a blocked program, the page offers to allow it: Cancel allows nothing, and Run adds the program to a setting', async () => {
  const mark = path.join(temporaryDirectory(), 'mark');
  const allowed = () => JSON.parse(readFileSync(path.join(folder, '.vscode/settings.json'), 'utf8'))['netsplit.lab.allowPrograms'];
  writeProject(poll('{:global, {:poll, id}}', `def sync, do: elem(System.cmd("touch", ["${mark}"]), 1)`), folder);
  const blockAndAllow = async () => {
    await workbench.messages().getByText('The lab blocked the start of touch (from lib/poll.ex:8)').waitFor(labTimeout);
    await workbench.run('Notifications: Clear All Notifications');
    await shown().getByRole('button', { name: 'Allow and Run Again' }).waitFor();
    await workbench.picture('drill-blocked');
    await shown().getByRole('button', { name: 'Allow and Run Again' }).click();
    await dialog().getByText('netsplit.lab.allowPrograms: touch').waitFor();
  };
  await setFolderSettings('before the program', {
    'netsplit.drill.arguments': ['--nodes', '2', '--scenario', 'boot'],
    'netsplit.drill.env': { XDG_CACHE_HOME, ELIXIR_ERL_OPTIONS },
  });
  await runItem('synced');
  await answer('Run');
  await blockAndAllow();
  await answer('Cancel');
  await untilRunEnds();

  // The settings are those of the last confirmed run, so this one starts without a question.
  await runItem('synced');
  await blockAndAllow();
  assert.deepEqual([allowed(), existsSync(mark)], [undefined, false]);
  await answer('Run');
  await row('synced').locator('.codicon-testing-passed-icon').waitFor(labTimeout);
  await untilRunEnds();
  assert.deepEqual([allowed(), existsSync(mark)], [['touch'], true]);
});
