// npm run bench -- drill [--compare COMMAND | --release CLI] [PROJECT…]: the time and memory of `netsplit drill` with all default scenarios.
import assert from 'node:assert/strict';
import { cpSync, existsSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { labEnv, mixExs, temporaryDirectory } from '../support/lab';
import { commitAndTag } from '../support/lab-versions';
import { timed, timedNetsplit } from './timed';

const limits = { ratio: 0.5, ofRelease: 1.2, megabytes: 300 };
/** The flags of each run, and its time limit as a multiple of the first run's time. */
const runs: readonly (readonly [string, number?])[] = [
  ['--nodes 3'],
  ['--nodes 3 --offline', 1.1],
  ['--nodes 3 --explore', 2],
  ['--nodes 3 --explore --from HEAD', 1.5],
  ['--nodes 9'],
];
const header = `| Project | Flags | Result | Time | Peak memory | Compared | Ratio |\n${'| --- '.repeat(7)}|`;

/** Writes a project with one `:global` process that any node can take over. It passes every scenario, so that none ends early. */
function generatedProject(): string {
  return commitAndTag('v1', {
    '.gitignore': '_build\n',
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
    'lib/shop.ex': `defmodule Shop do
      def start(_, _), do: Supervisor.start_link([Shop.Keeper], strategy: :one_for_one)
    end

    defmodule Shop.Billing do
      use GenServer
      def init(_), do: {:ok, nil}
      def price(sku), do: GenServer.call({:global, __MODULE__}, {:price, sku})
      def order(sku), do: GenServer.cast({:global, __MODULE__}, {:order, sku})
      def handle_call({:price, _}, _, nil), do: {:reply, 1, nil}
      def handle_cast({:order, _}, nil), do: {:noreply, nil}
    end

    defmodule Shop.Keeper do
      use GenServer
      def start_link(_), do: GenServer.start_link(__MODULE__, nil)
      def init(_), do: {:ok, claim()}
      def handle_info({:DOWN, _, _, _, _}, _), do: {:noreply, claim()}

      defp claim do
        case GenServer.start(Shop.Billing, nil, name: {:global, Shop.Billing}) do
          {:ok, pid} -> Process.monitor(pid)
          {:error, {:already_started, pid}} when is_pid(pid) -> Process.monitor(pid)
          {:error, _} -> claim()
        end
      end
    end`,
  });
}

/** Copies the project, because the `--compare` tool needs `mix compile`, which must not write to the original. */
function copyOf(project: string): string {
  const copy = temporaryDirectory();
  cpSync(project, copy, { recursive: true, preserveTimestamps: true });
  return copy;
}

function casesOf(projects: readonly string[]): readonly (readonly [name: string, directory: string])[] {
  if (projects.length === 0) return [['generated', generatedProject()]];
  return projects.map((each) => [path.basename(path.resolve(each)), copyOf(each)]);
}

/** Compares a default drill with that of an earlier release, whose `dist/cli.js` is `cli`. */
async function compareWithRelease(projects: readonly string[], cli: string, print: (line: string) => void): Promise<boolean> {
  let isWithinLimits = true;
  print(header);
  for (const [name, cwd] of casesOf(projects)) {
    const args = ['drill', '--format', 'json'];
    const warmUp = [...args, '--time-budget', '1ms'];
    await timed(process.execPath, [cli, ...warmUp], cwd, labEnv);
    const earlier = await timed(process.execPath, [cli, ...args], cwd, labEnv);
    await timedNetsplit(warmUp, cwd, labEnv);
    const { seconds, megabytes, status, stderr } = await timedNetsplit(args, cwd, labEnv);
    assert.ok(status === earlier.status && status !== 2, `Exit status ${status}, and ${earlier.status} for the release.\n${stderr}`);
    const ratio = seconds / earlier.seconds;
    const compared = `${earlier.seconds.toFixed(1)} s | ${ratio.toFixed(2)}×`;
    print(`| ${name} | | exit ${status} | ${seconds.toFixed(1)} s | ${Math.round(megabytes)} MB | ${compared} |`);
    isWithinLimits &&= megabytes < limits.megabytes && ratio <= limits.ofRelease;
  }
  return isWithinLimits;
}

/**
 * Prints the timings, and returns whether all are within the limits. `compare` is another tool (a program or Node script) that takes the
 * directory of a compiled project and drills it on three nodes.
 */
async function measureDrills(projects: readonly string[], compare: string | undefined, print: (line: string) => void): Promise<boolean> {
  let isWithinLimits = true;
  print(header);
  for (const [name, cwd] of casesOf(projects)) {
    const drill = (...args: string[]) => timedNetsplit(['drill', '--format', 'json', ...args], cwd, labEnv);
    const compiled = await timed('mix', ['compile'], cwd, labEnv);
    assert.equal(compiled.status, 0, compiled.stderr);
    let plain: number | undefined;
    for (const [flags, most] of runs) {
      if (flags.includes('--from') && !existsSync(path.join(cwd, '.git'))) continue;
      await drill(...flags.split(' '), '--time-budget', '1ms');
      const { seconds, megabytes, stdout, stderr } = await drill(...flags.split(' '));
      assert.notEqual(stdout, '', stderr);
      const result = JSON.parse(stdout)
        .drills.map(({ status }: { status: string }) => status)
        .join(', ');
      const other = compare !== undefined && plain === undefined ? await timeOf(path.resolve(compare), cwd) : most && plain;
      plain ??= seconds;
      const compared = other === undefined ? ' | ' : `${other.toFixed(1)} s | ${(seconds / other).toFixed(2)}×`;
      print(`| ${name} | ${flags} | ${result} | ${seconds.toFixed(1)} s | ${Math.round(megabytes)} MB | ${compared} |`);
      isWithinLimits &&= megabytes < limits.megabytes && (other === undefined || seconds / other <= (most ?? limits.ratio));
    }
  }
  return isWithinLimits;
}

/** Times the `--compare` tool, in seconds. Exit status 1 is accepted: as in Netsplit, it means findings. */
async function timeOf(command: string, project: string): Promise<number> {
  const [program, args] = /\.[cm]?js$/.test(command) ? [process.execPath, [command, project]] : [command, [project]];
  const { seconds, status, stdout, stderr } = await timed(program, args, project, labEnv);
  assert.ok(status === 0 || status === 1, stdout + stderr);
  return seconds;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { compare: { type: 'string' }, release: { type: 'string' } },
});
const isFastEnough = values.release
  ? await compareWithRelease(positionals, path.resolve(values.release), console.log)
  : await measureDrills(positionals, values.compare, console.log);
process.exitCode = isFastEnough ? 0 : 1;
