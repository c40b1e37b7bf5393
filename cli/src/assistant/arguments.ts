/**
 * The arguments of each MCP tool and the corresponding CLI flags. Input schemas, command lines and the rewording of answers all derive from
 * this table.
 */
import * as z from 'zod/v4';
import { drillScenarios, scenarioNames } from '../../../core/lint/drill-scenarios';
import { kindQuestion } from '../../../design/decide/decide';
import { type QuestionId, questionOf, questions } from '../../../design/decide/questions';
import type { Question } from '../../../design/decide/types';

const secondsSchema = z.int().min(1).max(86_400);
const optionalBoolean = (description: string) => z.boolean().optional().describe(description);
const optionalString = (description: string) => z.string().optional().describe(description);
const gitRef = (description: string) => z.string().min(1).optional().describe(description);
const optionalStringList = (description: string) => z.array(z.string().min(1)).min(1).optional().describe(description);
const optionalCount = (description: string) => z.int().min(1).optional().describe(description);
const choiceSchema = ({ choices = [] }: Question) => z.enum(choices.map(({ id }) => id));

function answerSchema(question: Question) {
  const { kind, range } = question;
  const choice = choiceSchema(question);
  const number = z.number().min(range?.minimum ?? 0);
  const whole = number.refine(Number.isInteger, 'expected a whole number');
  const schema = { one: choice, many: z.array(choice), 'yes-no': z.boolean(), number: range?.isWhole ? whole : number }[kind];
  return schema.describe(question.text).optional();
}

/**
 * The arguments that `race`, `drill` and `verify` share. There is none for the `--allow-` flags or `--database-host`, because only the user may
 * allow a host.
 */
const runSettings = {
  ignoreHosts: optionalStringList('Blocked HOST[:PORT] that cannot matter, such as a metrics collector. Only the user can allow a host'),
  offline: optionalBoolean('Also block programs and this machine’s services; often inconclusive'),
  wait: z
    .int()
    .min(0)
    .max(86_400)
    .optional()
    .describe(
      'Recommended: 45, as many clients give up after 60 s. Seconds until the answer "Still running"; the run goes on, and the same call again gets its result. Default: until the run ends',
    ),
  nodeNames: optionalStringList('NAME@HOST of each node, for an application that has node names in its code'),
  copy: optionalStringList('Large, git-ignored folders that the nodes need'),
  serial: optionalBoolean('One scenario at a time, for a store outside the nodes and their Repos'),
  path: optionalString('Directory of the Mix project; `files` and results are relative to it'),
};

const raceSettings = {
  noCrashes: optionalBoolean('Only interleave; do not kill each call halfway and run it again'),
  ignore: optionalStringList('TABLE or TABLE.COLUMN not to compare in a race'),
  accept: z
    .array(z.enum(['answers', 'raises', 'hangs', 'none']))
    .min(1)
    .optional()
    .describe('Failures of a race not to report'),
  pauseIn: optionalStringList('Dependencies inside which raced calls also interleave'),
  callTimeout: secondsSchema.optional().describe('Seconds that a raced call may go without a step'),
  maxSteps: optionalCount('Limit of steps in a schedule'),
  maxSchedules: optionalCount('Limit of schedules in a race'),
  maxRows: optionalCount('Limit of rows in a race'),
};

const drillSettings = {
  scenarios: z.array(z.enum(scenarioNames)).min(1).optional().describe('Run only these; see `drill`'),
  split: z.array(z.int().min(1)).min(2).optional().describe('Sizes of the sides of a cut, such as [3, 2]'),
  repeat: z.int().min(1).max(100).optional().describe('Runs of each drill, for failures that depend on timing'),
  settle: secondsSchema.optional().describe('Seconds that recovery may take; default: by the project’s libraries'),
  consoleName: optionalString('Node name in the scenario `console`; default: `rem-…`'),
};

const scenarioLines = Object.entries(drillScenarios).map(([name, meaning]) => `${name}: ${meaning.replace('--from', '`from`')}`);

