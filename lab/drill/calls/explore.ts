/**
 * `--explore`: finds the functions that use the application's processes, and tries them on two temporary nodes per version (the rehearsal).
 */

import { setTimeout as delay } from 'node:timers/promises';
import { isFor } from '../../../core/lab/advice';
import { distinctBy } from '../../../core/text/collections';
import { LabError } from '../../error';
import type { NodeGroup } from '../../group';
import type { CallOutline, Exploration, FunctionSurvey, SkippedFunction } from '../../history/traffic';
import type { Version } from '../../history/versions';
import type { Lab } from '../../lab';
import { bootGracePeriodMs, type Fence } from '../../nodes/fence';
import type { LabNode } from '../../nodes/node';
import { resume } from '../../nodes/project';
import { event, request } from '../../nodes/protocol';
import { prepare } from '../cluster/agent';
import type { ProjectTraits } from '../cluster/traits';
import type { Call, DrillSpec } from '../spec';
import { RehearsalPair } from './rehearsal-pair';

export interface ExploreOptions {
  readonly seed: number;
  /** Functions to include, as `Module`, `Module.function` or `Module.function/2`. */
  readonly added: readonly string[];
  readonly removed: readonly string[];
  /** Asks for consent before the application starts. If it resolves to false, no function is called. */
  confirm(survey: FunctionSurvey): Promise<boolean>;
}

export type ExploredCalls = Required<Pick<DrillSpec, 'calls' | 'keys' | 'explored' | 'passes'>>;

/** The result of a rehearsal: a trial of the candidate calls on temporary nodes, before the drill, to drop those that crash. */
interface Rehearsal {
  readonly calls: readonly (Pick<CallOutline, 'role' | 'text'> & {
    readonly name: string;
    readonly arguments: readonly string[];
    readonly key: string | null;
    /** The function whose result this call takes as an argument. */
    readonly from: string | null;
  })[];
  readonly wrote: boolean;
  readonly keys: number;
  readonly dropped: readonly SkippedFunction[];
}

type SurveyOptions = Omit<ExploreOptions, 'confirm'> & { readonly changed: readonly string[] | undefined };

const survey = request<SurveyOptions, FunctionSurvey & { readonly unknown: readonly string[] }>('Netsplit.Explore', 'survey');
const rehearse = request<{ functions: readonly string[]; preferred: Rehearsal['calls'] }, Rehearsal>('Netsplit.Explore', 'rehearse');
/** Sent when a trial call has broken the application. The agent then waits for a restart and `resume`. */
const restartNeededEvent = event<null>('rehearsal_damaged');

const poolLimit = 5;
/** Well above the agent's own time limit for the rehearsal. */
const rehearsalTimeoutMs = 180_000;

