/** What differs between `netsplit race` and `netsplit drill` before a run: their names, their items and what the user confirms. */

export type ToolName = 'race' | 'drill';

/** The tests on two nodes are a drill with its own confirmation, settings and results. */
export type RunKind = ToolName | 'twoNodes';

/** An item that needs no file. It takes long, so it runs only when it is chosen itself. */
export interface Unwritten {
  readonly kind: 'tests' | 'twoNodes' | 'application' | 'explore' | 'deploy';
  readonly label: string;
  readonly argument: string;
}

export interface Tool {
  /** As a sentence begins. */
  readonly plural: string;
  /** The title of the page's tab. */
  readonly tab: string;
  /** Unless `MIX_ENV` is set. */
  readonly mixEnv: string;
  readonly question: string;
  /** What happens after the project is compiled. */
  readonly effect: string;
  /** The one that has a command. */
  readonly unwritten: Unwritten;
  /** For every run. */
  readonly args: readonly string[];
  /** What to do in a project without files. */
  readonly withoutFiles: string;
  /** What to do in a project where `unwritten` cannot run. */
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
    // A race file may hold the secrets of test data. The editor shows it nowhere, and writes it only when it is asked to.
    args: ['--reveal-race-files'],
    withoutFiles: 'Run “Race the calls from the tests”, or use “Reproduce this race” on a finding.',
    instead: 'Name the calls in a race file in test/netsplit, or use “Reproduce this race” on a finding.',
  },
  drill: {
    plural: 'Drills',
    tab: 'Drill',
    mixEnv: 'dev',
    question: 'Run your application on real nodes, and inject faults?',
    effect: 'start it on several local nodes, and cut, freeze, kill and restart those. They join no other cluster.',
    unwritten: { kind: 'application', label: 'Drill the application', argument: '--no-files' },
    args: [],
    withoutFiles: 'Run “Drill the application”, or use “Run this on real nodes” on a finding.',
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
export const unwrittenItems: readonly Unwritten[] = [
  tools.race.unwritten,
  tools.twoNodes.unwritten,
  tools.drill.unwritten,
  { kind: 'explore', label: 'Explore the application', argument: exploreFlag },
  { kind: 'deploy', label: 'Drill a deploy…', argument: '--no-files' },
];

export const toolNames: readonly ToolName[] = ['race', 'drill'];

export const runKinds = Object.keys(tools) as readonly RunKind[];
