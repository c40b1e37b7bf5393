/** What a terminal of *Start a Local Cluster* says. test/e2e runs the command itself. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { mixProjectAt } from '../../cli/src/design/mix-project';
import { codeForOption } from '../../design/code/code';
import { directory, read, write } from '../cli/netsplit';
import { freePort } from '../support/free-port';
import { fetchRa, raFolder, raPath, withRa } from '../support/ra';
import { fetchStandIn } from '../support/stand-ins';
import { run } from './beam';

const script = path.resolve('client/local-node.exs');
const names = ['a', 'b', 'c'];

const stops: (() => unknown)[] = [];

function newProject(t: TestContext): string {
  // Hooks run in this order, and the nodes must stop before their folder is removed.
  t.after(() => Promise.all(stops.splice(0).map((stop) => stop())));
  const parent = directory(t, {});
  run('mix', ['new', 'shop', '--sup'], parent);
  return path.join(parent, 'shop');
}

/** Starts an epmd of the test's own, and returns a function that starts a node. */
async function nodesOf(cwd: string, PATH = process.env.PATH) {
  const env = {
    ...process.env,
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
  return (name: string, PORT = '4001') => {
    const args = ['--name', `${name}@127.0.0.1`, '-S', 'mix', 'run', '--no-compile', '--no-start', script];
    const iex = spawn('iex', args, { cwd, env: { ...env, PORT } });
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
    return { shows, stop, ended, enter: (code: string) => iex.stdin.write(`${code}\n`) };
  };
}

const endpoint = (port: string) => ({ 'config/runtime.exs': `import Config\nconfig :shop, ShopWeb.Endpoint, http: [port: ${port}]\n` });
const askServes = '{:serves, Application.get_env(:phoenix, :serve_endpoints)}';

test('nodes without discovery stay alone and say so, and only an endpoint that reads PORT is served', async (t) => {
  const cwd = newProject(t);
  write(cwd, endpoint('4001'));
  const start = await nodesOf(cwd);
  const [a, b] = [start('a'), start('b', '4002')];
  a.enter(askServes);
  b.enter(askServes);
  await a.shows('{:serves, true}');
  await b.shows('{:serves, nil}');
  for (const node of [a, b]) assert.doesNotMatch(await node.shows('is alone. Nothing connects the nodes in development.'), /joined/);
});

test('an application with a fixed port names that cause on the second node', async (t) => {
  const cwd = newProject(t);
  const listen = `with {:ok, _} <- :gen_tcp.listen(${await freePort()}, ip: {127, 0, 0, 1}), do: Supervisor.start_link(children, opts)`;
  write(cwd, { 'lib/shop/application.ex': read(cwd, 'lib/shop/application.ex').replace('Supervisor.start_link(children, opts)', listen) });
  const start = await nodesOf(cwd);
  assert.doesNotMatch(await start('a').shows('iex(a@127.0.0.1)'), /in use/);
  const b = start('b');
  await b.shows('A port is in use.');
  assert.equal((await b.ended)[0], 1);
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

  const first = start('a');
  const others = [start('b'), start('c')];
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
  assert.deepEqual(callsIn(await start('a').shows('once: Shop.Two.Raft.form()')), ['Shop.Two.Raft.form()']);
});
