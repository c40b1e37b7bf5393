/** What a terminal of *Start a Local Cluster* says. test/e2e runs the command itself. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import test from 'node:test';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { names } from '../../client/src/cluster/cluster.node';
import { findStartedNode, killStartedNode, markOf } from '../../client/src/cluster/started-nodes.node';
import { codeForOption } from '../../design/code/code';
import { read, write } from '../cli/netsplit';
import { freePort } from '../support/free-port';
import { temporaryDirectory } from '../support/lab';
import { localNodes } from '../support/local-nodes';
import { mixNew } from '../support/mix-new';
import { fetchRa, raFolder, raPath, withRa } from '../support/ra';
import { fetchStandIn } from '../support/stand-ins';

const pristine = mixNew(temporaryDirectory(), 'shop', '--sup');

function newProject(): string {
  const cwd = temporaryDirectory();
  cpSync(pristine, cwd, { recursive: true });
  return cwd;
}

/** Only what the node reads of Phoenix endpoints. `Shop.Web` has node a's PORT, and `busy` is the next port that it tries. */
const endpoints = (busy: number) => ({
  'config/runtime.exs': `import Config
config :shop, Shop.Admin, http: [:inet6, port: 4000, ip: {127, 0, 0, 2}], https: [port: 4443], url: [port: 4443], check_origin: ["//localhost:4000", "//x:1"]
config :shop, Shop.Off, http: [port: 1], server: false
config :shop, Shop.Web, http: [port: ${busy - 100}], url: [port: 443]
config :shop, Shop.Client, http: [port: 80]
`,
  'lib/endpoints.ex': 'for name <- [Shop.Admin, Shop.Off, Shop.Web], do: defmodule(name, do: def(struct_url, do: %URI{}))\n',
});
const warn = (node: string) => `Logger.warning(~s([libcluster:shop] unable to connect to :"#{"${node}"}"))`;

