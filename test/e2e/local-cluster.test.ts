/** From `mix new --sup` to a Raft cluster that survives a cut and the loss of a node, without a shell command. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { freePort } from '../support/free-port';
import { mixNew } from '../support/mix-new';
import { raEnv } from '../support/ra';
import { dialog } from './testing-view';
import { folder, setFolderSettings, story, workbench } from './window';

/** The home of a new user, which has no cookie yet. */
const home = path.join(folder, '../home');
const terminalEnv = {
  HOME: home,
  XDG_DATA_HOME: path.join(home, 'data'),
  ERL_AFLAGS: '+sbwt none +sbwtdcpu none +sbwtdio none',
};

/** Only direnv selects the Elixir that can load `:ra`. VS Code's Node would not start with these options. */
const envrc = `export PATH="${home}:${raEnv.PATH}" ERL_LIBS="${raEnv.ERL_LIBS}" SHOP_KEY='two\nlines=$HOME' NODE_OPTIONS=--of-the-shop\n`;

const bashrc = 'eval "$(direnv hook bash)"\n';
/** Only the first shell asks. */
const question = '[ -e ~/answer ] || { read -r -p "Load .env? " answer; echo "$answer" > ~/answer; }\n';

const productionOnly = `import Config
config :shop, key: System.fetch_env!("SHOP_KEY")

if config_env() == :prod do
  config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Kubernetes.DNS, config: [service: "shop"]]]
end
`;

const step = story('local cluster', {
  settings: {
    'workbench.colorTheme': 'Dark Modern',
    'files.autoSave': 'off',
    // The text is then in the page.
    'terminal.integrated.gpuAcceleration': 'off',
    'terminal.integrated.confirmOnKill': 'never',
    'terminal.integrated.env.linux': terminalEnv,
  },
  viewport: { width: 1400, height: 1000 },
  empty: true,
  async prepare() {
    mixNew(folder, '.', '--app', 'shop', '--sup');
    mkdirSync(home);
    mkdirSync(path.join(folder, '.vscode'));
    writeFileSync(path.join(folder, '.vscode/settings.json'), '{}');
    const packages = JSON.stringify(path.resolve('test/e2e/mix/local_packages.exs'));
    writeFileSync(path.join(home, 'mix'), `#!/usr/bin/env elixir\nCode.require_file(${packages})\nMix.CLI.main()\n`, { mode: 0o755 });
    writeFileSync(path.join(home, '.bashrc'), question + bashrc);
    writeFileSync(path.join(folder, '.envrc'), envrc);
    execFileSync('direnv', ['allow'], { cwd: folder, env: { ...process.env, ...terminalEnv } });
    // Other tests use the same node names. VS Code inherits this variable.
    process.env.ERL_EPMD_PORT = String(await freePort());
  },
});

const start = () => workbench.run('Netsplit: Start a Local Cluster');
const tab = (name: string) => workbench.page.locator('.terminal-tabs-entry', { hasText: `${name}@127.0.0.1` });
const screenOf = (name: string) => workbench.page.locator('.xterm-rows:visible', { hasText: `iex(${name}@127.0.0.1)` });

async function shows(name: string, text = ''): Promise<void> {
  await tab(name).click();
  await screenOf(name).filter({ hasText: text }).waitFor();
}

async function message(text: string): Promise<void> {
  await workbench.messages().filter({ hasText: text }).waitFor();
  await workbench.run('Notifications: Clear All Notifications');
}

async function enter(name: string, code: string, result: string): Promise<void> {
  await shows(name);
  await screenOf(name).click({ force: true });
  await workbench.page.keyboard.type(code);
  await workbench.page.keyboard.press('Enter');
  await shows(name, result);
}

async function close(name: string): Promise<void> {
  await shows(name);
  await workbench.run('Terminal: Kill the Active Terminal Instance');
  await tab(name).waitFor({ state: 'hidden' });
}

const status = (text: string) => workbench.page.locator('.statusbar-item', { hasText: `Cluster: ${text}` });

async function choose(state: string, ...choices: string[]): Promise<void> {
  await status(state).click();
  for (const choice of choices) await workbench.pick(choice);
}

