// The CPU time of each test file's last run. Each has a file of its own, so that parallel runs do not overwrite each other.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../root';

export interface Cost {
  readonly name: string;
  readonly seconds: number;
}

const folder = path.join(root, 'out/cpu-time');

export function recordCost({ name, seconds }: Cost): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, encodeURIComponent(name)), String(seconds));
}

export function recordedCosts(): readonly Cost[] {
  return (existsSync(folder) ? readdirSync(folder) : [])
    .map((entry) => ({ name: decodeURIComponent(entry), seconds: Number(readFileSync(path.join(folder, entry), 'utf8')) }))
    .filter(({ name }) => existsSync(path.join(root, name)));
}

/** Lists the CPU time of each suite, and of the ten dearest files. */
export function costReport(files: readonly Cost[]): string {
  const suiteOf = ({ name }: Cost): string => name.split('/')[1] ?? name;
  const total = (name: string, some: readonly Cost[]): Cost => ({ name, seconds: some.reduce((sum, { seconds }) => sum + seconds, 0) });
  const suites = [...new Set(files.map(suiteOf))].map((suite) =>
    total(
      suite,
      files.filter((file) => suiteOf(file) === suite),
    ),
  );
  const dearestFirst = (costs: readonly Cost[]): Cost[] => [...costs].sort((a, b) => b.seconds - a.seconds);
  const row = ({ name, seconds }: Cost): string => `${seconds.toFixed(0).padStart(7)}  ${name}`;
  return [
    'CPU seconds by suite, with child processes:',
    ...[...dearestFirst(suites), total('in all', files)].map(row),
    '',
    'The dearest files:',
    ...dearestFirst(files).slice(0, 10).map(row),
  ].join('\n');
}