export const toolInputSchemas = {
  check: z.strictObject({
    paths: z.array(z.string()).min(1).optional().describe('Files or directories; default: the whole project'),
    since: optionalString('Git ref, such as `main`: only findings new since the merge base, committed or not'),
    noBaseline: optionalBoolean('Also report the findings that the baseline hides'),
  }),
  explain_rule: z.strictObject({
    rule: z.string().describe('Rule id, such as `quorum-half-is-not-majority`; or `race-file` or `drill-file`'),
  }),
  review_cluster: z.strictObject({
    path: optionalString('Path in a Mix project; default: working directory'),
    evidence: optionalBoolean('The whole review, with the places that it rests on'),
  }),
  decide: z.strictObject({
    kind: choiceSchema(kindQuestion).describe(kindQuestion.text),
    ...Object.fromEntries((Object.keys(questions) as QuestionId[]).map((id) => [id, answerSchema(questionOf(id))])),
    option: optionalString('Evaluate this option instead'),
    saved: optionalString('Reopen FILE.md#ID'),
    full: optionalBoolean('Add pros, cons and a plan'),
    code: optionalBoolean('Add the generated code'),
  }),
  doctor: z.strictObject({
    text: optionalString('Log lines or shell output, of all nodes'),
    path: optionalString('A log file inside the project'),
    probe: optionalBoolean('Only return a read-only script for the user to run on a live node; pass its output as `text`'),
  }),
  race: z.strictObject({
    files: optionalStringList('Race files (`*.race.exs[:LINE]`; syntax: `explain_rule` of `race-file`), or test files with `fromTests`'),
    setup: optionalString('Elixir that runs before each schedule; `calls` and `observe` see its variables'),
    calls: optionalStringList('Elixir expressions: one races with itself, more in all pairs'),
    observe: optionalString('Elixir that reads state outside the database; rows are always compared'),
    save: optionalBoolean('Write each failure to test/netsplit as a race file, which `verify` needs'),
    fromTests: optionalBoolean('Run `mix test`, and race its calls that write through Ecto'),
    since: gitRef('With `fromTests`: only what changed since this git ref, such as `HEAD`'),
    findFixes: optionalBoolean('Also try edits for each finding, and return those that pass as a patch; applies none'),
    nodes: z.int().min(1).max(2).optional().describe('Default: on one node and on two'),
    ...raceSettings,
    timeBudget: secondsSchema.default(120).describe('Seconds for the scenarios, after compiling and `mix test`'),
    ...runSettings,
  }),
  drill: z.strictObject({
    files: optionalStringList(
      'Drill files (`*.drill.exs[:LINE]`; syntax: `explain_rule` of `drill-file`), whose `steps` can script faults and calls; or test files with `fromTests`',
    ),
    ...drillSettings,
    scenarios: drillSettings.scenarios.describe(['Run only these, in this order; much faster than all.', ...scenarioLines].join('\n')),
    nodes: z.int().min(2).max(9).optional().describe('Default: 3, or the sum of `split`'),
    setup: optionalString('Elixir that creates state once; the other expressions see its variables'),
    observe: optionalString('Elixir that reads state on each node: it must survive and agree'),
    write: optionalString('Elixir that stores the counter `i`; `observe` must then return the stored counters'),
    put: optionalString('Elixir that stores the integer `i` under the integer `key`; with `get`, measures consistency'),
    get: optionalString('Elixir that returns the integer under `key`, nil, or either in {:ok, _}; {:error, _} is a failed read'),
    consistency: z
      .enum(['linearizable', 'eventual'])
      .optional()
      .describe('For `put` and `get`. linearizable: no read is stale. eventual (default): the nodes agree after each fault'),
    atMostOne: optionalString(
      'Elixir that may be true on at most one node, also during a cut. It also demands a takeover: if it was true on a node before a fault, it must be again afterwards',
    ),
    always: optionalString('Elixir that must be true on every node throughout, also during a fault'),
    eventually: optionalString('Elixir that must become true on every node after each fault'),
    save: optionalBoolean('Write the drill of these arguments to test/netsplit as a drill file, which `verify` needs'),
    noFiles: optionalBoolean('Run the default drill, although the project has drill files'),
    explore: optionalBoolean('Find a workload: call the public functions that use the project’s processes, with made-up arguments'),
    exploreWith: optionalStringList('Also explore these, such as Shop.add/2. They may run programs, so ask the user'),
    exploreWithout: optionalStringList('Functions or modules not to explore'),
    seed: optionalCount('Chooses and orders the explored functions'),
    from: gitRef('Git ref of the old version in a rolling deploy'),
    fromTests: optionalBoolean('Run `mix test` with its steps on two nodes, to find node-local state'),
    since: gitRef('With `fromTests`: as in `race`'),
    findFixes: optionalBoolean('With `fromTests`: as in `race`'),
    timeBudget: secondsSchema.default(300).describe('Seconds for the scenarios, after compiling'),
    ...runSettings,
  }),
  verify: z.strictObject({
    files: optionalStringList('The race and drill files that reproduce the bug (`FILE[:LINE]`); default: all in test/netsplit'),
    against: gitRef('The commit that has the bug; default: `HEAD`'),
    tests: optionalBoolean('Whether to compare `mix test` too; default: true'),
    write: optionalBoolean('If the verdict is fixed, add the investigation to project-learnings.md'),
    rootCause: optionalString('With `write`: why the bug happened, in a sentence or two'),
    noCache: optionalBoolean('Run the old version again, although its results are known'),
    nodes: z.int().min(1).max(9).optional().describe('Nodes in each drill; without drill files, in each race'),
    ...drillSettings,
    ...raceSettings,
    timeBudget: secondsSchema.default(1800).describe('Seconds for the whole run'),
    ...runSettings,
  }),
};

export type ToolName = keyof typeof toolInputSchemas;
export type LabTool = 'race' | 'drill' | 'verify';
export type ToolRequest<Tool extends ToolName> = z.output<(typeof toolInputSchemas)[Tool]>;

/** Maps an argument to its flag, where the flag is not simply the argument's name in kebab case. */
const irregularFlags: Readonly<Record<string, string>> = {
  calls: 'call',
  scenarios: 'scenario',
  nodeNames: 'node-name',
  ignoreHosts: 'ignore-host',
  since: 'changed-since',
  findFixes: 'diff',
  tests: 'no-tests',
  path: 'project',
};

export const flagNameOfArgument = (argument: string): string =>
  irregularFlags[argument] ?? argument.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** Returns the value of a boolean argument for which its flag is passed. Only `tests` is inverted: false gives `--no-tests`. */
export const valueThatSetsFlag = (argument: string): boolean => argument !== 'tests';

const commaSeparatedArguments = ['split', 'accept'];

export function toCommandLineFlags(settings: Readonly<Record<string, unknown>>): readonly string[] {
  return Object.entries(settings).flatMap(([argument, value]) => {
    const flag = `--${flagNameOfArgument(argument)}`;
    if (value === undefined || value === '') return [];
    if (typeof value === 'boolean') return value === valueThatSetsFlag(argument) ? [flag] : [];
    return (Array.isArray(value) && !commaSeparatedArguments.includes(argument) ? value : [value]).map((each) => `${flag}=${each}`);
  });
}
