// npm run bench -- copy [race|drill]: measures how much a large git-ignored folder slows down a race and a drill.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { labEnv, mixExs, writeProject } from '../support/lab';
import { timedNetsplit } from './timed';

const limit = 1.3;

/** `rounds` is the number of runs after the first. A drill gets only one, because it is long and mostly waits. */
const commands = {
  race: { args: ['race', '--call', 'Shop.add()', '--observe', 'Shop.count()'], rounds: 3 },
  drill: { args: ['drill', '--scenario', 'replace'], rounds: 1 },
};

/** Writes a project with `count` extra files of `bytes` bytes each. `ignored` is the `.gitignore` pattern that covers them. */
function project(ignored: string, count: number, bytes: number, fileOf: (index: number) => string): string {
  const root = writeProject({
    '.gitignore': `${ignored}\n`,
    'mix.exs': mixExs('shop', { application: 'mod: {Shop, []}' }),
    'lib/shop.ex': `defmodule Shop do
      def start(_, _), do: Agent.start_link(fn -> 0 end, name: Shop)
      def add, do: Agent.update(Shop, &(&1 + 1))
      def count, do: Agent.get(Shop, & &1)
    end`,
  });
  const content = randomBytes(bytes);
  for (let index = 0; index < count; index++) {
    const file = path.join(root, fileOf(index));
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
  return root;
}

const median = (values: readonly number[]): number => [...values].sort((a, b) => a - b)[values.length >> 1] ?? Number.NaN;

/** Prints the timings, and returns whether all are within the limit. `only` selects `race` or `drill`. */
async function measureCopies(only: string | undefined, print: (line: string) => void): Promise<boolean> {
  assert.ok(only === undefined || only in commands, 'Name race or drill.');
  const projects = Object.entries({
    nothing: project('', 0, 0, String),
    '40,000 files in 400 folders': project('/venv', 40_000, 200, (index) => `venv/${index % 400}/${index}.py`),
    '40,000 files in one': project('/mail/*', 40_000, 200, (index) => `mail/${index}.eml`),
    '1 GB of uploads': project('/priv/static/uploads/', 200, 5e6, (index) => `priv/static/uploads/${index}.jpg`),
  });
  let isWithinLimit = true;
  print(`| Command | Ignored | First run | Later runs |\n${'| --- '.repeat(4)}|`);
  for (const [name, { args, rounds }] of Object.entries(commands)) {
    if (only !== undefined && only !== name) continue;
    const seconds = async (cwd: string) => {
      const run = await timedNetsplit(args, cwd, labEnv);
      assert.ok(run.status === 0 || run.status === 1, run.stderr);
      return run.seconds;
    };
    // Warm-up run: it compiles the agent, which all projects share.
    await seconds(project('', 0, 0, String));
    const times = projects.map((): number[] => []);
    for (let round = 0; round <= rounds; round++) for (const [index, [, cwd]] of projects.entries()) times[index]?.push(await seconds(cwd));
    const figures = times.map(([first = Number.NaN, ...later]) => [first, median(later)]);
    for (const [index, [ignored]] of projects.entries()) {
      const cells = (figures[index] ?? []).map((time, column) => ({ time, ratio: time / (figures[0]?.[column] ?? Number.NaN) }));
      print(`| ${name} | ${ignored} | ${cells.map(({ time, ratio }) => `${time.toFixed(1)} s, ${ratio.toFixed(2)}×`).join(' | ')} |`);
      isWithinLimit &&= cells.every(({ ratio }) => ratio <= limit);
    }
  }
  return isWithinLimit;
}

process.exitCode = (await measureCopies(process.argv[2], console.log)) ? 0 : 1;
