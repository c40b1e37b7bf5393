/** Defines and validates the flags of `netsplit drill`, and converts them to lab options. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { scenarioNames } from '../../../core/lint/drill-scenarios';
import { limits } from '../../../core/text/limits';
import { isOneOf } from '../../../core/text/one-of';
import type { ExploreOptions } from '../../../lab/drill/calls/explore';
import type { DrillSpec } from '../../../lab/drill/spec';
import type { ScenarioName } from '../../../lab/history/drill';
import type { FileArgument } from '../../../lab/written';
import { Failure } from '../failure';
import type { LabCommandContext } from '../lab/command';
import { bootFlags, budgetFlags, namedFiles } from '../lab/flags';
import {
  asChoice,
  type Flags,
  type ParsedArguments,
  readDurationFlag,
  readIntegerFlag,
  rejectConflictingFlags,
  requireCompanionFlag,
} from '../options/arguments';

const fromTestsFlags: Flags = {
  'from-tests': {
    help: 'serve the steps of your tests from two nodes, and report state that only one has;\nFILE is then a test file, and --scenario rolling also restarts the nodes',
  },
  'changed-since': {
    value: 'REF',
    help: 'with --from-tests: only the tests that can reach what has changed\nsince the merge base with REF',
  },
  fix: {
    help: 'with --from-tests: try the edits that `netsplit check` has for each finding,\napply those that pass the drill and your tests, and report what remains',
  },
  diff: { help: 'with --from-tests: print the edits that --fix would apply, and change nothing' },
};

const limitFlags: Flags = { ...budgetFlags('drills and scenarios, or of the stores'), ...bootFlags };

const runFlags: Flags = {
  finding: {
    value: 'PATH:LINE',
    help: 'draft a drill for this finding of `netsplit check`, and run it; with --from-tests and --fix\nor --diff: only the findings with their write, read, store or test at this line',
  },
  ...fromTestsFlags,
  scenario: { value: 'NAME', repeatable: true, help: 'run only this scenario; several run in the order given' },
  nodes: {
    value: 'N',
    help: 'nodes in the cluster, 2 to 9\n(default: the sum of --split, else the number of node names given or configured, else 3)',
  },
  split: { value: 'SIZES', help: 'the sides of a cut, such as 3,2; the holder of the names is on the smallest' },
  repeat: { value: 'N', help: 'run the scenarios this often, for failures that depend on timing (default: 1)' },
  explore: {
    help: 'find a workload: call the public functions that use your processes, with made-up\narguments; it lists them first, and asks on a terminal',
  },
  'explore-list': { help: 'list what --explore would call and leave out, and call nothing' },
  'explore-with': { value: 'FUNCTION', repeatable: true, help: 'also call this one, whatever it can reach: Shop.add/2, Shop.add or Shop' },
  'explore-without': { value: 'FUNCTION', repeatable: true, help: 'do not call this function, or those of this module' },
  seed: { value: 'N', help: 'chooses and orders the explored functions (default: 1)' },
  from: { value: 'REF', help: 'deploy the working tree over the version at this git ref, node by node, and roll back' },
  setup: { value: 'EXPR', help: 'creates state, once on the first node; the other expressions see its variables' },
  observe: { value: 'EXPR', help: 'reads the state on each node: it must survive each fault, and agree' },
  write: {
    value: 'EXPR',
    help: 'stores the counter `i`, on every node throughout; --observe returns the stored\ncounters, and no acknowledged one may be lost or duplicated',
  },
  put: { value: 'EXPR', help: 'stores the integer `i` under `key`, on every node throughout' },
  get: { value: 'EXPR', help: 'returns the integer under `key`, nil, or either in {:ok, _}' },
  consistency: { value: 'LEVEL', help: 'what --put and --get must keep: linearizable or eventual (default: eventual)' },
  'at-most-one': {
    value: 'EXPR',
    repeatable: true,
    help: 'must be true on at most one node, also during a cut, and be taken over\nafter a fault; may be repeated',
  },
  always: { value: 'EXPR', repeatable: true, help: 'must be true on every node throughout; may be repeated' },
  eventually: { value: 'EXPR', repeatable: true, help: 'must become true on every node after each fault; may be repeated' },
  'console-name': { value: 'NAME', help: "the node name in the scenario console (default: rem-3f9c-NODE, as a release's remote shell)" },
  settle: { value: 'DURATION', help: "the longest wait for the cluster to recover (default: by the project's libraries)" },
  serial: { help: 'run one cluster at a time, for clusters that share a store outside their nodes' },
  'no-files': { help: 'run the one drill that the flags describe, even if the project has drill files' },
  save: { help: 'write the drill of these flags, or of --finding, to test/netsplit as a drill file' },
  history: { value: 'PATH', help: 'write all that was recorded to this file, for --render' },
  ...limitFlags,
};

export const ownFlags: Flags = {
  ...runFlags,
  html: { value: 'PATH', help: 'write the picture, a lane per node, as one self-contained HTML file' },
  verbose: { help: 'say in full what was and was not watched' },
  render: { value: 'HISTORY', help: 'report a saved history; runs nothing and needs no Elixir' },
};

export function checkRenderFlags(parsed: ParsedArguments): void {
  const flag = Object.keys(runFlags).find((name) => parsed.has(name));
  const stray = flag === undefined ? parsed.positionals[0] : `--${flag}`;
  if (stray !== undefined) throw new Failure(`\`--render\` runs nothing, so it cannot be combined with \`${stray}\`.`);
}

export function checkFromTestsFlags(parsed: ParsedArguments): void {
  for (const flag of Object.keys(fromTestsFlags)) requireCompanionFlag(parsed, flag, ['from-tests']);
}

/** A draft is a whole drill, so no flag may describe another. */
export function checkFindingFlags(parsed: ParsedArguments): void {
  rejectConflictingFlags(parsed, 'finding', [...expressionFlags, 'explore', 'explore-list', 'no-files', 'from']);
  const [file] = parsed.positionals;
  if (parsed.has('finding') && file !== undefined) throw new Failure(`\`--finding\` cannot be combined with files; got \`${file}\`.`);
}

export function readFromTestsOptions(parsed: ParsedArguments): { readonly rolling: boolean } {
  rejectConflictingFlags(
    parsed,
    'from-tests',
    Object.keys(ownFlags).filter(
      (flag) => !(flag in fromTestsFlags || flag in limitFlags || isOneOf(flag, 'finding', 'scenario', 'verbose')),
    ),
  );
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
  { lab, project, noteMisnamed }: LabCommandContext,
  cwd: string,
): readonly FileArgument[] {
  const { positionals } = parsed;
  const [first] = positionals;
  const own = [...expressionFlags, 'save', 'no-files', 'explore-list'].find((flag) => parsed.has(flag));
  if (first === undefined)
    return own || parsed.has('explore') ? [] : lab.findDrillFiles(project.requireRoot(), noteMisnamed).map((file) => ({ file }));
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
