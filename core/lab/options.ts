/**
 * The options of `race`, `drill` and `verify`, by the names of their flags. The command line, VS Code's settings, the MCP tools and the
 * advice in reports all derive from these tables.
 */
import { drillScenarios, scenarioNames } from './drill-scenarios';

export type LabTool = 'race' | 'drill' | 'verify';

export interface LabOption {
  /** The value's placeholder in the help, such as `PATH`. Absent for a switch. MCP takes `N` and `DURATION` as integers. */
  readonly value?: string;
  readonly repeatable?: boolean;
  readonly help: string;
  /** The keyword of a race or drill file that has the same effect. */
  readonly keyword?: string;
  /** VS Code's setting, without the `netsplit.` prefix. Its value is passed as the flag. */
  readonly setting?: string;
  /** What to use in VS Code if there is no keyword or setting, such as a button. */
  readonly inEditor?: string;
  /** The parameter of the MCP tool. An option that only the user may give has none. */
  readonly parameter?: string;
  /** Describes the parameter, if `help` does not suit an assistant. */
  readonly forAssistant?: string;
  /** The parameter is false if the flag is given. */
  readonly isInverted?: true;
  /** The flag takes the parameter's list as one value, separated by commas. */
  readonly isList?: true;
  /** The parameter takes one value, although the flag may be repeated. */
  readonly takesOne?: true;
  readonly range?: readonly [least: number, most: number];
  readonly choices?: readonly string[];
}

type Options = Readonly<Record<string, LabOption>>;

/** A setting, or a keyword, that has the name of the parameter. */
const configured = (group: string, parameter: string) => ({ setting: `${group}.${parameter}`, parameter });
const written = (keyword: string) => ({ keyword, parameter: keyword });
const expression = (keyword: string) => ({ value: 'EXPR', ...written(keyword) });

/** How the application is started, and what the fence lets through. */
export const bootOptions = {
  'allow-host': {
    value: 'HOST[:PORT]',
    repeatable: true,
    help: 'let the application really use this host, or the Unix socket at a path',
    setting: 'lab.allowHosts',
  },
  'ignore-host': {
    value: 'HOST[:PORT]',
    repeatable: true,
    help: 'keep this host blocked, without making a scenario inconclusive',
    ...configured('lab', 'ignoreHosts'),
    forAssistant: 'Blocked HOST[:PORT] that cannot matter, such as a metrics collector. Only the user can allow a host',
  },
  'allow-program': {
    value: 'NAME',
    repeatable: true,
    help: 'let the application start this program, which is not fenced',
    setting: 'lab.allowPrograms',
  },
  'allow-write': {
    value: 'PATH',
    repeatable: true,
    help: 'let the application really change this folder or file outside the project',
    setting: 'lab.allowWrites',
  },
  'database-host': {
    value: 'HOST',
    repeatable: true,
    help: 'allow a scratch database on this server, which is not on this machine',
    setting: 'lab.databaseHosts',
  },
  'node-name': {
    value: 'NAME@HOST',
    repeatable: true,
    help: 'the name of a node, for an application that has node names in its code',
    ...configured('lab', 'nodeNames'),
  },
  copy: {
    value: 'PATH',
    repeatable: true,
    help: 'copy this folder to the nodes, although it is large and git ignores it',
    ...configured('lab', 'copy'),
  },
  offline: { help: 'also let no call connect to this machine, start a program or write outside', ...configured('lab', 'offline') },
} as const satisfies Options;

const budgetOptions = (parts: string, forAssistant: string) =>
  ({
    shard: { value: 'I/N', help: `run only part I of N of the ${parts}` },
    'time-budget': {
      value: 'DURATION',
      help: 'stop after this long, such as 90s or 10m, and report the results so far',
      parameter: 'timeBudget',
      forAssistant,
    },
  }) as const satisfies Options;

const fix = { parameter: 'findFixes', inEditor: '“Find a fix”' };
const diff = {
  parameter: 'findFixes',
  forAssistant: 'Also try edits for each finding, and return those that pass as a patch; applies none',
};
const revealSecrets = { help: 'with --fix or --diff: print the patch, and the files in JSON, even if they hold a secret' };
const since = { value: 'REF', parameter: 'since', forAssistant: 'With `fromTests`: only what changed since this git ref, such as `HEAD`' };

