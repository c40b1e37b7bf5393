/** Plans the trials that spread a whole test over the nodes. Unlike those of `attempts.ts`, they aim at no store. */
import type { Placement, Step, TestRun } from '../history/steps';
import type { StoreUsage } from '../oracles/steps/usage';
import { type Attempt, maxStepIndex, setupStepsOf } from './attempts';

/** Each change of node may wait for replication, so a long test changes nodes only at its first visits. */
const maxAlternatingVisits = 7;

/** Spreads a test whose steps meet in a cluster-wide process. With `isForced`, it spreads any test that has a step. */
export function spreadsFor(run: TestRun, usage: StoreUsage, isForced: boolean): readonly Attempt[] {
  const { steps } = run;
  const isShared = (store: string | null) => store !== null && usage.stores.get(store)?.kind === 'cluster';
  const isServed = ({ kind }: Step) => kind !== 'look';
  const meeting = visitsOf(steps, (step) => isServed(step) && step.touches.some(({ store }) => isShared(store)));
  // One visit is enough if the process may read what that visit wrote on its own node.
  const handsOver = meeting.length === 1 && usage.accessesIn(run).some((access) => usage.isChange(access) && !isShared(access.store));
  const layouts = meeting.length > 1 || handsOver ? layoutsOf(meeting, steps) : [];
  // Functions that only tests call are usually setup. If a test calls hardly anything else, they are its subject.
  const hasFewSteps = isForced && visitsOf(steps, isServed).length < 2;
  const asCalls = hasFewSteps ? steps.flatMap(({ kind, file }, index) => (kind === 'look' && file ? index : [])) : [];
  if (isForced)
    layouts.push(
      ...layoutsOf(
        visitsOf(steps, (step, index) => isServed(step) || asCalls.includes(index)),
        steps,
      ),
    );
  const rest = { everywhere: setupStepsOf(run), shared: [], pauseMs: 0, ...(asCalls.length > 0 && { asCalls }) };
  return layouts.map((onB) => ({ placement: { onB, ...rest }, crossings: [], isSpread: true }));
}

/** A visit is a step, with the later events of the socket that it opens. */
const visitsOf = (steps: readonly Step[], isChosen: (step: Step, index: number) => boolean): readonly number[] =>
  [...new Set(steps.flatMap((step, index) => (isChosen(step, index) ? (step.socket ?? index) : [])))].sort((one, other) => one - other);

type Layout = NonNullable<Placement['onB']>;

/**
 * Between them, the layouts run each visit away from a process that the first visit started or that started with node a. They also separate
 * each visit from the next, and each socket from the next.
 */
function layoutsOf(visits: readonly number[], steps: readonly Step[]): Layout[] {
  const [, second] = visits;
  const mounts = visits.filter((index) => steps[index]?.kind === 'mount');
  // A LiveView's mount follows the request for its page.
  const visitors = mounts.map((index) => (steps[index - 1]?.kind === 'request' ? index - 1 : index));
  const layouts: Layout[] = [second === undefined ? [] : [[second, maxStepIndex]], alternating(visitors.slice(1)), alternating(visits)];
  return layouts.filter((layout) => layout.length > 0);
}

function alternating(visits: readonly number[]): Layout {
  const starts = visits.slice(0, maxAlternatingVisits);
  return starts.flatMap((start, index) => (index % 2 === 0 ? [[start, (starts[index + 1] ?? maxStepIndex + 1) - 1] as const] : []));
}

/** Whether two placements put each step of the run on the same node. */
export function isSameLayout(one: Placement, other: Placement, { steps }: TestRun): boolean {
  const isOnB = ({ onB }: Placement, index: number) => onB?.some(([first, last]) => index >= first && index <= last);
  const isPlaced = ({ kind }: Step, index: number) => kind !== 'event' && (kind !== 'look' || one.asCalls?.includes(index));
  if (!one.onB || !other.onB || one.asCalls?.join() !== other.asCalls?.join()) return false;
  return steps.every((step, index) => !isPlaced(step, index) || isOnB(one, index) === isOnB(other, index));
}