async function previewSnippet(prefix: string): Promise<void> {
  await workbench.run('Netsplit: Insert a Snippet');
  await workbench.page.getByPlaceholder('Choose a snippet').waitFor();
  await workbench.pick(prefix);
}

/** A listener on all addresses would also accept at 127.0.0.2. */
async function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect(port, host);
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

const epmd = (flag: string) => execFileSync('epmd', [flag], { encoding: 'utf8' });
const portsOfNodes = (): Record<string, number> =>
  Object.fromEntries([...epmd('-names').matchAll(/name (\w+) at port (\d+)/g)].map(([, name, port]) => [name, Number(port)]));

async function until(isTrue: () => boolean | Promise<boolean>): Promise<void> {
  const signal = AbortSignal.timeout(60_000);
  while (!(await isTrue())) await delay(100, undefined, { signal });
}

const epmdRuns = () => accepts('127.0.0.1', Number(process.env.ERL_EPMD_PORT));

/** Replaces text in a file of the project, and returns a function that restores it. */
function change(name: string, from: string | RegExp, to: string): () => void {
  const file = path.join(folder, name);
  const before = readFileSync(file, 'utf8');
  writeFileSync(file, before.replace(from, to));
  return () => writeFileSync(file, before);
}

async function reload(): Promise<void> {
  const loaded = workbench.page.waitForEvent('load');
  await workbench.run('Developer: Reload Window');
  await loaded;
  await workbench.page.locator('.explorer-folders-view').waitFor();
  // The palette lists the extension's commands only once it is loaded.
  await workbench.open('shop.ex');
  await workbench.status.waitFor();
}

/** A call times out until the remaining nodes have a leader. */
const untilOk = (call: string) => `Enum.find(Stream.repeatedly(fn -> ${call} end), &match?({:ok, _}, &1))`;

/** The write that the tutorial makes on a node during the cut, and the tag of its result. */
function tutorialCall(name: string): { readonly tag: string; readonly call: string } {
  const line = new RegExp(`^\\{(:\\w+), \\S+\\} = (.*\\)) +# on node ${name}\\b`, 'm');
  const [, tag = '', call = ''] = line.exec(readFileSync('docs/tutorial.md', 'utf8')) ?? assert.fail(name);
  return { tag, call };
}

const readColour = (tag = 'read') => `{:${tag}, ${untilOk('Shop.Raft.get(:colour)')}}`;

step('Discard leaves nothing of a snippet from the palette', async () => {
  await workbench.open('shop.ex');
  await workbench.status.waitFor();
  await previewSnippet('libcluster-topology');
  await workbench.preview.locator('ins', { hasText: 'CLUSTER_DNS' }).first().waitFor();
  await workbench.endPreview('Discard');
  assert.equal(existsSync(path.join(folder, 'config')), false);
  assert.equal(await workbench.page.locator('.tab', { hasText: 'runtime.exs' }).count(), 0);
});

