/** Runs the nodes of a local cluster without VS Code, with the extension's own classes and scripts. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { Cluster, names, nodeOf } from '../../client/src/cluster/cluster.node';
import { createOwner, type HealReport } from '../../client/src/cluster/owner.node';
import { noSpinning, run } from '../elixir/beam';
import { freePort } from './free-port';
import { quickCompiling } from './quick-compiling';

const scripts = path.resolve('client/local-cluster');
const timeoutMs = 120_000;

/** Compiles the project in `cwd`, and starts an epmd of the test's own. All processes end with the test. */
export async function localNodes(t: TestContext, cwd: string, variables: NodeJS.ProcessEnv = {}) {
  const env = {
    ...process.env,
    ...quickCompiling,
    CLUSTER_NODES: names.map(nodeOf).join(),
    ERL_AFLAGS: `${noSpinning} -setcookie test -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}`,
    ERL_EPMD_ADDRESS: '127.0.0.1',
    ERL_EPMD_PORT: String(await freePort()),
    MIX_ENV: 'dev',
    ...variables,
  };
  const cluster = new Cluster();
  /** A timeout in `until` prints the output of every shell. */
  const terminals: (() => string)[] = [];
  const epmd = spawn('epmd', { env });
  t.after(() => epmd.kill());
  run('mix', ['compile'], cwd, env);

  function iex(name: string, args: readonly string[] = [], own: NodeJS.ProcessEnv = {}) {
    const child = spawn('iex', ['--name', nodeOf(name), ...args], { cwd, env: { ...env, ...own } });
    const ended = once(child, 'close');
    let output = '';
    terminals.push(() => `${name}:\n${output}`);
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => child.emit('output', (output += text)));
    const stop = () => {
      child.kill('SIGKILL');
      return ended;
    };
    t.after(stop);
    async function shows(text: string): Promise<string> {
      const signal = AbortSignal.timeout(timeoutMs);
      while (!output.includes(text)) await once(child, 'output', { signal }).catch(() => assert.fail(`No “${text}” in:\n${output}`));
      return output;
    }
    return { shows, stop, ended, pause: () => child.kill('SIGSTOP'), enter: (code: string) => child.stdin.write(`${code}\n`) };
  }

  async function start(name: string, PORT = '4001') {
    const owner = await createOwner();
    t.after(owner.close);
    const args = ['-r', `${scripts}/owner.exs`, '-S', 'mix', 'run', '--no-compile', '--no-start', `${scripts}/node.exs`];
    return { owner, ...iex(name, args, { PORT, ...cluster.add(name, owner) }) };
  }

  async function until(isTrue: () => boolean): Promise<void> {
    const signal = AbortSignal.timeout(timeoutMs);
    const fail = () => assert.fail([`Never true: ${isTrue}`, ...terminals.map((shown) => shown())].join('\n'));
    while (!isTrue()) await once(cluster, 'change', { signal }).catch(fail);
  }

  /** Boots the three nodes apart, and then connects them. */
  async function startAll() {
    const boot = async (name: string) => {
      const node = await start(name, String(await freePort()));
      assert.ok((await node.owner.boot).isReady, await node.shows(''));
      return node;
    };
    const nodes = await Promise.all([boot('a'), boot('b'), boot('c')]);
    nodes[0].enter('for name <- ~w(b c), do: Node.connect(:"#{name}@127.0.0.1")');
    await until(() => cluster.canCut);
    for (const node of nodes) node.enter('{:synced, :global.sync()}');
    for (const node of nodes) await node.shows('{:synced, :ok}');
    return nodes;
  }

  async function heal(): Promise<HealReport> {
    const [[report]] = await Promise.all([once(cluster, 'healed', { signal: AbortSignal.timeout(timeoutMs) }), cluster.heal()]);
    return report;
  }

  return { cluster, iex, start, startAll, until, heal };
}
