/** Validates the flags of `netsplit drill`, and converts them to lab options. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { scenarioNames } from '../../../core/lab/drill-scenarios';
import { bootOptions, labOptions } from '../../../core/lab/options';
import { limits } from '../../../core/text/limits';
import type { ExploreOptions } from '../../../lab/drill/calls/explore';
import type { DrillSpec } from '../../../lab/drill/spec';
import type { ScenarioName } from '../../../lab/history/drill';
import type { FileArgument } from '../../../lab/written';
import { Failure } from '../failure';
import type { LabCommandContext } from '../lab/command';
import { namedFiles } from '../lab/flags';
import {
  asChoice,
  type ParsedArguments,
  readDurationFlag,
  readIntegerFlag,
  rejectConflictingFlags,
  requireCompanionFlag,
} from '../options/arguments';

const fromTestsFlags = ['from-tests', 'changed-since', 'fix', 'diff', 'reveal-secrets'];
const flagsBesides = (allowed: readonly string[]): readonly string[] =>
  Object.keys(labOptions.drill).filter((flag) => !allowed.includes(flag));

export function checkRenderFlags(parsed: ParsedArguments): void {
  const flag = flagsBesides(['html', 'verbose', 'render']).find((name) => parsed.has(name));
  const stray = flag === undefined ? parsed.positionals[0] : `--${flag}`;
  if (stray !== undefined) throw new Failure(`\`--render\` runs nothing, so it cannot be combined with \`${stray}\`.`);
}

export function checkFromTestsFlags(parsed: ParsedArguments): void {
  for (const flag of fromTestsFlags) requireCompanionFlag(parsed, flag, ['from-tests']);
}

/** A draft is a whole drill, so no flag may describe another. */
export function checkFindingFlags(parsed: ParsedArguments): void {
  rejectConflictingFlags(parsed, 'finding', [...expressionFlags, 'explore', 'explore-list', 'no-files', 'from']);
  const [file] = parsed.positionals;
  if (parsed.has('finding') && file !== undefined) throw new Failure(`\`--finding\` cannot be combined with files; got \`${file}\`.`);
}

export function readFromTestsOptions(parsed: ParsedArguments): { readonly rolling: boolean } {
  const allowed = [...fromTestsFlags, ...Object.keys(bootOptions), 'shard', 'time-budget', 'finding', 'scenario', 'verbose'];
  rejectConflictingFlags(parsed, 'from-tests', flagsBesides(allowed));
  const other = parsed.values('scenario').find((name) => name !== 'rolling');
  if (other !== undefined) throw new Failure(`\`--scenario\` must be rolling with \`--from-tests\`; got \`${other}\`.`);
  const file = parsed.positionals.find((name) => /\.drill\.exs(?::\d+)?$/.test(name));
  if (file !== undefined) throw new Failure(`\`--from-tests\` takes test files, and \`${file}\` is a drill file.`);
  return { rolling: parsed.has('scenario') };
}

const maxNodes = limits.drillNodes.most;

/** Reads the flags that override the settings of every drill file. */
export function readOverrides(parsed: ParsedArguments): DrillSpec {
  const given = readIntegerFlag(parsed, 'nodes', limits.drillNodes);
  const split = parseSplitSizes(parsed.value('split'), given);
  const nodes = split?.reduce((sum, size) => sum + size) ?? given;
  const scenarios = scenariosOf(parsed.values('scenario'));
  const repeat = readIntegerFlag(parsed, 'repeat', limits.repeat);
  const settleMs = readDurationFlag(parsed, 'settle');
  const consoleName = parsed.value('console-name');
  if (consoleName !== undefined && !/^\w[\w-]{0,99}(?:@[\w.-]{1,100})?$/.test(consoleName))
    throw new Failure(`\`--console-name\` must be NAME or NAME@HOST, such as debug; got \`${consoleName}\`.`);
  const from = parsed.value('from');
  if (from?.trim() === '') throw new Failure('`--from` needs a git ref, such as `--from origin/main`.');
  return {
    ...(from && { from }),
    ...(consoleName && { consoleName }),
    ...(nodes && { nodes }),
    ...(split && { split }),
    ...(scenarios.length > 0 && { scenarios }),
    ...(repeat && { repeat }),
    ...(settleMs && { settleMs }),
  };
}

function parseSplitSizes(value: string | undefined, nodes: number | undefined): readonly number[] | undefined {
  if (value === undefined) return undefined;
  const sizes = value.split(/[,|]/).map((size) => (/^[1-9]\d?$/.test(size.trim()) ? Number(size) : 0));
  if (sizes.length < 2 || sizes.includes(0))
    throw new Failure(`\`--split\` must be the sizes of two or more sides, such as 3,2; got \`${value}\`.`);
  const sum = sizes.reduce((total, size) => total + size);
  if (nodes !== undefined && sum !== nodes) throw new Failure(`\`--split ${value}\` has ${sum} nodes, but \`--nodes\` is ${nodes}.`);
  if (sum > maxNodes) throw new Failure(`\`--split ${value}\` has ${sum} nodes, but a drill has at most ${maxNodes}.`);
  return sizes;
}

