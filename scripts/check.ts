// npm run check: types, format, generated files and unit tests; with --no-tests, all but the tests.
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { root } from './root';

type Step = readonly [name: string, command: string, args: readonly string[], folder?: string];

// The sources have the format of the oldest supported Elixir. Later formatters disagree with it, as on `(() -> result)`.
const hasElixir = /^Elixir 1\.14\./m.test(spawnSync('elixir --version', { encoding: 'utf8', shell: true }).stdout);
const elixirFormat = (folder: string, ...files: string[]): Step => [
  `Elixir format of ${folder}`,
  'mix',
  ['format', '--check-formatted', ...files],
  folder,
];
const elixirSteps = [
  elixirFormat('lab/agent'),
  elixirFormat('mix'),
  elixirFormat('doctor/probe', 'probe.exs'),
  elixirFormat('client/local-cluster', '*.exs'),
  elixirFormat('core/rules', '**/*.ex'),
];

const unitTests: Step = ['unit tests', process.execPath, ['scripts/run.mjs', 'scripts/test.ts', 'unit']];
const steps: readonly Step[] = [
  ['types', 'npx', ['tsc', '-b']],
  ['format and style', 'npx', ['biome', 'ci', `--colors=${process.stdout.isTTY ? 'force' : 'off'}`, '.']],
  ...(hasElixir ? elixirSteps : []),
  ['generated files', process.execPath, ['scripts/run.mjs', 'scripts/generate.ts', '--check']],
  ...(process.argv.includes('--no-tests') ? [] : [unitTests]),
];

const failed = steps.filter(([name, command, args, folder = '.']) => {
  console.log(`\n== ${name}`);
  const { status, error } = spawnSync(command, args, {
    cwd: path.join(root, folder),
    stdio: 'inherit',
    shell: process.platform === 'win32' && command !== process.execPath,
  });
  if (error) console.error(error.message);
  return status !== 0;
});
if (!hasElixir) console.log('\nThe format of the Elixir files was not checked: that needs Elixir 1.14 on the PATH.');
console.log(failed.length === 0 ? '\nAll is well.' : `\nFailed: ${failed.map(([name]) => name).join(', ')}.`);
process.exitCode = failed.length === 0 ? 0 : 1;