const race = {
  'from-tests': {
    help: 'record the calls that the tests make, and race those; FILE is then a test file',
    inEditor: '“Race the calls from the tests”',
    parameter: 'fromTests',
    forAssistant: 'Run `mix test`, and race its calls that write to the database',
  },
  'changed-since': {
    ...since,
    help: 'with --from-tests: only the tests and scenarios that can reach what has\nchanged since the merge base with REF',
  },
  call: {
    value: 'EXPR',
    repeatable: true,
    help: 'an Elixir expression to race: one races with itself, two with each other,\nmore in all pairs',
    inEditor: 'a race file',
    parameter: 'calls',
  },
  setup: { ...expression('setup'), help: 'runs on the first node before each schedule; the calls see its variables' },
  observe: { ...expression('observe'), help: 'reads the state on each node after each schedule; rows are always compared' },
  save: {
    help: 'write each finding to test/netsplit as a race file that fails until it is fixed',
    inEditor: '“Save as a race file”',
    parameter: 'save',
  },
  fix: { ...fix, help: 'try edits for each finding in the lab,\napply those that pass the race and your tests, and report what remains' },
  diff: { ...diff, help: 'print the edits that --fix would apply, and change nothing' },
  finding: { value: 'PATH:LINE', help: 'with --fix or --diff: only the finding at this line, or with a step there' },
  'reveal-secrets': revealSecrets,
  'no-crashes': { help: 'only interleave the calls; do not kill them halfway and run them again', ...configured('race', 'noCrashes') },
  'reveal-race-files': { help: 'put a race file into JSON and events even if it holds secrets of the tests' },
  ignore: {
    value: 'TABLE[.COLUMN]',
    repeatable: true,
    help: 'do not compare this table or column; may be repeated',
    keyword: 'ignore',
    ...configured('race', 'ignore'),
  },
  accept: {
    value: 'KINDS',
    help: 'kinds of failure not to report, separated by commas: answers, raises, hangs; or none',
    ...configured('race', 'accept'),
    forAssistant: 'Failures of a race not to report',
    isList: true,
    choices: ['answers', 'raises', 'hangs', 'none'],
  },
  'pause-in': {
    value: 'DEPENDENCY',
    repeatable: true,
    help: 'also pause inside this dependency; may be repeated',
    keyword: 'pause_in',
    ...configured('race', 'pauseIn'),
  },
  nodes: { value: 'N', help: 'run only on 1 node or only on 2 (default: both, and compare them)', ...written('nodes'), range: [1, 2] },
  switches: {
    value: 'N',
    help: 'forced switches in a schedule, 1 to 3 (default: 1, and 2 for short written scenarios)',
    keyword: 'switches',
  },
  serial: {
    help: 'run one scenario at a time, for an application with a store outside its nodes and its Repos',
    ...configured('race', 'serial'),
  },
  ...budgetOptions('scenarios', 'Seconds for the scenarios, after compiling and `mix test`'),
  'call-timeout': { value: 'DURATION', help: 'how long a call may go without a step (default: 10s)', ...configured('race', 'callTimeout') },
  'max-steps': { value: 'N', help: 'steps in one schedule (default: 500)', ...configured('race', 'maxSteps') },
  'max-schedules': { value: 'N', help: 'schedules in one scenario (default: 1000)', ...configured('race', 'maxSchedules') },
  'max-rows': { value: 'N', help: 'rows in the scratch database (default: 10000)', ...configured('race', 'maxRows') },
  ...bootOptions,
  verbose: { help: 'say in full what the run did and did not cover' },
} as const satisfies Options;

const invariant = (keyword: string) => ({ ...expression(keyword), repeatable: true, takesOne: true }) as const;
const scenarioLines = Object.entries(drillScenarios).map(([name, meaning]) => `${name}: ${meaning}`);

