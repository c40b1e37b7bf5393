/** Builds `shop` with `mix release`, and runs its nodes on 127.0.0.1 with an epmd of their own. */
import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '../../support/free-port';
import { raEnv } from '../../support/ra';
import * as beam from '../beam';

export const cookie = 'cookie-that-must-not-be-printed';
export const nodeName = (name: string) => `${name}@127.0.0.1`;

/** Resolves with the child's output once it includes `text`. Rejects if the child exits first. */
export function waitForOutput(child: ChildProcess, text: string): Promise<string> {
  let output = '';
  return new Promise((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (data) => (output += data).includes(text) && resolve(output));
    child.on('exit', () => reject(new Error(output)));
  });
}

export async function buildRelease() {
  const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-probe-'));
  cpSync('test/elixir/probe/shop', folder, { recursive: true });
  beam.run('mix', ['release'], folder, { MIX_ENV: 'prod', ...raEnv });

  const bin = path.join(folder, '_build/prod/rel/shop/bin/shop');
  const port = String(await freePort());
  const epmd = spawn('epmd', ['-address', '127.0.0.1', '-port', port], { stdio: 'ignore' });
  const children: ChildProcess[] = [epmd];
  while (spawnSync('epmd', ['-port', port, '-names']).status !== 0) await new Promise(setImmediate);

  const environment = (name: string, flags = '') => ({
    ...process.env,
    PATH: raEnv.PATH,
    RELEASE_DISTRIBUTION: 'name',
    RELEASE_NODE: nodeName(name),
    RELEASE_COOKIE: cookie,
    RELEASE_MODE: 'interactive',
    ERL_EPMD_PORT: port,
    // Otherwise `:global` sometimes drops the links within the majority of a cut too.
    ERL_AFLAGS: `+S 2 ${beam.noSpinning} -start_epmd false -kernel inet_dist_use_interface {127,0,0,1} prevent_overlapping_partitions false ${flags}`,
  });

  async function run(name: string, command: string, args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await promisify(execFile)(command, args, { env: environment(name), timeout: 120_000 });
    return stdout + stderr;
  }

  return {
    bin,
    /** `wrapper` is a command that runs the release, such as `faketime`. */
    async start(name: string, flags = '', wrapper: readonly string[] = []): Promise<ChildProcess> {
      const cwd = path.join(folder, name);
      mkdirSync(cwd);
      const [command = '', ...args] = [...wrapper, bin, 'start'];
      const child = spawn(command, args, { cwd, env: environment(name, flags) });
      children.push(child);
      await waitForOutput(child, 'ready');
      return child;
    },
    /** A remote shell that stays attached. It needs a terminal, which `script` gives it. */
    shell(name: string): ChildProcess {
      const child = spawn('script', ['-qec', `exec ${bin} remote`, '/dev/null'], { env: { ...environment(name), TERM: 'xterm' } });
      children.push(child);
      return child;
    },
    rpc: (name: string, code: string) => run(name, bin, ['rpc', code]),
    sh: (name: string, command: string) => run(name, 'sh', ['-c', command]),
    async stop(): Promise<void> {
      const running = children.filter((child) => child.exitCode === null && child.signalCode === null);
      const exits = running.map((child) => once(child, 'exit'));
      for (const child of running) {
        child.stdin?.end();
        child.kill('SIGKILL');
      }
      await Promise.all(exits);
      rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
