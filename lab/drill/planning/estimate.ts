/** Estimates the remaining time of a drill run from its pace so far. All times are in milliseconds. */
import type { DrillOutline, ScenarioName } from '../../history/drill';
import { scenarios } from '../scenarios/index';

/** One run of a scenario. */
interface ScenarioTiming {
  readonly name: ScenarioName;
  /** The typical duration for a small application on an idle machine. */
  readonly usualMs: number;
  began?: number;
  ended?: number;
}

/** A drill's scenario chains in start order. Up to `clusters` chains run concurrently. */
export interface Timetable {
  readonly clusters: number;
  readonly chains: readonly (readonly ScenarioTiming[])[];
}

/** Scenarios that act on each node in turn, so their duration scales with the cluster. Their `seconds` assume three nodes. */
const perNodeScenarios: readonly ScenarioName[] = ['boot', 'rolling', 'replace', 'deploy'];

const briefCutMs = 3000;

/** Added to both the actual and the typical time in `paceOf`, so that the first few scenarios do not swing the estimate. */
const paceSmoothingMs = 5000;

/** A scenario that ends this quickly is assumed to have been skipped, and `paceOf` ignores it. */
const skipThresholdMs = 100;

export function timetableOf(
  { nodes, repeat, consistency }: Pick<DrillOutline, 'nodes' | 'repeat' | 'consistency'>,
  chains: readonly (readonly ScenarioName[])[],
  clusters: number,
): Timetable {
  const briefCutsMs = (name: ScenarioName) => (consistency ? briefCutMs * (scenarios[name].briefCuts?.(nodes) ?? 0) : 0);
  const usualMs = (name: ScenarioName) =>
    scenarios[name].seconds * 1000 * (perNodeScenarios.includes(name) ? nodes / 3 : 1) + briefCutsMs(name);
  const slotsOf = (chain: readonly ScenarioName[]) =>
    chain.map((name, index) => ({ name, usualMs: usualMs(name) + (index === 0 && !scenarios[name].form ? usualMs('boot') : 0) }));
  return { clusters, chains: Array.from({ length: repeat }, () => chains.map(slotsOf)).flat() };
}

/** Records the start or end time of a scenario, in the first chain where it is next. */
export function recordScenarioTime({ chains }: Timetable, name: ScenarioName, what: 'began' | 'ended', now: number): void {
  const next = chains.map((chain) => chain.find(({ ended }) => ended === undefined));
  const slot = next.find((each) => each?.name === name && (each.began === undefined) === (what === 'began'));
  if (slot) slot[what] = now;
}

/** Returns the estimated time left for the running drill (index `current`) and all later ones. */
export function timeLeft(drills: readonly Timetable[], current: number, now: number): number {
  const pace = paceOf(drills, current, now);
  return drills.slice(current).reduce((sum, drill) => sum + drillTimeLeft(drill, pace, now), 0);
}

/** Returns the estimated time left for drills whose chains take turns on the same clusters. */
export function timeLeftTogether(drills: readonly Timetable[], now: number): number {
  const clusters = Math.min(...drills.map((drill) => drill.clusters));
  return drills.length > 0 ? timeLeft([{ clusters, chains: drills.flatMap(({ chains }) => chains) }], 0, now) : 0;
}

/** Returns the ratio of actual to typical duration. A running scenario is included once it is slower than the finished ones. */
function paceOf(drills: readonly Timetable[], current: number, now: number): number {
  const ratioOf = (slots: readonly ScenarioTiming[]) =>
    slots.reduce((sum, slot) => sum + elapsedOf(slot, now), paceSmoothingMs) /
    slots.reduce((sum, { usualMs }) => sum + usualMs, paceSmoothingMs);
  const ended = drills
    .flatMap(({ chains }) => chains.flat())
    .filter((slot) => slot.ended !== undefined && elapsedOf(slot, now) > skipThresholdMs);
  const known = ratioOf(ended);
  const overdue = (drills[current]?.chains.flat() ?? []).filter(
    (slot) => slot.ended === undefined && elapsedOf(slot, now) > slot.usualMs * known,
  );
  return ratioOf([...ended, ...overdue]);
}

function elapsedOf({ began, ended }: ScenarioTiming, now: number): number {
  return began === undefined ? 0 : (ended ?? now) - began;
}

/** Returns the time left for one drill, assigning each chain to the cluster that becomes free first. */
function drillTimeLeft({ chains, clusters }: Timetable, pace: number, now: number): number {
  const ended = chains.flat().filter((slot) => slot.ended !== undefined);
  const slotLeft = (slot: ScenarioTiming): number => {
    if (slot.ended !== undefined) return 0;
    // If this scenario has run before, expect the average of those durations.
    const same = ended.filter(({ name }) => name === slot.name);
    const expected = same.length > 0 ? same.reduce((sum, each) => sum + elapsedOf(each, now), 0) / same.length : slot.usualMs * pace;
    // Assume that an overdue scenario needs another quarter of its elapsed time.
    return Math.max(expected - elapsedOf(slot, now), elapsedOf(slot, now) / 4);
  };
  const busy = Array.from({ length: clusters }, () => 0);
  for (const chain of chains) {
    const least = Math.min(...busy);
    busy[busy.indexOf(least)] = chain.reduce((sum, slot) => sum + slotLeft(slot), least);
  }
  return Math.max(...busy);
}
