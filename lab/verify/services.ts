/** Derives from a drill's history which services, such as leadership and writes, stayed available. */
import type { DrillHistory, EventOf, Label, ScenarioName, Timeline } from '../history/drill';
import { storeCallsOf } from '../oracles/drill/consistency/calls';
import { measureCuts } from '../oracles/drill/consistency/sides';
import { invariantCovers, isExclusive, isUnanswered } from '../oracles/drill/invariants';
import { largerSidesOf } from '../oracles/drill/larger-side';
import { liveHolders, replay } from '../oracles/drill/state';
import { calledFunctionName } from '../oracles/drill/text';
import type { CapabilityStatus, ScriptCall } from './result';

/** Returns the services of the majority side during a scenario's faults. Omits those that the drill could not determine. */
export function servicesIn(history: DrillHistory, timeline: Timeline, scenario: ScenarioName): readonly CapabilityStatus[] {
  const partitions = largerSidesOf({ ...history, clusters: [timeline] }).filter((side) => side.scenario === scenario);
  const seen = partitions.flatMap(({ roles, acceptedWrites }, index) => {
    const when = index === 0 ? '' : ` after fault ${index + 1}`;
    return [
      ...roles.map(({ name, held }) => ({ what: `holds "${name}"${when}`, isProvided: held })),
      { what: `accepts writes${when}`, isProvided: acceptedWrites },
    ];
  });
  const measured = measureCuts(timeline).flatMap((cut) => (cut.scenario === scenario && !cut.isBrief ? cut.sides : []));
  for (const side of measured.filter(({ role }) => role === 'majority'))
    for (const calls of ['reads', 'writes'] as const)
      if (side[calls] !== 'too few calls') seen.push({ what: `serves ${calls}`, isProvided: side[calls] !== 'fail' });
  if (scenario === 'kill' && history.drill.nodes > 2) seen.push(...servicesWhileNodeDown(timeline));
  return seen.flatMap(({ what, isProvided }) => (isProvided === undefined ? [] : { what, isProvided }));
}

/**
 * Returns whether any node ever held each exclusive role or accepted a write. Without this a total outage would go unnoticed: it only makes
 * a drill inconclusive, and a scenario without a cut has no majority side.
 */
export function servicesEverProvided({ drill, clusters, stopped }: DrillHistory): readonly CapabilityStatus[] {
  if (stopped) return [];
  const seen = new Map<string, boolean>();
  const note = (what: string, isProvided: boolean) => seen.set(what, seen.get(what) || isProvided);
  for (const timeline of clusters)
    for (const [event, state] of replay(timeline)) {
      // If the fence blocked something, that could explain any refusal, so conclude nothing.
      if (event.type === 'fence') return [];
      if (event.type === 'write') note('accepts a write', event.outcome === 'acknowledged');
      if (event.type !== 'look') continue;
      const holders = [...liveHolders(state).values()].flat();
      for (const invariant of drill.invariants.filter(isExclusive)) {
        const isHeld = holders.some((holder) => invariantCovers(invariant, holder));
        const wasRead = state.looks.size === drill.nodes && [...state.looks.values()].every((look) => !isUnanswered(look, invariant.name));
        if (isHeld || wasRead) note(`holds "${invariant.name}"`, isHeld);
      }
    }
  for (const { kind, isOk } of clusters.flatMap(storeCallsOf)) note(kind === 'put' ? 'accepts a write' : 'answers a read', isOk);
  return [...seen].map(([what, isProvided]) => ({ what, isProvided }));
}

function servicesWhileNodeDown(timeline: Timeline): readonly CapabilityStatus[] {
  const { events } = timeline;
  const start = events.find((event) => event.type === 'scenario' && event.scenario === 'kill')?.at ?? Infinity;
  const changes = events.filter((event) => event.type === 'node');
  const killed = changes.find(({ at, state }) => at >= start && state === 'killed');
  if (!killed) return [];
  const end = changes.find(({ at, state }) => at > killed.at && state === 'booting')?.at ?? Infinity;
  const writes = events.filter((event) => event.type === 'write').filter(({ since, at }) => since > killed.at && at < end);
  const calls = storeCallsOf(timeline).filter(({ since, until }) => since > killed.at && until < end);
  const outcomesOf = (wanted: 'put' | 'get') => calls.flatMap(({ kind, isOk }) => (kind === wanted ? isOk : []));
  return Object.entries({
    'accepts writes': [...writes.map(({ outcome }) => outcome === 'acknowledged'), ...outcomesOf('put')],
    'answers reads': outcomesOf('get'),
  }).flatMap(([what, outcomes]) =>
    outcomes.length > 0 ? { what: `${what} while a node is down`, isProvided: outcomes.includes(true) } : [],
  );
}

export function scriptCallsIn({ events }: Timeline, nodes: number): readonly ScriptCall[] {
  const up = new Set<Label>();
  let links: EventOf<'links'> | undefined;
  const sideOf = (node: Label): ScriptCall['side'] => {
    if (links?.state === 'silent' || links?.unaware?.includes(node) || links?.silentLinks?.flat().includes(node)) return 'unnoticed';
    const reached = (links?.sides.find((side) => side.includes(node)) ?? [...up]).filter((label) => up.has(label)).length;
    if (!up.has(node) || reached * 2 <= nodes) return 'smaller';
    return reached === nodes ? 'whole' : 'larger';
  };
  const calls: ScriptCall[] = [];
  for (const event of events) {
    if (event.type === 'links') links = event;
    else if (event.type === 'node' && event.state === 'up') up.add(event.node);
    else if (event.type === 'node') up.delete(event.node);
    else if (event.type === 'script-call')
      calls.push({
        callee: calledFunctionName(event.text),
        answer: event.answer,
        class: event.outcome === 'returned' ? event.class : { kind: event.outcome },
        side: sideOf(event.node),
      });
  }
  return calls;
}
