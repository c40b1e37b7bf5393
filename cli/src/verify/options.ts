/** The flags and files of `netsplit verify`. */
import path from 'node:path';
import { bothOptions, command } from '../../../core/lab/advice';
import { labOptions } from '../../../core/lab/options';
import type { VerifyOptions } from '../../../lab/verify/verify';
import { knowledgeBaseFlag } from '../design/knowledge-base';
import { readOverrides } from '../drill/options';
import { Failure } from '../failure';
import type { LabCommandContext } from '../lab/command';
import { namedFiles, readRunOptions, sharedLabFlags } from '../lab/flags';
import { type Flags, type ParsedArguments, requireCompanionFlag } from '../options/arguments';
import { readRaceOptions } from '../race/options';

export const verifyFlags: Flags = {
  ...labOptions.verify,
  write: { ...knowledgeBaseFlag, help: `record a verified fix: ${knowledgeBaseFlag.help}` },
  ...Object.fromEntries(Object.entries(sharedLabFlags).filter(([name]) => name !== 'write-baseline')),
  'fail-on': { value: 'SEVERITY', help: 'never: exit with 0 in place of 1; no severity changes the verdict' },
};

type OptionsFromFlags = Omit<VerifyOptions, 'cwd' | 'env' | 'cache' | 'bundle' | 'onEvent'>;

export function readVerifyOptions(parsed: ParsedArguments, labRun: LabCommandContext, cwd: string): OptionsFromFlags {
  requireCompanionFlag(parsed, 'root-cause', ['write']);
  const ref = parsed.value('against') ?? 'HEAD';
  if (ref.trim() === '') throw new Failure('`--against` needs a git ref, such as `--against origin/main`.');
  const isFromTests = parsed.has('from-tests');
  if (isFromTests && parsed.has('no-tests')) throw new Failure(`${bothOptions('from-tests', 'no-tests')} exclude each other.`);
  const tests = isFromTests ? parsed.positionals.filter((file) => /_test\.exs(?::\d+)*$/.test(file)) : [];
  const root = labRun.project.requireRoot();
  const testFiles = tests.map((file) => path.relative(root, labRun.lab.resolveTestFile(file, cwd)));
  const { races, drills } = filesOf({ ...parsed, positionals: parsed.positionals.filter((file) => !tests.includes(file)) }, labRun, cwd);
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
    hasTests: labRun.mix.hasTests,
    runsTests: !parsed.has('no-tests'),
    fromTests: isFromTests ? { namedFiles: testFiles } : undefined,
    readsCache: !parsed.has('no-cache'),
  };
}

function filesOf(
  parsed: ParsedArguments,
  { lab, mix, project, noteMisnamed }: LabCommandContext,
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
  const children = mix.childrenOf(root);
  const files =
    positionals.length > 0
      ? named
      : [...lab.findRaceFiles(root, children, noteMisnamed), ...lab.findDrillFiles(root, children)].map((file) => ({ file }));
  if (files.length === 0 && !parsed.has('from-tests'))
    throw new Failure(
      `there are no race or drill files in ${positionals.join(', ') || 'test/netsplit'}. Show the bug first, and keep it with ${command('race', '--from-tests', '--save')} or ${command('drill', '--save')}. If a test shows it on two nodes, run ${command('verify', '--from-tests')}.`,
    );
  return { races: files.filter(({ file }) => file.endsWith('.race.exs')), drills: files.filter(({ file }) => file.endsWith('.drill.exs')) };
}
