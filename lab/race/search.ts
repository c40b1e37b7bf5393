/** The search over schedules: breadth first by the number of forced switches, so that the first failure is a simplest one. */
import type { Run, Step, Store } from '../history/race';

export interface Schedule {
  /**
   * The process to resume at each of the first steps. After those, the agent forces no switch: it prefers the current process, then others
   * of the same call.
   */
  readonly prefix: readonly string[];
  readonly switches: number;
}

/** The schedules with one more switch than `schedule`, whose run took these steps. */
export function schedulesWithOneMoreSwitch(schedule: Schedule, steps: readonly Step[]): readonly Schedule[] {
  const actors = steps.map(({ actor }) => actor);
  return steps.flatMap(({ actor, alternatives }, index) => {
    const previous = steps[index - 1];
    // Starting a call or sleeping accesses no shared state, so switching just after such a step is equivalent to switching just before it.
    const isRedundant = previous?.actor === actor && !isOperation(previous);
    if (index < schedule.prefix.length || isRedundant) return [];
    return alternatives.map((next) => ({ prefix: [...actors.slice(0, index), next], switches: schedule.switches + 1 }));
  });
}

/** Returns the schedules that follow one of the `serial` runs up to some step, and then force one context switch. */
export function schedulesWithOneSwitch(serial: readonly Run[]): readonly Schedule[] {
  return serial.flatMap(({ steps }) =>
    schedulesWithOneMoreSwitch({ prefix: steps.slice(0, 1).map(({ actor }) => actor), switches: 0 }, steps),
  );
}

/** Whether `ba` is `ab` with the calls and their nodes exchanged. It is not if one node has a role of its own, such as running a singleton. */
export function isMirrored([ab, ba]: readonly Run[]): boolean {
  const shapeOf = ({ steps }: Run) =>
    JSON.stringify(steps.map(({ side, node, process, label }) => [side === steps[0]?.side, node === steps[0]?.node, process, label]));
  return ab !== undefined && ba !== undefined && shapeOf(ab) === shapeOf(ba);
}

export const isOperation = ({ store }: Step): boolean => store !== 'none' && store !== 'time';

/** Stores whose state is the same whichever node a call runs on. */
const clusterWideStores: readonly Store[] = ['sql', 'redis', 'pubsub', 'lock', 'mail', 'provider'];

export const isInMemory = (step: Step): boolean => isOperation(step) && !clusterWideStores.includes(step.store);

/** Whether the two calls may access the same state. A broadcast or a message to another node is assumed to reach any state. */
export function sharesState(runs: readonly Run[]): boolean {
  const steps = runs.flatMap((run) => run.steps.filter(isOperation));
  const [a = [], b = []] = ['a', 'b'].map((name) => steps.filter(({ side }) => side === name));
  const mayMeet = (x: Step, y: Step) =>
    [x.store, y.store].some((store) => store === 'remote' || store === 'pubsub') ||
    (x.store === y.store && (x.target === null || y.target === null || x.target === y.target));
  // Even if one call accesses nothing, the other may race with processes that it triggers, such as a Task or a server.
  const hasHelpers = [a, b].some((own, index) => own.some(({ process }) => process !== null) && [b, a][index]?.length === 0);
  return hasHelpers || a.some((x) => b.some((y) => mayMeet(x, y)));
}