/** Parses `--scenario`. Also accepts lists such as `cut,kill`, and underscores for hyphens, as in drill files. */
function scenariosOf(values: readonly string[]): readonly ScenarioName[] {
  const words = values.flatMap((value) => value.split(','));
  const names = words.map((word) => asChoice(word.trim().replaceAll('_', '-'), scenarioNames, '`--scenario`'));
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice) throw new Failure(`the scenario \`${twice}\` is named twice. To run it again, use \`--repeat\`.`);
  return names;
}

export function readExploreOptions(parsed: ParsedArguments): Omit<ExploreOptions, 'confirm'> | undefined {
  const stray = ['explore-with', 'explore-without', 'seed'].find((flag) => parsed.has(flag));
  if (!parsed.has('explore') && !parsed.has('explore-list')) {
    if (stray) throw new Failure(`\`--${stray}\` requires \`--explore\`.`);
    return undefined;
  }
  const functionsOf = (flag: string) =>
    parsed
      .values(flag)
      .flatMap((value) => value.split(','))
      .map((value) => {
        const name = value.trim().replace(/^&/, '');
        if (/^[:A-Z][\p{L}\d_.]*[?!]?(?:\/\d+)?$/u.test(name)) return name;
        throw new Failure(`\`--${flag}\` takes a function or a module, such as Shop.add/2, Shop.add or Shop; got \`${value}\`.`);
      });
  return {
    seed: readIntegerFlag(parsed, 'seed', limits.seed) ?? 1,
    added: functionsOf('explore-with'),
    removed: functionsOf('explore-without'),
  };
}

const expressionFlags = ['setup', 'observe', 'write', 'put', 'get', 'at-most-one', 'always', 'eventually'];

export function readExpressions(parsed: ParsedArguments): DrillSpec {
  const blank = expressionFlags.find((flag) => parsed.values(flag).some((text) => text.trim() === ''));
  if (blank) throw new Failure(`\`--${blank}\` needs a value: \`--${blank} EXPR\`.`);
  if (parsed.has('write') && !parsed.has('observe'))
    throw new Failure('`--write` requires `--observe`, which returns the list of the counters that are stored.');
  requireCompanionFlag(parsed, 'put', ['get']);
  for (const flag of ['get', 'consistency']) requireCompanionFlag(parsed, flag, ['put']);
  const consistency = asChoice(parsed.value('consistency') ?? 'eventual', ['linearizable', 'eventual'] as const, '`--consistency`');
  const [setup, observe, write, put, get] = ['setup', 'observe', 'write', 'put', 'get'].map((flag) => parsed.value(flag));
  const invariants = (['at-most-one', 'always', 'eventually'] as const).flatMap((kind) => {
    const named = new Map(parsed.values(kind).map((text) => [text.trim().replace(/\s+/g, ' '), { text }]));
    return [...named].map(([name, expression]) => ({ kind, name, expression }));
  });
  if (invariants.length > limits.invariants.most)
    throw new Failure(`a drill has at most ${limits.invariants.most} invariants; got ${invariants.length}. Split it.`);
  for (const { name, kind } of invariants) {
    const other = invariants.find((each) => each.name === name && each.kind !== kind);
    const why = kind === 'at-most-one' ? ', which cannot be true on one node only and on all' : '. Keep one of them';
    if (other) throw new Failure(`\`--${kind}\` and \`--${other.kind}\` have the same expression${why}.`);
  }
  return {
    ...(setup && { setup: { text: setup } }),
    ...(observe && { observe: { text: observe } }),
    ...(write && { write: { text: write } }),
    ...(put && get && { put: { text: put }, get: { text: get }, consistency }),
    ...(invariants.length > 0 && { invariants }),
  };
}

/** Returns the drill files to run. An empty list means running the single drill that the flags describe. */
export function drillFilesOf(
  parsed: ParsedArguments,
  { lab, mix, project, noteMisnamed }: LabCommandContext,
  cwd: string,
): readonly FileArgument[] {
  const { positionals } = parsed;
  const [first] = positionals;
  const own = [...expressionFlags, 'save', 'no-files', 'explore-list'].find((flag) => parsed.has(flag));
  const filesOf = (root: string) => lab.findDrillFiles(root, mix.childrenOf(root), noteMisnamed);
  if (first === undefined) return own || parsed.has('explore') ? [] : filesOf(project.requireRoot()).map((file) => ({ file }));
  const asScenario = positionals.find((word) => scenarioNames.some((name) => name === word) && !existsSync(path.resolve(cwd, word)));
  if (asScenario) throw new Failure(`\`${asScenario}\` is a scenario, not a file. Use \`--scenario ${asScenario}\`.`);
  if (own)
    throw new Failure(
      `\`--${own}\` cannot be combined with files; got \`${first}\`.${expressionFlags.includes(own) ? ' Quote each expression.' : ''}`,
    );
  const files = namedFiles(parsed, cwd, {
    name: 'drill',
    filesIn: (directory) => lab.drillFilesIn(directory, noteMisnamed),
    adviceFor: wrongFileTypeAdvice,
  });
  if (files.length === 0) throw new Failure(`there are no drill files (*.drill.exs) in ${positionals.join(', ')}.`);
  return files;
}

function wrongFileTypeAdvice(file: string): string {
  if (file.endsWith('.race.exs')) return ' Run it with `netsplit race`.';
  if (file.endsWith('_test.exs')) return ' For a test file, add `--from-tests`.';
  return file.endsWith('.json') ? ' For a saved history, use `--render`.' : '';
}