/** Returns the calls to add to a drill, or undefined if the user declines. */
export async function explore(
  lab: Lab,
  from: string | undefined,
  { confirm, ...choice }: ExploreOptions,
  traits: ProjectTraits,
): Promise<ExploredCalls | undefined> {
  const previous = from === undefined ? undefined : await lab.previous(from);
  const names = new Map(['a', 'b'].map((label, index) => [label, lab.nameOf(index, label)]));
  const labels = new Map([...names].map(([label, name]) => [name, label]));
  const groups: NodeGroup[] = [];
  const passes = new Set<string>();
  const open = async (version: Version) => {
    const fence = lab.newFence({ strict: { passes, isMadeUp: true } });
    const group = await lab.openGroup(poolLimit, [...names.values()], 0, version === 'old' ? previous : undefined, fence);
    groups.push(group);
    const boot = async (label: string) => {
      const node = await group.boot(label, names.get(label) ?? label, false, version);
      await node.call(prepare, { program: {}, labels });
      return node;
    };
    const node = await boot('a');
    const pair = async () => new RehearsalPair(group, names, node, await boot('b'), traits, lab.signal);
    return { node, fence, pair, ...(await node.call(survey, { ...choice, changed: previous?.changed })) };
  };
  try {
    const sides = await Promise.all([open('new'), ...(previous ? [open('old')] : [])]);
    const unknown = sides[0].unknown.find((pattern) => sides.every((side) => side.unknown.includes(pattern)));
    if (unknown)
      throw new LabError(
        `\`${unknown}\` is no module or public function of this project.${isFor('terminal') ? ' --explore-list shows the names.' : ''}`,
      );
    // Exclude a function if either version excludes it: a message that is harmless in one may have side effects in the other.
    const leftOut = uniqueByName(sides.flatMap((side) => side.leftOut));
    const isAllowed = (each: string) => !leftOut.some((omission) => omission.name === each);
    const functions = [...new Set(sides.flatMap((side) => side.functions))].filter(isAllowed).sort();
    if (!(await confirm({ functions, leftOut }))) return undefined;

    // The old version first tries the arguments that the new one chose. Otherwise each might pick values that only it accepts, and the
    // drill would report that as a version clash.
    const rehearsals: Rehearsal[] = [];
    for (const { node, fence, pair } of sides)
      rehearsals.push(
        functions.length > 0
          ? await rehearseOn(node, await pair(), fence, functions, rehearsals[0]?.calls ?? [], lab.signal)
          : { calls: [], wrote: false, keys: 1, dropped: [] },
      );
    const [{ calls }, old] = rehearsals as [Rehearsal, Rehearsal?];
    const isNeverCalled = (omission: SkippedFunction) => !rehearsals.some((each) => each.calls.some((call) => call.name === omission.name));
    const explored: Exploration = {
      seed: choice.seed,
      functions,
      leftOut,
      dropped: uniqueByName(rehearsals.flatMap(({ dropped }) => dropped)).filter(isNeverCalled),
      wrote: rehearsals.some(({ wrote }) => wrote),
    };
    return {
      calls: mergeVersionCalls(calls, old?.calls ?? calls),
      keys: Math.min(...rehearsals.map(({ keys }) => keys)),
      explored,
      passes: [...passes],
    };
  } finally {
    await Promise.all(groups.map((group) => group.close()));
  }
}

const uniqueByName = (omissions: readonly SkippedFunction[]): readonly SkippedFunction[] => distinctBy(omissions, ({ name }) => name);

/**
 * Tries the functions on two nodes. If the start or the rehearsal fails, returns them all as `dropped` instead of throwing: the drill's own
 * boots decide whether a failed start is an error.
 */
async function rehearseOn(
  node: LabNode,
  pair: RehearsalPair,
  fence: Fence,
  functions: readonly string[],
  preferred: Rehearsal['calls'],
  signal: AbortSignal,
): Promise<Rehearsal> {
  let reason = 'the application does not start on two nodes';
  try {
    await pair.start();
    await delay(bootGracePeriodMs, undefined, { signal });
    await fence.close();
    reason = 'the rehearsal did not finish';
    return await new Promise<Rehearsal>((resolve, reject) => {
      node.on(
        restartNeededEvent,
        () =>
          void pair
            .restart()
            .then(() => node.call(resume, {}))
            .catch(reject),
      );
      node.call(rehearse, { functions, preferred }, rehearsalTimeoutMs).then(resolve, reject);
    });
  } catch (error) {
    signal.throwIfAborted();
    reason += `: ${(error as Error).message.split('\n')[0]}`;
    return { calls: [], wrote: false, keys: 1, dropped: functions.map((name) => ({ name, reason })) };
  }
}

/**
 * Merges both versions' calls. A call that only the old version makes stays right after the call that preceded it there, which may be the
 * `start` that it depends on.
 */
function mergeVersionCalls(now: Rehearsal['calls'], old: Rehearsal['calls']): readonly Call[] {
  const calls: Call[] = now.map(({ role, text }) => {
    const same = old.find((call) => call.text === text);
    return { role: role === 'read' ? (same?.role ?? role) : role, expression: { text }, ...(!same && { only: 'new' }) };
  });
  let last = -1;
  for (const { role, text } of old) {
    const index = calls.findIndex(({ expression }) => expression.text === text);
    if (index >= 0) last = index;
    else calls.splice(++last, 0, { role, expression: { text }, only: 'old' });
  }
  return calls;
}
