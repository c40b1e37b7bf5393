/** The flags and files of `netsplit verify`. */
import type { VerifyOptions } from '../../../lab/verify/verify';
import { knowledgeBaseFlag } from '../design/knowledge-base';
import { ownFlags as drillFlags, readOverrides } from '../drill/options';
import { Failure } from '../failure';
import type { LabCommandContext } from '../lab/command';
import { bootFlags, budgetFlags, namedFiles, readRunOptions, sharedLabFlags } from '../lab/flags';
import { type Flags, type ParsedArguments, requireCompanionFlag } from '../options/arguments';
import { ownFlags as raceFlags, readRaceOptions } from '../race/options';

const pickFlags = (flags: Flags, names: readonly string[]): Flags =>
  Object.fromEntries(Object.entries(flags).filter(([name]) => names.includes(name)));

export const runFlags: Flags = {
  ...pickFlags(raceFlags, [
    'no-crashes',
    'ignore',
    'accept',
    'pause-in',
    'switches',
    'call-timeout',
    'max-steps',
    'max-schedules',
    'max-rows',
  ]),
  ...pickFlags(drillFlags, ['scenario', 'split', 'console-name', 'settle', 'serial']),
  nodes: { value: 'N', help: 'nodes in each drill; without drill files, in each race' },
  repeat: { value: 'N', help: 'run each drill this often (default and minimum: 3)' },
  ...bootFlags,
};

/** The flags of `race` and `drill` that `verify` needs to see the same failure. */
export const reproductionFlags: Flags = { ...runFlags, ...pickFlags(sharedLabFlags, ['project', 'config']) };

export const verifyFlags: Flags = {
  against: { value: 'REF', help: 'the commit that has the bug (default: HEAD)' },
  'no-tests': { help: 'do not run mix test' },
  'no-cache': { help: 'run REF again, although its results are known' },
  write: { ...knowledgeBaseFlag, help: `record a verified fix: ${knowledgeBaseFlag.help}` },
  'root-cause': { value: 'TEXT', help: 'with --write: why the bug happened, in your words' },
  ...runFlags,
  ...budgetFlags('races and drills'),
  verbose: { help: 'list every scenario and every reason' },
  ...Object.fromEntries(Object.entries(sharedLabFlags).filter(([name]) => name !== 'write-baseline')),
  'fail-on': { value: 'SEVERITY', help: 'never: exit with 0 in place of 1; no severity changes the verdict' },
};

type OptionsFromFlags = Omit<VerifyOptions, 'cwd' | 'env' | 'cache' | 'bundle' | 'onEvent'>;

export function readVerifyOptions(parsed: ParsedArguments, labRun: LabCommandContext, cwd: string): OptionsFromFlags {
  requireCompanionFlag(parsed, 'root-cause', ['write']);
  const ref = parsed.value('against') ?? 'HEAD';
  if (ref.trim() === '') throw new Failure('`--against` needs a git ref, such as `--against origin/main`.');
  const { races, drills } = filesOf(parsed, labRun, cwd);
  const withoutNodes: ParsedArguments = { ...parsed, value: (flag) => (flag === 'nodes' ? undefined : parsed.value(flag)) };
  const { overrides = {}, ignore = [], pauseIn = [], crashes = true } = readRaceOptions(drills.length > 0 ? withoutNodes : parsed);
  return {
    ...readRunOptions(parsed),
    ref,
    races,
    drills,
    race: { overrides, ignore, pauseIn, crashes },
    drill: readOverrides(drills.length > 0 ? parsed : withoutNodes),
    serial: parsed.has('serial'),
    runsTests: !parsed.has('no-tests'),
    readsCache: !parsed.has('no-cache'),
  };
}

function filesOf(
  parsed: ParsedArguments,
  { lab, project, noteMisnamed }: LabCommandContext,
  cwd: string,
): Pick<OptionsFromFlags, 'races' | 'drills'> {
  const root = project.requireRoot();
  const { positionals } = parsed;
  const named = positionals.flatMap((argument) =>
    namedFiles({ ...parsed, positionals: [argument] }, cwd, {
      name: /\.drill\.exs(?::\d+)?$/.test(argument) ? 'drill' : 'race',
      filesIn: (directory) => [...lab.raceFilesIn(directory, noteMisnamed), ...lab.drillFilesIn(directory)],
      adviceFor: () => ' Nor is it a drill file (*.drill.exs).',
    }),
  );
  const files =
    positionals.length > 0 ? named : [...lab.findRaceFiles(root, noteMisnamed), ...lab.findDrillFiles(root)].map((file) => ({ file }));
  if (files.length === 0)
    throw new Failure(
      `there are no race or drill files in ${positionals.join(', ') || 'test/netsplit'}. Show the bug first, and keep it with \`netsplit race --from-tests --save\` or \`netsplit drill --save\`.`,
    );
  return { races: files.filter(({ file }) => file.endsWith('.race.exs')), drills: files.filter(({ file }) => file.endsWith('.drill.exs')) };
}