const drill = {
  finding: {
    value: 'PATH:LINE',
    help: 'draft a drill for this finding of `netsplit check`, and run it; with --from-tests and --fix\nor --diff: only the findings with their write, read, store or test at this line',
    inEditor: '“Run this on real nodes” on its squiggle',
  },
  'from-tests': {
    help: 'serve the steps of your tests from two nodes, and report state that only one has;\nFILE is then a test file, and --scenario rolling also restarts the nodes',
    inEditor: '“Run the tests on two nodes”',
    parameter: 'fromTests',
    forAssistant: 'Run `mix test` with its steps on two nodes, to find node-local state',
  },
  'changed-since': { ...since, help: 'with --from-tests: only the tests that can reach what has changed\nsince the merge base with REF' },
  fix: {
    ...fix,
    help: 'with --from-tests: try the edits that `netsplit check` has for each finding,\napply those that pass the drill and your tests, and report what remains',
  },
  diff: {
    ...diff,
    help: 'with --from-tests: print the edits that --fix would apply, and change nothing',
    forAssistant: 'With `fromTests`: as in `race`',
  },
  'reveal-secrets': revealSecrets,
  scenario: {
    value: 'NAME',
    repeatable: true,
    help: 'run only this scenario; several run in the order given',
    ...written('scenarios'),
    forAssistant: ['Run only these, in this order; much faster than all.', ...scenarioLines].join('\n'),
    choices: scenarioNames,
  },
  nodes: {
    value: 'N',
    help: 'nodes in the cluster, 2 to 9\n(default: the sum of --split, else the number of node names given or configured, else 3)',
    ...written('nodes'),
    forAssistant: 'Default: 3, or the sum of `split`',
    range: [2, 9],
  },
  split: {
    value: 'SIZES',
    help: 'the sides of a cut, such as 3,2; the holder of the names is on the smallest',
    ...written('split'),
    isList: true,
  },
  repeat: {
    value: 'N',
    help: 'run the scenarios this often, for failures that depend on timing (default: 1)',
    ...written('repeat'),
    range: [1, 100],
  },
  explore: {
    help: 'find a workload: call the public functions that use your processes, with made-up\narguments; it lists them first, and asks on a terminal',
    inEditor: '“Explore the application”',
    parameter: 'explore',
    forAssistant: 'Find a workload: call the public functions that use the project’s processes, with made-up arguments',
  },
  'explore-list': { help: 'list what --explore would call and leave out, and call nothing' },
  'explore-with': {
    value: 'FUNCTION',
    repeatable: true,
    help: 'also call this one, whatever it can reach: Shop.add/2, Shop.add or Shop',
    ...configured('drill', 'exploreWith'),
    forAssistant: 'Also explore these, such as Shop.add/2. They may run programs, so ask the user',
  },
  'explore-without': {
    value: 'FUNCTION',
    repeatable: true,
    help: 'do not call this function, or those of this module',
    ...configured('drill', 'exploreWithout'),
  },
  seed: { value: 'N', help: 'chooses and orders the explored functions (default: 1)', ...configured('drill', 'seed') },
  from: {
    value: 'REF',
    help: 'deploy the working tree over the version at this git ref, node by node, and roll back',
    inEditor: '“Drill a deploy”',
    parameter: 'from',
  },
  setup: { ...expression('setup'), help: 'creates state, once on the first node; the other expressions see its variables' },
  observe: { ...expression('observe'), help: 'reads the state on each node: it must survive each fault, and agree' },
  write: {
    ...expression('write'),
    help: 'stores the counter `i`, on every node throughout; --observe returns the stored\ncounters, and no acknowledged one may be lost or duplicated',
    forAssistant: 'Stores the counter `i`; `observe` must then return the stored counters',
  },
  put: {
    ...expression('put'),
    help: 'stores the integer `i` under `key`, on every node throughout',
    forAssistant: 'Stores the integer `i` under the integer `key`; with `get`, measures consistency',
  },
  get: {
    ...expression('get'),
    help: 'returns the integer under `key`, nil, or either in {:ok, _}',
    forAssistant: 'Returns the integer under `key`, nil, or either in {:ok, _}; {:error, _} is a failed read',
  },
  consistency: {
    value: 'LEVEL',
    help: 'what --put and --get must keep: linearizable or eventual (default: eventual)',
    ...written('consistency'),
    forAssistant: 'For `put` and `get`. linearizable: no read is stale. eventual (default): the nodes agree after each fault',
    choices: ['linearizable', 'eventual'],
  },
  'at-most-one': {
    ...invariant('at_most_one'),
    parameter: 'atMostOne',
    forAssistant:
      'Elixir that may be true on at most one node, also during a cut. It also demands a takeover: if it was true on a node before a fault, it must be again afterwards',
    help: 'must be true on at most one node, also during a cut, and be taken over\nafter a fault; may be repeated',
  },
  always: {
    ...invariant('always'),
    forAssistant: 'Must be true on every node throughout, also during a fault',
    help: 'must be true on every node throughout; may be repeated',
  },
  eventually: {
    ...invariant('eventually'),
    forAssistant: 'Must become true on every node after each fault',
    help: 'must become true on every node after each fault; may be repeated',
  },
  'console-name': {
    value: 'NAME',
    help: "the node name in the scenario console (default: rem-3f9c-NODE, as a release's remote shell)",
    keyword: 'console_name',
    parameter: 'consoleName',
  },
  settle: {
    value: 'DURATION',
    help: "the longest wait for the cluster to recover (default: by the project's libraries)",
    ...written('settle'),
  },
  serial: { help: 'run one cluster at a time, for clusters that share a store outside their nodes', ...configured('drill', 'serial') },
  'no-files': {
    help: 'run the one drill that the flags describe, even if the project has drill files',
    inEditor: '“Drill the application”',
    parameter: 'noFiles',
  },
  save: {
    help: 'write the drill of these flags, or of --finding, to test/netsplit as a drill file',
    inEditor: '“Verify my fix”',
    parameter: 'save',
    forAssistant: 'Write the drill of these arguments to test/netsplit as a drill file, which `verify` needs',
  },
  history: { value: 'PATH', help: 'write all that was recorded to this file, for --render', inEditor: 'A drill on the command line' },
  ...budgetOptions('drills and scenarios, or of the stores', 'Seconds for the scenarios, after compiling'),
  ...bootOptions,
  html: { value: 'PATH', help: 'write the picture, a lane per node, as one self-contained HTML file' },
  verbose: { help: 'say in full what was and was not watched' },
  render: { value: 'HISTORY', help: 'report a saved history; runs nothing and needs no Elixir' },
} as const satisfies Options;

