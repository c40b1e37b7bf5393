/** Limits on user input. A flag and the equivalent file setting have the same limit. docs/cli.md lists this table. */

export interface Limit {
  /** A description of the limited input, in Markdown. */
  readonly of: string;
  /** The minimum, if there is one. */
  readonly least?: number;
  readonly most: number;
  /** Absent for a count. */
  readonly unit?: 'bytes' | 'ms';
  /** Describes the effect of exceeding the limit. If absent, the command fails. */
  readonly past?: string;
}

const mebibyte = 1024 * 1024;
const maxTextFileBytes = 2 * mebibyte;
const notLintedMessage = 'The file is not linted.';

export const limits = {
  sourceFile: { of: 'A source file, also on standard input', most: maxTextFileBytes, unit: 'bytes', past: notLintedMessage },
  manifest: { of: 'Kubernetes or Compose YAML', most: 500_000, unit: 'bytes', past: notLintedMessage },
  nesting: {
    of: 'The depth of nested expressions, where each step of a pipeline adds a level',
    most: 200,
    past: 'The deeper code is not checked.',
  },
  dataFile: { of: 'An answers file, a scenario file, or `.netsplit.json`', most: maxTextFileBytes, unit: 'bytes' },
  dataEntries: { of: 'Keys and list items in an answers or scenario file', most: 20_000 },
  dataDepth: { of: 'The depth of nested lists and mappings in an answers file, a scenario file, or `.netsplit.json`', most: 100 },
  glob: { of: 'Characters of a glob in `.netsplit.json`', most: 1000 },
  errors: { of: 'Errors in an answers file, a scenario file, or `.netsplit.json`', most: 50, past: 'Further errors are not listed.' },
  baseline: { of: 'A baseline', most: 64 * mebibyte, unit: 'bytes' },
  history: { of: 'A history for `drill --render`', most: 256 * mebibyte, unit: 'bytes' },
  labFile: { of: 'A race file or a drill file', most: 20e6, unit: 'bytes' },
  blocks: { of: 'Races or drills in one file', most: 1000 },
  duration: { of: '`--time-budget`, `--call-timeout`, `--settle`, or `settle` in a file', least: 1, most: 24 * 3_600_000, unit: 'ms' },
  shards: { of: '`N` in `--shard I/N`', least: 1, most: 9999 },
  raceNodes: { of: '`race --nodes`, or `nodes` in a race file', least: 1, most: 2 },
  switches: { of: '`--switches`, or `switches` in a race file', least: 1, most: 3 },
  calls: { of: 'The number of `--call` flags, or of `calls` in a race file', most: 100 },
  raceBudget: { of: '`--max-steps`, `--max-schedules` and `--max-rows`', least: 1, most: 1_000_000 },
  drillNodes: { of: 'The nodes of a drill, whether set by `--nodes`, `--split` or a drill file', least: 2, most: 9 },
  repeat: { of: '`--repeat`, or `repeat` in a drill file', least: 1, most: 100 },
  scenarios: { of: 'The length of `scenarios` in a drill', least: 1, most: 100 },
  invariants: { of: 'Invariants of a drill, as flags or in a file', most: 100 },
  workload: { of: 'The number of `start`, `change` and `read` lines in a drill', most: 1000 },
  keys: { of: '`keys` in a drill', least: 1, most: 50 },
  seed: { of: '`drill --seed`', least: 0, most: 2 ** 31 - 1 },
  simulatedNodes: { of: '`simulate --nodes`, or `nodes` in a scenario without a `protocol`', least: 2, most: 9 },
  scenarioList: { of: 'The length of a list in a scenario file', most: 1000 },
  jobs: { of: '`check --jobs`', least: 1, most: 9999 },
} as const satisfies Record<string, Limit>;

const unitScales = {
  bytes: [
    [mebibyte, ' MiB'],
    [1e6, ' MB'],
    [1e3, ' kB'],
  ],
  ms: [
    [3_600_000, 'h'],
    [1, 'ms'],
  ],
} as const;

/** An amount in the largest unit that divides it: `2 MiB`, `24h`, `100`. */
export function formatLimitAmount({ unit, most }: Limit, amount = most): string {
  const [size, name] = (unit && unitScales[unit].find(([size]) => amount % size === 0)) || [1, ''];
  return `${amount / size}${name}`;
}
