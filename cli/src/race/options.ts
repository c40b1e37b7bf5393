/** Converts the flags of `netsplit race` to lab options. */

import { limits } from '../../../core/text/limits';
import type { Planner, RaceOptions } from '../../../lab/race/race';
import { Failure } from '../failure';
import { readChanges } from '../git/changed-files';
import type { LabCommandContext } from '../lab/command';
import { namedFiles, readRunOptions } from '../lab/flags';
import {
  asChoice,
  type ParsedArguments,
  readDurationFlag,
  readIntegerFlag,
  rejectConflictingFlags,
  requireCompanionFlag,
} from '../options/arguments';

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
  { lab, mix, project, noteMisnamed }: LabCommandContext,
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
  const filesOf = (root: string) => lab.findRaceFiles(root, mix.childrenOf(root), noteMisnamed);
  const files = positionals.length > 0 ? named : filesOf(project.requireRoot()).map((file) => ({ file }));
  if (files.length === 0)
    throw new Failure(
      `there are no race files (*.race.exs) in ${positionals.join(', ') || 'test/netsplit'}. Use \`--from-tests\`, or name the calls with \`--call\`.`,
    );
  return lab.planFiles(files);
}