test('nodes without discovery are connected, endpoints get free ports, and a node halts with its owner', async (t) => {
  const cwd = newProject();
  const busy = createServer().listen(0, '127.0.0.2');
  await once(busy, 'listening');
  t.after(() => busy.close());
  const { port } = busy.address() as AddressInfo;
  write(cwd, endpoints(port));
  const { start } = await localNodes(t, cwd);
  const [a, b] = [await start('a', `${port - 100}`), await start('b')];
  for (const node of [a, b]) assert.deepEqual(await node.owner.boot, { isReady: true });
  for (const node of [a, b]) node.owner.send('connect');
  a.enter(
    'IO.puts(inspect(Enum.sort(Application.get_all_env(:shop)), width: :infinity)); {:serves, Application.get_env(:phoenix, :serve_endpoints)}',
  );
  const settings = await a.shows('{:serves, true}');
  const [http = 0, https = 0] = [/:inet6, \{:port, (\d+)/, /https: \[port: (\d+)/].map((pattern) => Number(pattern.exec(settings)?.[1]));
  assert.ok(http > port && https >= port + 100, settings);
  for (const part of [
    `{:ip, {127, 0, 0, 2}}], https: [port: ${https}], url: [port: ${https}], check_origin: ["//localhost:${http}", "//x:1"]]`,
    'Shop.Client, [http: [port: 80]]',
    'Shop.Off, [http: [port: 1], server: false]',
    `Shop.Web, [http: [port: ${port - 100}], url: [port: 443]]`,
  ])
    assert.ok(settings.includes(part), `No ${part} in ${settings}`);

  a.enter(`require Logger; ${warn('c@127.0.0.1')}; ${warn('other@127.0.0.1')}`);
  assert.doesNotMatch(await a.shows('unable to connect to :"other@127.0.0.1"'), /unable to connect to :"c@/);

  for (const node of [a, b]) await node.shows('Netsplit cannot connect to c@127.0.0.1');
  for (const node of [a, b]) assert.equal((await node.shows('does not test your discovery')).match(/Netsplit connected/g)?.length, 1);
  a.owner.close();
  assert.equal((await a.ended)[0], 0);
});

/** An application that sets its own cookie, and keeps dialling all nodes. */
const dialling = `Node.set_cookie(:of_the_user)
nodes = Enum.map(String.split(System.fetch_env!("CLUSTER_NODES"), ","), &String.to_atom/1)
spawn(fn -> for _ <- Stream.interval(50), do: Enum.each(nodes, &Node.connect/1) end)
Supervisor.start_link(children, opts)`;

test('a cut holds against discovery and a restart, never parts the majority, and is said once', async (t) => {
  const cwd = newProject();
  write(cwd, {
    'lib/shop/application.ex': read(cwd, 'lib/shop/application.ex').replace('Supervisor.start_link(children, opts)', dialling),
  });
  const { cluster, start, until } = await localNodes(t, cwd);
  const peers = () => names.map((name) => cluster.nodes.get(name)?.peers.length).join();
  const nodes = await Promise.all(names.map((name) => start(name)));
  await Promise.all(nodes.map(({ owner }) => owner.boot));
  await until(() => cluster.canCut);
  for (const node of nodes) node.enter('{:mark, :global.sync()}');
  const marks = await Promise.all(nodes.map((node) => node.shows('{:mark, :ok}')));

  const rounds = 6;
  for (let round = 0; round < rounds; round++) {
    const off = round % 3;
    await cluster.cut(names[off] ?? '');
    nodes[off]?.enter(`{:dialled, ${round}, Enum.map(~w(a b c), &Node.connect(:"#{&1}@127.0.0.1")) -- [true]}`);
    await nodes[off]?.shows(`{:dialled, ${round}, [false, false]}`);
    assert.equal(peers(), names.map((_name, index) => (index === off ? 0 : 1)).join());
    await cluster.heal();
    assert.equal(peers(), '2,2,2');
  }
  for (const [index, node] of nodes.entries()) {
    node.enter('{:end, :global.register_name(node(), self()), Node.get_cookie(), Enum.map(Node.list(), &:erlang.get_cookie/1)}');
    const said = (await node.shows('{:end, :yes, :of_the_user, [:of_the_user, :of_the_user]}')).slice(marks[index]?.length);
    assert.deepEqual(said.match(/(?<=\[netsplit\] )(?!Compared )\S+/g), Array(rounds).fill(['Cut:', 'Healed:']).flat());
    assert.doesNotMatch(said, /Invalid challenge/);
    if (names[index] === 'b')
      for (const line of read('.', 'docs/snippets.md').match(/^\[netsplit\] (?:Cut|Healed).*/gm) ?? assert.fail())
        assert.ok(said.includes(line), line);
  }

  await cluster.cut('a');
  await nodes[1]?.stop();
  await until(() => cluster.down.join() === 'b');
  const b = await start('b');
  await b.shows('The cut still holds: a@127.0.0.1 | b@127.0.0.1 c@127.0.0.1');
  await b.owner.boot;
  await until(() => peers() === '0,1,1');
  await cluster.heal();
  assert.equal(peers(), '2,2,2');

  // The BREAK menu pauses a VM too. The others must give up on it, and resume `:global`.
  await cluster.cut('c');
  nodes[2]?.pause();
  await assert.rejects(cluster.heal(), /No reply from c@127\.0\.0\.1\. /);
  b.enter('{:resumed, :global.register_name(:resumed, self())}');
  assert.match(await b.shows('{:resumed, :yes}'), /Not healed: c@127\.0\.0\.1/);
});

test('a boot that fails on a fixed port, or on Node.start, names that cause', async (t) => {
  const cwd = newProject();
  const named = 'if System.get_env("PORT") == "4003", do: {:ok, _} = Node.start(:"shop@127.0.0.1")';
  const listen = `${named}\nwith {:ok, _} <- :gen_tcp.listen(${await freePort()}, ip: {127, 0, 0, 1}), do: Supervisor.start_link(children, opts)`;
  write(cwd, { 'lib/shop/application.ex': read(cwd, 'lib/shop/application.ex').replace('Supervisor.start_link(children, opts)', listen) });
  const { start } = await localNodes(t, cwd);
  assert.doesNotMatch(await (await start('a')).shows('iex(a@127.0.0.1)'), /in use/);
  const b = await start('b');
  await b.shows('A port is in use.');
  assert.equal((await b.ended)[0], 1);
  assert.match((await (await start('c', '4003')).owner.boot).cause ?? '', /^The application calls Node\.start/);
});

test('an application that waits for its peer at boot is connected', async (t) => {
  const cwd = newProject();
  const wait = ':net_kernel.monitor_nodes(true)\nIO.puts("waiting")\nreceive do: ({:nodeup, _} -> Supervisor.start_link(children, opts))';
  write(cwd, { 'lib/shop/application.ex': read(cwd, 'lib/shop/application.ex').replace('Supervisor.start_link(children, opts)', wait) });
  const { start } = await localNodes(t, cwd);
  const nodes = [await start('a'), await start('b')];
  for (const node of nodes) await node.shows('waiting');
  for (const node of nodes) node.owner.send('connect');
  for (const node of nodes) assert.deepEqual(await node.owner.boot, { isReady: true });
});

test('only a VM with our mark is found and killed', async (t) => {
  const node = `test-${process.pid}@127.0.0.1`;
  async function vmWith(flags: string) {
    const vm = spawn('erl', ['+S', '1', '-noshell', ...flags.split(' '), '-eval', 'io:format("up")']);
    t.after(() => vm.kill('SIGKILL'));
    await once(vm.stdout, 'data');
    return vm;
  }
  await vmWith(`-stranger ${node}`);
  assert.equal(await findStartedNode(node), undefined);
  const ours = await vmWith(markOf(node, true));
  const found = await findStartedNode(node);
  assert.deepEqual(found, { pids: [ours.pid], ownsEpmd: true });
  killStartedNode(found);
  assert.deepEqual(await once(ours, 'exit'), [null, 'SIGKILL']);
});

test('the first node shows the call for each store that is not formed, and for no other', withRa, async (t) => {
  const cwd = newProject();
  for (const [option, name] of [
    ['ra', 'one'],
    ['ra', 'two'],
    ['khepri', 'settings'],
    ['mnesia', 'table'],
  ] as const)
    write(
      cwd,
      Object.fromEntries(codeForOption(option, 'other', name, await mixProjectAt(cwd)).files.map((file) => [file.path, file.text])),
    );
  fetchRa(cwd);
  fetchStandIn(cwd, 'libcluster');
  const khepri = readdirSync(raFolder).filter((name) => /^(?:khepri|horus)-/.test(name));
  const local = khepri.map((name) => `{:${name.split('-')[0]}, path: "vendor/${name}", compile: "true"}`);
  write(cwd, { 'mix.exs': read(cwd, 'mix.exs').replace(/\{:khepri, "[^"]+"\}/, local.join(', ')) });
  const { start } = await localNodes(t, cwd, { PATH: raPath });
  const callsIn = (output: string) => output.match(/(?<=once: |other node: )Shop\.\S+/g);

  const first = await start('a');
  const others = [await start('b'), await start('c')];
  assert.deepEqual(callsIn(await first.shows('once: Shop.Two.Raft.form()')), [
    'Shop.One.Raft.form()',
    'Shop.Settings.form()',
    'Shop.Settings.join(:"a@127.0.0.1")',
    'Shop.Table.form()',
    'Shop.Two.Raft.form()',
  ]);
  first.enter('{:formed, elem(Shop.One.Raft.form(), 0), Shop.Settings.form(), Shop.Table.form()}');
  await first.shows('{:formed, :ok, :ok, :ok}');
  await first.stop();
  for (const node of others) assert.equal(callsIn(await node.shows('a@127.0.0.1 left.')), null);
  assert.deepEqual(callsIn(await (await start('a')).shows('once: Shop.Two.Raft.form()')), ['Shop.Two.Raft.form()']);
});