step('a question of bash is left to the user, and the nodes get direnv’s Elixir and variables, and connect without discovery', async () => {
  const children = '[{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies, []), []]}';
  const restores = [
    change('mix.exs', /defp deps do\s+\[/, '$&{:libcluster, "~> 3.5"}'),
    change('lib/shop/application.ex', 'children = [', `children = ${children}`),
  ];
  mkdirSync(path.join(folder, 'config'));
  writeFileSync(path.join(folder, 'config/runtime.exs'), productionOnly);
  await start();
  await workbench.messages().filter({ hasText: 'If its terminal asks a question' }).waitFor();
  await workbench.page.locator('.xterm-rows:visible', { hasText: 'Load .env?' }).click({ force: true });
  await workbench.messages().filter({ hasText: 'real services: waiting for your shell’s prompt' }).waitFor();
  await workbench.page.keyboard.type('no\n');
  await tab('c').waitFor();
  assert.equal(await workbench.messages().filter({ hasText: 'If its terminal asks a question' }).count(), 0);
  assert.equal(readFileSync(path.join(home, 'answer'), 'utf8'), 'no\n');
  await workbench.run('Notifications: Clear All Notifications');
  await screenOf('a').waitFor();
  for (const name of ['a', 'b', 'c']) await shows(name, 'This does not test your discovery.');
  await enter(
    'a',
    '{length(Node.list()), Application.get_env(:shop, :key), System.get_env("CLUSTER_SIZE"), System.get_env("NODE_OPTIONS")}',
    '{2, "two\\nlines=$HOME", "3", "--of-the-shop"}',
  );
  for (const restore of restores) restore();
  rmSync(path.join(folder, 'config'), { recursive: true });
});

step('a reload leaves no node, no epmd, and no shell of a node that has crashed', async () => {
  await enter('c', ':erlang.halt(1)', 'The node stopped.');
  await reload();
  await until(async () => !(await epmdRuns()));
  await until(
    () => !execFileSync('ps', ['xww', '-o', 'args='], { encoding: 'utf8' }).includes(`c@127.0.0.1 ${process.env.ERL_EPMD_PORT} `),
  );
});

step('ra-cluster opens its preview at once, and Apply offers a cluster, whose nodes find each other', async () => {
  const busy = createServer().listen(4002, '127.0.0.1');
  await once(busy, 'listening').catch(() => undefined);
  try {
    await previewSnippet('ra-cluster');
    await workbench.endPreview('Apply');
    await workbench.messages().getByRole('button', { name: 'Start a Local Cluster' }).click();
    await workbench.messages().filter({ hasText: 'development configuration' }).waitFor();
    await message('Another program uses port 4002');
  } finally {
    busy.close();
  }
  await tab('c').waitFor();
  await workbench.run('View: Toggle Maximized Panel');
  await screenOf('a').filter({ hasText: 'call this here, once: Shop.Raft.form()' }).waitFor();
  await shows('a', 'on Erlang/OTP 27');
  await workbench.picture('local cluster');
  for (const name of ['a', 'b']) await shows(name, 'c@127.0.0.1 joined.');
  assert.doesNotMatch(await screenOf('b').innerText(), /Netsplit connected/);
  for (const port of [...Object.values(portsOfNodes()), Number(process.env.ERL_EPMD_PORT)])
    assert.deepEqual([await accepts('127.0.0.1', port), await accepts('127.0.0.2', port)], [true, false]);
});

step('a write fails on the node that is cut off and succeeds on the others, and all read it after the heal', async () => {
  await enter('a', '{:ok, members, []} = Shop.Raft.form(); {:formed, length(members)}', '{:formed, 3}');
  await choose('connected', 'Cut Off a Node', 'a@127.0.0.1');
  await status('cut a | b c').waitFor();
  const [minority, majority] = ['a', 'b'].map(tutorialCall);
  await enter('a', `{:minority, elem(${minority?.call}, 0)}`, `{:minority, ${minority?.tag}}`);
  await enter('b', `{:majority, elem(${untilOk(`${majority?.call}`)}, 0)}`, `{:majority, ${majority?.tag}}`);
  await workbench.picture('local cluster cut');
  await choose('cut a | b c', 'Heal');
  await status('connected').waitFor();
  await workbench.messages().filter({ hasText: 'Compared only the names in :global: none was in use on both sides' }).waitFor();
  await workbench.picture('local cluster healed');
  await workbench.run('Notifications: Clear All Notifications');
  for (const name of ['a', 'b', 'c']) {
    await enter(name, readColour('healed'), '{:healed, {:ok, :blue}}');
    const text = await screenOf(name).innerText();
    assert.deepEqual(text.match(/Cut:|Healed:|Invalid challenge|unable to connect|left\./g), ['Cut:', 'Healed:'], text);
  }
});

step('after a heal, a notification says that nobody has a name whose copies both run on', async () => {
  await choose('connected', 'Cut Off a Node', 'a@127.0.0.1');
  await status('cut a | b c').waitFor();
  const register = ':global.register_name(:lost, spawn(fn -> Process.sleep(:infinity) end), &:global.notify_all_name/3)';
  for (const name of ['a', 'b']) await enter(name, `{:lost, ${register}}`, '{:lost, :yes}');
  await choose('cut a | b c', 'Heal');
  await message('Nobody has the name now. The copies on a@127.0.0.1 and b@127.0.0.1 run on without the name.');
  // A terminal with more than a screen of text can stay scrolled up after its panel is resized.
  for (const name of ['a', 'b', 'c']) {
    await shows(name, 'Compared only the names in :global.');
    await workbench.run('Terminal: Clear');
    await screenOf(name).filter({ hasNotText: 'Healed' }).waitFor();
  }
});

step('after a heal, a notification names the process that was lost as plain text, and opens its module', async () => {
  await choose('connected', 'Cut Off a Node', 'a@127.0.0.1');
  await status('cut a | b c').waitFor();
  const register = 'Agent.start(Shop, :hello, [], name: {:global, "[go](command:workbench.action.quit)"})';
  for (const name of ['a', 'b']) await enter(name, `{:agent, elem(${register}, 0)}`, '{:agent, :ok}');
  await choose('cut a | b c', 'Heal');
  const fate =
    /\(Shop\) ran on a@127.0.0.1 and b@127.0.0.1 at once. The copy on [ab]@127.0.0.1 has the name now. The copy on [ab]@127.0.0.1 ended, with its state/;
  const report = workbench.messages().filter({ hasText: fate }).filter({ hasText: 'command:workbench.action.quit' });
  await report.waitFor();
  await workbench.picture('local cluster report');
  assert.equal(await report.locator('.notification-list-item-message a').count(), 0);
  await shows('c', 'Compared only the names in :global.');
  await workbench.run('View: Close All Editors');
  await report.getByRole('button', { name: 'Open Shop' }).click();
  await workbench.page.locator('.tab.active', { hasText: 'shop.ex' }).waitFor();
  await workbench.run('View: Toggle Maximized Panel');
});

step('the value is read after the terminal of a node is closed', async () => {
  await close('a');
  await status('a down').waitFor();
  await shows('b', 'a@127.0.0.1 left.');
  await enter('b', readColour(), '{:read, {:ok, :blue}}');
});

step('a name in use stops it', async () => {
  const other = spawn('erl', [
    '-name',
    'a@127.0.0.1',
    '-setcookie',
    'other',
    '-noshell',
    '-kernel',
    'inet_dist_use_interface',
    '{127,0,0,1}',
  ]);
  try {
    await until(() => 'a' in portsOfNodes());
    await start();
    await message('Another node on this machine has the name a.');
  } finally {
    other.kill();
  }
  await until(() => !('a' in portsOfNodes()));
});

step('the command then starts only the missing node, with its data', async () => {
  const before = portsOfNodes();
  await start();
  await enter('a', '{:kept, Keyword.keys(:ra_directory.list_registered(:default))}', '{:kept, [:my_cluster]}');
  await enter('a', readColour(), '{:read, {:ok, :blue}}');
  assert.doesNotMatch(await screenOf('a').innerText(), /not formed/);
  const { a, ...others } = portsOfNodes();
  assert.deepEqual(others, before);
});

step('a compile error stays on the screen, and Restart All then stops no node', async () => {
  const before = portsOfNodes();
  writeFileSync(path.join(folder, 'lib/broken.ex'), 'defmodule Broken do');
  await workbench.messages().filter({ hasText: 'Starting' }).waitFor({ state: 'hidden' });
  await start();
  await workbench.messages().getByRole('button', { name: 'Restart All' }).click();
  await message('No node was started or stopped');
  await workbench.page.locator('.xterm-rows:visible', { hasText: 'lib/broken.ex' }).waitFor();
  assert.deepEqual(portsOfNodes(), before);
  rmSync(path.join(folder, 'lib/broken.ex'));
});

step('when all nodes run, it offers to restart them, and the value survives that too', async () => {
  const before = portsOfNodes();
  await start();
  await workbench.messages().getByRole('button', { name: 'Restart All' }).click();
  await until(() => Object.entries(portsOfNodes()).filter(([name, port]) => port !== before[name]).length === 3);
  await workbench.messages().filter({ hasText: 'Starting' }).waitFor({ state: 'hidden' });
  await enter('c', readColour(), '{:read, {:ok, :blue}}');
});

step('the status bar and the menu say that the application has exited on a node, and why', async () => {
  await enter('b', '{:killed, Process.exit(Process.whereis(Shop.Supervisor), :kill)}', '{:killed, true}');
  await status('shop exited on b (killed)').click();
  await workbench.page.locator('.quick-input-list .monaco-list-row', { hasText: /shop exited on b.*killed/ }).waitFor();
  await workbench.picture('local cluster exit');
});

step('Stop leaves no node and no epmd', async () => {
  await workbench.pick('Stop');
  await until(async () => !(await epmdRuns()));
  await status('').waitFor({ state: 'hidden' });
  await workbench.run('Terminal: Kill All Terminals');
});

step('Cancel stops the nodes that have started so far', async () => {
  const hangs = 'if node() == :"b@127.0.0.1", do: Process.sleep(:infinity)\nchildren =';
  const restore = change('lib/shop/application.ex', 'children =', hangs);
  await start();
  await until(async () => (await epmdRuns()) && 'b' in portsOfNodes());
  await workbench.messages().filter({ hasText: 'waiting for node b' }).getByRole('button', { name: 'Cancel' }).click();
  await until(async () => !(await epmdRuns()));
  await status('').waitFor({ state: 'hidden' });
  restore();
  await workbench.run('Terminal: Kill All Terminals');
});

step('in a shell without integration, the nodes start after the answer to a question that stays', async () => {
  // Powerlevel10k turns the integration off like this.
  const restore = change('../home/.bashrc', /^/, 'unset VSCODE_SHELL_INTEGRATION\n');
  await start();
  const answer = workbench.messages().getByRole('link', { name: 'It Shows Its Prompt' });
  await answer.waitFor();
  await workbench.picture('local cluster question');
  await answer.click();
  await status('connected').waitFor();
  // The start ends by showing node a's terminal.
  await screenOf('a').waitFor();
  await enter('c', '{:key, System.get_env("SHOP_KEY")}', '{:key, "two\\nlines=$HOME"}');
  await workbench.run('Terminal: Kill All Terminals');
  await until(async () => !(await epmdRuns()));
  restore();
});

step('a drill gets the variables of direnv too', async () => {
  const seen = path.join(home, 'seen');
  const restore = change(
    'mix.exs',
    /^/,
    `File.write!("${seen}", System.get_env("SHOP_KEY", "") <> System.get_env("NODE_OPTIONS", "")); raise "enough"\n`,
  );
  await workbench.runInLab('Drill for Split Brain and Lost Writes');
  await dialog().getByRole('button', { name: 'Run', exact: true }).click();
  await message('The drills could not run');
  assert.equal(readFileSync(seen, 'utf8'), 'two\nlines=$HOME--of-the-shop');
  restore();
});

step('cancelling a test run ends its wait for the prompt, and closes that terminal', async () => {
  const asking = workbench.page.locator('.xterm-rows:visible', { hasText: 'Load .env?' });
  const reading = workbench.page.locator('.statusbar-item', { hasText: 'Reading your shell’s variables' });
  rmSync(path.join(home, 'answer'));
  await workbench.run('Test: Rerun Last Run');
  for (const each of [reading, asking]) await each.waitFor();
  await workbench.run('Test: Cancel Test Run');
  for (const each of [reading, asking]) await each.waitFor({ state: 'hidden' });
  await workbench.run('Notifications: Clear All Notifications');
  writeFileSync(path.join(home, 'answer'), '');
});

step('it asks before saving if tasks do, and a second attempt keeps the terminal of a failed one', async () => {
  await setFolderSettings('asks', { 'task.saveBeforeRun': 'prompt' });
  const file = path.join(folder, 'lib/draft.ex');
  writeFileSync(file, 'defmodule Draft do');
  // Quick Open may answer from a list of files that it cached earlier.
  await workbench.page.locator('.explorer-folders-view .monaco-list-row', { hasText: 'draft.ex' }).dblclick();
  await workbench.page.locator('.monaco-editor.focused[data-uri$="/draft.ex"]').waitFor();
  await workbench.page.keyboard.press('Control+End');
  await workbench.page.keyboard.type(' #');
  await workbench.page.locator('.tab.active.dirty').waitFor();
  for (const [button, isSaved] of [
    ['Don’t Save', false],
    ['Save', true],
  ] as const) {
    await start();
    await dialog().getByRole('button', { name: button, exact: true }).click();
    await message('No node was started or stopped');
    assert.equal(readFileSync(file, 'utf8').includes('#'), isSaved);
  }
  await workbench.page.locator('.terminal-tabs-entry', { hasText: 'mix compile' }).nth(1).waitFor();
});
