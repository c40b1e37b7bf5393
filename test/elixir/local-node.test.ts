/** What a terminal of *Start a Local Cluster* says. test/e2e runs the command itself. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { createOwner } from '../../client/src/cluster/owner.node';
import { findStartedNode, killStartedNode, markOf } from '../../client/src/cluster/started-nodes.node';
import { codeForOption } from '../../design/code/code';
import { directory, read, write } from '../cli/netsplit';
import { freePort } from '../support/free-port';
import { temporaryDirectory } from '../support/lab';
import { quickCompiling } from '../support/quick-compiling';
import { fetchRa, raFolder, raPath, withRa } from '../support/ra';
import { fetchStandIn } from '../support/stand-ins';
import { run } from './beam';

const scripts = path.resolve('client/local-cluster');
const names = ['a', 'b', 'c'];

const pristine = temporaryDirectory();
run('mix', ['new', 'shop', '--sup'], pristine);

const stops: (() => unknown)[] = [];

function newProject(t: TestContext): string {
  // Hooks run in this order, and the nodes must stop before their folder is removed.
  t.after(() => Promise.all(stops.splice(0).map((stop) => stop())));
  const cwd = path.join(directory(t, {}), 'shop');
  cpSync(path.join(pristine, 'shop'), cwd, { recursive: true });
  return cwd;
}

/** Starts an epmd of the test's own, and returns a function that starts a node. */
async function nodesOf(cwd: string, PATH = process.env.PATH) {
  const env = {
    ...process.env,
    ...quickCompiling,
    PATH,
    CLUSTER_NODES: names.map((name) => `${name}@127.0.0.1`).join(),
    ERL_AFLAGS: '+sbwt none +sbwtdcpu none +sbwtdio none -setcookie test -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}',
    ERL_EPMD_ADDRESS: '127.0.0.1',
    ERL_EPMD_PORT: String(await freePort()),
    MIX_ENV: 'dev',
  };
  const epmd = spawn('epmd', { env });
  stops.push(() => epmd.kill());
  run('mix', ['compile'], cwd, env);
  return async (name: string, PORT = '4001') => {
    const owner = await createOwner();
    stops.push(owner.close);
    const mix = ['-S', 'mix', 'run', '--no-compile', '--no-start', `${scripts}/node.exs`];
    const iex = spawn('iex', ['--name', `${name}@127.0.0.1`, '-r', `${scripts}/owner.exs`, ...mix], {
      cwd,
      env: { ...env, PORT, NETSPLIT_OWNER: owner.address },
    });
    const ended = once(iex, 'close');
    let output = '';
    for (const stream of [iex.stdout, iex.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => iex.emit('output', (output += text)));
    const stop = () => {
      iex.kill('SIGKILL');
      return ended;
    };
    stops.push(stop);
    async function shows(text: string): Promise<string> {
      const signal = AbortSignal.timeout(120_000);
      while (!output.includes(text)) await once(iex, 'output', { signal }).catch(() => assert.fail(`No “${text}” in:\n${output}`));
      return output;
    }
    return { owner, shows, stop, ended, enter: (code: string) => iex.stdin.write(`${code}\n`) };
  };
}

const endpoint = {
  'config/runtime.exs': 'import Config\nconfig :shop, ShopWeb.Endpoint, http: [port: 4001]\nconfig :shop, Shop.Client, http: [port: 80]\n',
  'lib/endpoint.ex': 'defmodule ShopWeb.Endpoint do\n  def struct_url, do: %URI{}\nend\n',
};
const askServes = '{:serves, Application.get_env(:phoenix, :serve_endpoints)}';
const warn = (node: string) => `Logger.warning(~s([libcluster:shop] unable to connect to :"#{"${node}"}"))`;

test('nodes without discovery are connected, only an endpoint on PORT is served, and a node halts with its owner', async (t) => {
  const cwd = newProject(t);
  write(cwd, endpoint);
  const start = await nodesOf(cwd);
  const [a, b] = [await start('a'), await start('b', '4002')];
  for (const node of [a, b]) assert.deepEqual(await node.owner.boot, { isReady: true });
  for (const node of [a, b]) node.owner.connect();
  for (const node of [a, b]) node.enter(askServes);
  assert.doesNotMatch(await a.shows('{:serves, true}'), /stays off/);
  assert.match(await b.shows('{:serves, nil}'), /ShopWeb\.Endpoint stays off: its http port is 4001 on every node/);

  a.enter(`require Logger; ${warn('c@127.0.0.1')}; ${warn('other@127.0.0.1')}`);
  assert.doesNotMatch(await a.shows('unable to connect to :"other@127.0.0.1"'), /unable to connect to :"c@/);

  for (const node of [a, b]) await node.shows('Netsplit cannot connect to c@127.0.0.1');
  for (const node of [a, b]) assert.equal((await node.shows('does not test your discovery')).match(/Netsplit connected/g)?.length, 1);
  a.owner.close();
  assert.equal((await a.ended)[0], 0);
});

test('a boot that fails on a fixed port, or on Node.start, names that cause', async (t) => {
  const cwd = newProject(t);
  const named = 'if System.get_env("PORT") == "4003", do: {:ok, _} = Node.start(:"shop@127.0.0.1")';
  const listen = `${named}\nwith {:ok, _} <- :gen_tcp.listen(${await freePort()}, ip: {127, 0, 0, 1}), do: Supervisor.start_link(children, opts)`;
  write(cwd, { 'lib/shop/application.ex': read(cwd, 'lib/shop/application.ex').replace('Supervisor.start_link(children, opts)', listen) });
  const start = await nodesOf(cwd);
  assert.doesNotMatch(await (await start('a')).shows('iex(a@127.0.0.1)'), /in use/);
  const b = await start('b');
  await b.shows('A port is in use.');
  assert.equal((await b.ended)[0], 1);
  assert.match((await (await start('c', '4003')).owner.boot).cause ?? '', /^The application calls Node\.start/);
});

test('an application that waits for its peer at boot is connected', async (t) => {
  const cwd = newProject(t);
  const wait = ':net_kernel.monitor_nodes(true)\nIO.puts("waiting")\nreceive do: ({:nodeup, _} -> Supervisor.start_link(children, opts))';
  write(cwd, { 'lib/shop/application.ex': read(cwd, 'lib/shop/application.ex').replace('Supervisor.start_link(children, opts)', wait) });
  const start = await nodesOf(cwd);
  const nodes = [await start('a'), await start('b')];
  for (const node of nodes) await node.shows('waiting');
  for (const node of nodes) node.owner.connect();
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
  const cwd = newProject(t);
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
  const start = await nodesOf(cwd, raPath);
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
