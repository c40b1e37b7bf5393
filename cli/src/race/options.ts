/** Defines the flags of `netsplit race` and converts them to lab options. */

import { limits } from '../../../core/text/limits';
import type { Planner, RaceOptions } from '../../../lab/race/race';
import { Failure } from '../failure';
import { readChanges } from '../git/changed-files';
import type { LabCommandContext } from '../lab/command';
import { bootFlags, budgetFlags, namedFiles, readRunOptions } from '../lab/flags';
import {
  asChoice,
  type Flags,
  type ParsedArguments,
  readDurationFlag,
  readIntegerFlag,
  rejectConflictingFlags,
  requireCompanionFlag,
} from '../options/arguments';
import { fixFlags } from './fix/flags';

export const ownFlags: Flags = {
  'from-tests': { help: 'record the calls that the tests make, and race those; FILE is then a test file' },
  'changed-since': {
    value: 'REF',
    help: 'with --from-tests: only the tests and scenarios that can reach what has\nchanged since the merge base with REF',
  },
  call: {
    value: 'EXPR',
    repeatable: true,
    help: 'an Elixir expression to race: one races with itself, two with each other,\nmore in all pairs',
  },
  setup: { value: 'EXPR', help: 'runs on the first node before each schedule; the calls see its variables' },
  observe: { value: 'EXPR', help: 'reads the state on each node after each schedule; rows are always compared' },
  save: { help: 'write each finding to test/netsplit as a race file that fails until it is fixed' },
  ...fixFlags,
  'no-crashes': { help: 'only interleave the calls; do not kill them halfway and run them again' },
  'reveal-race-files': { help: 'put a race file into JSON and events even if it holds secrets of the tests' },
  ignore: { value: 'TABLE[.COLUMN]', repeatable: true, help: 'do not compare this table or column; may be repeated' },
  accept: { value: 'KINDS', help: 'kinds of failure not to report, separated by commas: answers, raises, hangs; or none' },
  'pause-in': { value: 'DEPENDENCY', repeatable: true, help: 'also pause inside this dependency; may be repeated' },
  nodes: { value: 'N', help: 'run only on 1 node or only on 2 (default: both, and compare them)' },
  switches: { value: 'N', help: 'forced switches in a schedule, 1 to 3 (default: 1, and 2 for short written scenarios)' },
  serial: { help: 'run one scenario at a time, for an application with a store outside its nodes and its Repos' },
  ...budgetFlags('scenarios'),
  'call-timeout': { value: 'DURATION', help: 'how long a call may go without a step (default: 10s)' },
  'max-steps': { value: 'N', help: 'steps in one schedule (default: 500)' },
  'max-schedules': { value: 'N', help: 'schedules in one scenario (default: 1000)' },
  'max-rows': { value: 'N', help: 'rows in the scratch database (default: 10000)' },
  ...bootFlags,
  verbose: { help: 'say in full what the run did and did not cover' },
};

export function readRaceOptions(parsed: ParsedArguments): Omit<RaceOptions, 'cwd' | 'env' | 'cache'> {
  const nodes = readIntegerFlag(parsed, 'nodes', limits.raceNodes) as 1 | 2 | undefined;
  const switches = readIntegerFlag(parsed, 'switches', limits.switches);
  const budgets = {
    steps: readIntegerFlag(parsed, 'max-steps', limits.raceBudget),
    schedules: readIntegerFlag(parsed, 'max-schedules', limits.raceBudget),
    rows: readIntegerFlag(parsed, 'max-rows', limits.raceBudget),
    callMs: readDurationFlag(parsed, 'call-timeout'),
  };
  const kinds = parsed.value('accept')?.split(',');
  const accept = kinds
    ?.map((kind) => asChoice(kind, ['answers', 'raises', 'hangs', 'none'] as const, '`--accept`'))
    .filter((kind) => kind !== 'none');
  return {
    overrides: {
      ...(nodes && { nodes: [nodes] }),
      ...(switches && { switches }),
      ...(accept && { accept }),
      ...(parsed.has('reveal-race-files') && { revealsRaceFile: true }),
      limits: Object.fromEntries(Object.entries(budgets).filter(([, value]) => value !== undefined)),
    },
    crashes: !parsed.has('no-crashes'),
    serial: parsed.has('serial'),
    ignore: parsed.values('ignore'),
    pauseIn: parsed.values('pause-in'),
    ...readRunOptions(parsed),
  };
}

/** Chooses the source of the scenarios (tests, `--call` or race files), and validates the related flags before anything runs. */
export function plannerOf(
  parsed: ParsedArguments,
  { lab, project, noteMisnamed }: LabCommandContext,
  cwd: string,
  warned?: () => Promise<readonly string[]>,
): Planner {
  const { positionals } = parsed;
  requireCompanionFlag(parsed, 'changed-since', ['from-tests']);
  if (parsed.has('from-tests')) {
    rejectConflictingFlags(parsed, 'from-tests', ['call', 'setup', 'observe']);
    const since = parsed.value('changed-since');
    return lab.planFromTests(positionals, cwd, since === undefined ? undefined : readChanges(since, project.requireRoot()), warned);
  }
  if (parsed.has('call')) {
    if (positionals.length > 0)
      throw new Failure(`\`--call\` cannot be combined with files; got \`${positionals[0]}\`. Quote each expression.`);
    const calls = parsed.values('call');
    if (calls.length > limits.calls.most)
      throw new Failure(`\`--call\` can be given at most ${limits.calls.most} times; got ${calls.length}. Split the race.`);
    return lab.planCalls({ setup: parsed.value('setup'), calls, observe: parsed.value('observe') });
  }
  for (const flag of ['setup', 'observe']) requireCompanionFlag(parsed, flag, ['call']);
  const named = namedFiles(parsed, cwd, {
    name: 'race',
    filesIn: (directory) => lab.raceFilesIn(directory, noteMisnamed),
    adviceFor: () => ' For a test file, add `--from-tests`.',
  });
  const files = positionals.length > 0 ? named : lab.findRaceFiles(project.requireRoot(), noteMisnamed).map((file) => ({ file }));
  if (files.length === 0)
    throw new Failure(
      `there are no race files (*.race.exs) in ${positionals.join(', ') || 'test/netsplit'}. Use \`--from-tests\`, or name the calls with \`--call\`.`,
    );
  return lab.planFiles(files);
}