const pick = (options: Options, ids: readonly string[]): Options =>
  Object.fromEntries(Object.entries(options).filter(([id]) => ids.includes(id)));

/** The options of `race` and `drill` that `verify` needs to see the same failure. */
export const reproductionOptions: Options = {
  ...pick(race, ['no-crashes', 'ignore', 'accept', 'pause-in', 'switches', 'call-timeout', 'max-steps', 'max-schedules', 'max-rows']),
  scenario: { ...drill.scenario, forAssistant: 'Run only these; see `drill`' },
  ...pick(drill, ['split', 'console-name', 'settle', 'serial']),
  nodes: { value: 'N', help: 'nodes in each drill; without drill files, in each race', parameter: 'nodes', range: [1, 9] },
  repeat: { ...drill.repeat, help: 'run each drill this often (default and minimum: 3)' },
  ...bootOptions,
};

const verify = {
  against: {
    value: 'REF',
    help: 'the commit that has the bug (default: HEAD)',
    inEditor: '“Verify against another commit…”',
    parameter: 'against',
  },
  'from-tests': {
    help: 'also run your current tests on two nodes, on both versions; a test that fails there at REF\nis the reproduction, and a FILE that is a test file is always spread',
    inEditor: '“Verify my fix”',
    parameter: 'fromTests',
    forAssistant: 'Also run the tests on two nodes, which needs no file. Use it for every fix of node-local state',
  },
  'no-tests': {
    help: 'do not run mix test',
    parameter: 'tests',
    forAssistant: 'Whether to compare `mix test` too; default: true',
    isInverted: true,
  },
  'no-cache': { help: 'run REF again, although its results are known', parameter: 'noCache' },
  write: {
    help: 'record a verified fix',
    parameter: 'write',
    forAssistant: 'If the verdict is fixed, add the investigation to project-learnings.md',
  },
  'root-cause': {
    value: 'TEXT',
    help: 'with --write: why the bug happened, in your words',
    parameter: 'rootCause',
    forAssistant: 'With `write`: why the bug happened, in a sentence or two',
  },
  ...reproductionOptions,
  ...budgetOptions('races and drills', 'Seconds for the whole run'),
  verbose: { help: 'list every scenario and every reason' },
} as const satisfies Options;

export const labOptions: Readonly<Record<LabTool, Options>> = { race, drill, verify };

export type OptionId = keyof typeof race | keyof typeof drill | keyof typeof verify;
