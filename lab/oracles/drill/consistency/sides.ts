/** Measures what each side of a cut did with reads and writes. */
import type { MeasuredSide } from '../../../../core/lab/sides';
import type { Label, ScenarioName, Timeline } from '../../../history/drill';
import { isBriefCut, type Partition } from '../partitions';
import { type StoreCall, storeCallsOf } from './calls';
import { violationsIn } from './linearizable';

export interface MeasuredCut {
  readonly scenario: ScenarioName;
  /** The largest first. */
  readonly sides: readonly MeasuredSide[];
  readonly isBrief: boolean;
  /** Whether each side read what another had written during the cut. The store then has connections that were not cut. */
  readonly isBypassed: boolean;
}

type Cut = Pick<Partition, 'scenario' | 'sides' | 'since' | 'until'>;

const minCalls = 3;
/** A call that has waited this long when the cut ends counts as failed. A younger one says nothing. */
const unansweredMs = 1000;
/** In the others, the links close around a node that makes no calls. */
const cuttingScenarios: readonly ScenarioName[] = ['cut', 'kill-in-cut', 'clock', 'steps'];

const roleOf = (side: readonly Label[], sides: Cut['sides']): MeasuredSide['role'] =>
  2 * side.length > sides.flat().length ? 'majority' : 'minority';

/** A cut lasts until its sides change, or a node stops running. */
function cutsOf({ events }: Timeline): readonly Cut[] {
  const cuts: Cut[] = [];
  let scenario: ScenarioName = 'boot';
  let open: Cut | undefined;
  let layout = '';
  for (const event of events) {
    if (open) open.until = event.at;
    if (event.type === 'scenario') scenario = event.scenario;
    if (event.type === 'node' && event.state !== 'up' && event.state !== 'booting') open = undefined;
    if (event.type !== 'links' || event.sides.join('|') === layout) continue;
    const { sides, at } = event;
    layout = sides.join('|');
    open = sides.length > 1 && cuttingScenarios.includes(scenario) ? { scenario, sides, since: at, until: at } : undefined;
    if (open) cuts.push(open);
  }
  return cuts;
}

/** The reads that contradict an earlier call, and those of an unacknowledged write that their own node later took back. */
function staleReadsIn(calls: readonly StoreCall[]): ReadonlySet<StoreCall> {
  const acknowledged = new Set(calls.flatMap(({ kind, isOk, value }) => (kind === 'put' && isOk ? [value] : [])));
  return new Set(
    violationsIn(calls).flatMap(({ read, newer }) => (newer?.node === read.node && !acknowledged.has(newer.value) ? [read, newer] : read)),
  );
}

export function measureCuts(timeline: Timeline): readonly MeasuredCut[] {
  const all = storeCallsOf(timeline);
  if (all.length === 0) return [];
  const stale = staleReadsIn(all);
  return cutsOf(timeline).map(({ scenario, sides, since, until }, index, cuts) => {
    const during = all.filter((call) => call.since > since && Math.min(call.until, call.since + unansweredMs) < until);
    const isServed = (call: StoreCall) => call.isOk && call.until < until;
    const isBrief = isBriefCut(scenario, sides, cuts.slice(0, index));
    // A node that a moving cut has just released lags as it would after a heal. That says nothing about the majority that it joins.
    const previous = isBrief && cuts[index - 1]?.until === since ? (cuts[index - 1]?.sides ?? []) : [];
    const rejoining = previous.filter((side) => roleOf(side, previous) === 'minority').flat();
    const measure = (nodes: readonly Label[]): MeasuredSide => {
      const role = roleOf(nodes, sides);
      const isStale = (call: StoreCall) => isServed(call) && stale.has(call) && (role === 'minority' || !rejoining.includes(call.node));
      const callsOf = (kind: StoreCall['kind']) => during.filter((call) => call.kind === kind && nodes.includes(call.node));
      // The last calls decide: a majority may first have to elect a leader, and a minority's lease to expire.
      const cell = <Served>(calls: readonly StoreCall[], served: Served) => {
        if (calls.length < minCalls) return 'too few calls';
        const last = nodes.flatMap((node) => calls.filter((call) => call.node === node).slice(-minCalls));
        if (!last.some(isServed)) return 'fail';
        return calls.filter(isServed).length < minCalls ? 'too few calls' : served;
      };
      const [gets, puts] = [callsOf('get'), callsOf('put')];
      const reads = gets.some(isStale) ? 'stale' : cell(gets, 'current' as const);
      const readFailure = reads === 'fail' && gets.filter((call) => !call.isOk && call.until < until).at(-1)?.failure;
      return {
        role,
        nodes,
        reads,
        ...(readFailure && { readFailure }),
        writes: role === 'minority' && puts.some(isServed) ? 'accepted' : cell(puts, 'accepted' as const),
      };
    };
    const readsAcross = (nodes: readonly Label[]): boolean => {
      const foreign = new Set(during.filter(({ kind, node }) => kind === 'put' && !nodes.includes(node)).map(({ value }) => value));
      return during.some((call) => call.kind === 'get' && nodes.includes(call.node) && isServed(call) && foreign.has(call.value));
    };
    return {
      scenario,
      sides: [...sides].sort((a, b) => b.length - a.length).map(measure),
      isBrief,
      isBypassed: sides.every(readsAcross),
    };
  });
}
