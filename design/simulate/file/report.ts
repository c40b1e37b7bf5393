/** The JSON output for a scenario file or a preset. Scripts read it, so its fields are stable. */
import { finalReplicas } from '../checks';
import { isBlocked, sidesOf } from '../links';
import type { Frame, NodeName, NodeView, Operation, Scenario, Trace } from '../types';
import { overlapsOf } from './check';
import { toFile, toFileRequest } from './format';
import { historyOf, type WriteFate } from './history';

type Outcome = 'accepted' | 'refused' | 'unknown';

export function reportOf(scenario: Scenario, trace: Trace) {
  const { fates, stale } = historyOf(scenario, trace);
  const operations = trace.operations.map((operation) => {
    const { id, request, reason, answeredAt, value } = operation;
    const hasValue = request.do === 'read' && value !== 'nothing';
    return {
      id,
      request: toFileRequest(request),
      outcome: outcomeOf(operation),
      reason,
      answeredAt,
      value: hasValue ? value : undefined,
      fate: fates.get(id),
    };
  });
  const idsOf = (wanted: Outcome, ...ofFates: readonly WriteFate[]): readonly number[] =>
    operations.filter(({ outcome, fate }) => outcome === wanted && fate && ofFates.includes(fate)).map(({ id }) => id);
  return {
    scenario: toFile(scenario),
    frames: trace.frames.map((frame) => ({
      at: frame.at,
      events: frame.events,
      nodes: frame.nodes.map(nodeOf),
      cut: frame.nodes.flatMap(({ name: from }) =>
        frame.nodes.flatMap(({ name: to }) => (from !== to && isBlocked(frame, from, to) ? [[from, to]] : [])),
      ),
    })),
    operations,
    verdicts: {
      twoLeaders: overlapsOf(trace),
      lost: idsOf('accepted', 'lost'),
      divergent: idsOf('accepted', 'divergent'),
      stale: stale.map(({ read }) => read.id),
      refusedKept: idsOf('refused', 'kept', 'merged', 'divergent'),
      convergence: convergenceOf(trace),
      availability: availabilityOf(trace),
      safety: raftViolations(trace),
    },
    messages: trace.messages,
  };
}

function outcomeOf({ outcome, uncertain }: Operation): Outcome {
  return outcome === 'yes' ? 'accepted' : uncertain ? 'unknown' : 'refused';
}

function nodeOf({ name, up, frozen, role, active, data, clock, details }: NodeView) {
  const [elected] = /leader|candidate|follower/.exec(role) ?? [];
  return {
    name,
    status: frozen ? 'frozen' : up ? 'up' : 'down',
    role: elected ?? (active ? 'holder' : data && role === '' ? 'replica' : 'idle'),
    data,
    clockOffset: clock?.offset ?? 0,
    ...details,
  };
}

function convergenceOf(trace: Trace) {
  const nodes = finalReplicas(trace);
  const differing = [...new Set(nodes.flatMap(({ data }) => Object.keys(data)))]
    .sort()
    .filter((key) => new Set(nodes.map(({ data }) => data[key])).size > 1)
    .map((key) => ({ key, values: Object.fromEntries(nodes.map(({ name, data }) => [name, data[key]])) }));
  return { converged: differing.length === 0, partitioned: (trace.frames.at(-1)?.cut.length ?? 0) > 0, differing };
}

/** Counts the request outcomes on each side, for each period in which the partition stayed the same. */
function availabilityOf({ frames, operations, until }: Trace) {
  const sidesIn = (frame: Frame): readonly (readonly NodeName[])[] =>
    sidesOf(
      frame.nodes.filter(({ up }) => up).map(({ name }) => name),
      frame,
    );
  const changes = frames.filter(
    (frame, index) => index === 0 || sidesIn(frame).join('|') !== sidesIn(frames[index - 1] as Frame).join('|'),
  );
  return changes.flatMap((frame, index) => {
    const next = changes[index + 1]?.at;
    return sidesIn(frame).map((side) => {
      const asked = operations
        .filter(({ request: { at, node } }) => at >= frame.at && at < (next ?? until + 1) && side.includes(node))
        .map(outcomeOf);
      const count = (wanted: Outcome): number => asked.filter((outcome) => outcome === wanted).length;
      return {
        from: frame.at,
        to: next ?? until,
        side,
        asked: asked.length,
        accepted: count('accepted'),
        refused: count('refused'),
        unknown: count('unknown'),
      };
    });
  });
}

/** Violations of Raft's safety that the frames show: two leaders of one term, or two entries committed at one index. */
function raftViolations(trace: Trace): readonly string[] {
  const leaders = new Map<number, NodeName>();
  const committedTerms: number[] = [];
  const violations = new Set<string>();
  for (const { name, active, details } of trace.frames.flatMap(({ nodes }) => nodes)) {
    if (details?.term === undefined) continue;
    const { term, log = [], committed } = details;
    if (active && !leaders.has(term)) leaders.set(term, name);
    if (active && leaders.get(term) !== name) violations.add(`Election safety: ${leaders.get(term)} and ${name} both led term ${term}.`);
    for (const [index, entry] of log.slice(0, committed).entries()) {
      committedTerms[index] ??= entry.term;
      if (committedTerms[index] !== entry.term)
        violations.add(`State machine safety: ${name} committed another entry at index ${index + 1}.`);
    }
  }
  return [...violations];
}
