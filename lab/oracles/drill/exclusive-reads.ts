/** A read that is true on exactly one node of a sound cluster, as `leader?/0` is, is not true on two once a fault is over. */
import { consoleLabel, type DrillEvent, type DrillHistory } from '../../history/drill';
import type { CallRecord, ClusterState } from './cluster-state';
import type { LookOracle, Problem } from './problem';
import { calledIn, nodesText, takesKey } from './text';

/** Updates `state.calls`, before the event is applied to the rest. */
export function noteCalls(state: ClusterState, event: DrillEvent): void {
  const lastVerdict = state.judgedAt.at(-1) ?? 0;
  if (event.type === 'node' && event.state !== 'up') for (const { trueOn } of state.calls.values()) trueOn.delete(event.node);
  if (event.type === 'judged' && state.setupAt !== undefined && lastVerdict <= state.setupAt)
    for (const record of state.calls.values()) record.onlyOn = record.trueOn.size === 1 ? [...record.trueOn][0] : undefined;
  if (event.type !== 'calls') return;
  for (const { call, key, isTrue } of event.outcomes) {
    const record = state.calls.get(`${call} ${key}`) ?? { call, key, firstOn: event.node, trueOn: new Set(), onlyOn: undefined };
    state.calls.set(`${call} ${key}`, record);
    const hasFlipped = Boolean(isTrue) !== record.trueOn.has(event.node);
    if (isTrue) record.trueOn.add(event.node);
    else record.trueOn.delete(event.node);
    // It follows the changes, as `empty?/1` does on the last node that none has reached.
    if (hasFlipped && (state.fault?.at ?? 0) <= lastVerdict) record.onlyOn = undefined;
  }
}

/** The keys for which this read is true on one node only. */
export function exclusiveIn({ drill: { calls = [], nodes } }: DrillHistory, state: ClusterState, call: number): readonly CallRecord[] {
  if (calls[call]?.role !== 'read') return [];
  // Of two nodes, one is also the only follower.
  if (nodes === 2 && [...state.nodes].filter(([label, now]) => now === 'up' && label !== consoleLabel).length > 2) return [];
  const all = [...state.calls.values()];
  const own = all.filter((record) => record.call === call && record.onlyOn !== undefined);
  // What a start has stored on its own node may be copied to the others later, or end with that node.
  const followsStart = ({ key, onlyOn }: CallRecord) =>
    all.some((other) => other.key === key && calls[other.call]?.role === 'start' && other.firstOn === onlyOn);
  const isElsewhere = nodes === 2 && calls.some(({ role }) => role === 'start') && !own.some(followsStart);
  return takesKey(calls[call].text) && (own.every(followsStart) || isElsewhere) ? [] : own;
}

export const exclusiveReads: LookOracle = ({ history, state }) =>
  (history.drill.calls ?? []).flatMap(({ text, target }, call): readonly Problem[] => {
    const record = exclusiveIn(history, state, call).find(({ trueOn }) => trueOn.size > 1);
    if (!record) return [];
    const nodes = [...record.trueOn].sort();
    const read = takesKey(text) ? `${text}, for key ${record.key},` : text;
    return [
      {
        kind: 'true-twice',
        key: `true-twice ${call} ${record.key} ${nodes}`,
        subject: calledIn(text),
        place: target ?? history.drill.place,
        nodes,
        details: [`${read} held only on node ${record.onlyOn} before the first fault, and now holds on ${nodesText(nodes)}`],
        doubtful: true,
      },
    ];
  });
