/** The labels, built-in test items and consent texts of `netsplit race` and `netsplit drill`. */

export type ToolName = 'race' | 'drill';

/** `twoNodes` is `drill --from-tests`, which has its own consent dialog, settings and results. */
export type RunKind = ToolName | 'twoNodes';

/** A test item that needs no race or drill file. It is slow, so it runs only when selected directly. */
export interface BuiltInItem {
  readonly kind: 'tests' | 'twoNodes' | 'application' | 'explore' | 'deploy';
  readonly label: string;
  readonly argument: string;
}

export interface Tool {
  /** Capitalised, to start a sentence: "Races". */
  readonly plural: string;
  /** The title of the page's tab. */
  readonly tab: string;
  /** The default, if `MIX_ENV` is not set. */
  readonly mixEnv: string;
  readonly question: string;
  /** Completes the consent dialog's sentence "Netsplit will compile the Mix project …". */
  readonly effect: string;
  /** The built-in item that the tool's entry in *Test on Real Nodes…* runs. */
  readonly unwritten: BuiltInItem;
  /** CLI arguments passed on every run. */
  readonly args: readonly string[];
  /** Advice for a project without race or drill files. */
  readonly withoutFiles: string;
  /** Advice for a project in which the `unwritten` item cannot run. */
  readonly instead: string;
}

export const tools: Readonly<Record<ToolName, Tool> & { twoNodes: Omit<Tool, 'withoutFiles' | 'args'> }> = {
  race: {
    plural: 'Races',
    tab: 'Race',
    mixEnv: 'test',
    question: 'Run your application on real nodes, and race its calls?',
    effect: 'start it on up to two local nodes, and run each call tens of times. For the calls from the tests, it runs mix test first.',
    unwritten: { kind: 'tests', label: 'Race the calls from the tests', argument: '--from-tests' },
    // A generated race file may contain secrets from test data. The editor writes and opens it only when the user asks to save it.
    args: ['--reveal-race-files'],
    withoutFiles: 'Run “Race the calls from the tests”, or use “Write a race file for this” on a finding.',
    instead: 'Name the calls in a race file in test/netsplit, or use “Write a race file for this” on a finding.',
  },
  drill: {
    plural: 'Drills',
    tab: 'Drill',
    mixEnv: 'dev',
    question: 'Run your application on real nodes, and inject faults?',
    effect: 'start it on several local nodes, and cut, freeze, kill and restart those. They join no other cluster.',
    unwritten: { kind: 'application', label: 'Drill the application', argument: '--no-files' },
    args: [],
    withoutFiles: 'Run “Drill the application”, or draft one from the light bulb of a finding.',
    instead: 'Start its processes in the setup of a drill file in test/netsplit.',
  },
  twoNodes: {
    plural: 'Tests on two nodes',
    tab: 'Two nodes',
    mixEnv: 'test',
    question: 'Run your tests on two real nodes?',
    effect: 'run its tests, and run some of them several times more with their steps on two local nodes.',
    unwritten: { kind: 'twoNodes', label: 'Run the tests on two nodes', argument: '--from-tests' },
    instead: 'It needs tests that call a running application.',
  },
};

export const exploreFlag = '--explore';

/** In the order of the Testing view. */
export const builtInItems: readonly BuiltInItem[] = [
  tools.race.unwritten,
  tools.twoNodes.unwritten,
  tools.drill.unwritten,
  { kind: 'explore', label: 'Explore the application', argument: exploreFlag },
  { kind: 'deploy', label: 'Drill a deploy…', argument: '--no-files' },
];

/** Runs a race or drill file, given as a `Uri`, as the Testing view does. */
export const runFileCommand = '_netsplit.runLabFile';

export const toolNames: readonly ToolName[] = ['race', 'drill'];

export const runKinds = Object.keys(tools) as readonly RunKind[];
