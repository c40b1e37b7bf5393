/** Reports a read like `leader?/0`, true on exactly one node of a healthy cluster, that stays true on several after a fault. */
import type { DrillHistory, Label } from '../../history/drill';
import type { CallRecord, ClusterState } from './cluster-state';
import type { LookOracle, Problem } from './problem';
import { replay, upNodes } from './state';
import { calledFunctionName, nodesText, takesKey } from './text';

/** Returns the read's records for the keys that were true on exactly one node before any fault. */
export function exclusiveReadRecords(
  { drill: { calls = [], nodes } }: DrillHistory,
  state: ClusterState,
  call: number,
): readonly CallRecord[] {
  if (calls[call]?.role !== 'read') return [];
  // With two nodes, a read that is true on exactly one may mean "is follower". That is rightly true twice once `replace` adds a third node.
  if (nodes === 2 && upNodes(state).length > 2) return [];
  const all = [...state.calls.values()];
  const own = all.filter((record) => record.call === call && record.onlyOn !== undefined);
  // A keyed read that is true only on the node that ran `start` for the key may just see local data, not leadership. Ignore it, since
  // replication can rightly make it true elsewhere. With two nodes, also ignore its inverse, which is true only on the other node.
  const followsStart = ({ key, onlyOn }: CallRecord) =>
    all.some((other) => other.key === key && calls[other.call]?.role === 'start' && other.firstOn === onlyOn);
  const isElsewhere = nodes === 2 && calls.some(({ role }) => role === 'start') && !own.some(followsStart);
  return takesKey(calls[call].text) && (own.every(followsStart) || isElsewhere) ? [] : own;
}

/**
 * Yields the leader checks (see `exclusiveReadRecords`) that take no key and were true on several nodes when a partition ended. That is not
 * a failure, since a design that favours availability allows it. Yields nothing if the drill has an `at_most_one` invariant.
 */
export function* splitBrainReads(history: DrillHistory): Iterable<{ readonly text: string; readonly nodes: readonly Label[] }> {
  const { calls, invariants } = history.drill;
  if (!calls || invariants.some(({ kind }) => kind === 'at-most-one')) return;
  for (const timeline of history.clusters) {
    for (const [event, state] of replay(timeline)) {
      if (event.type !== 'links' || event.state !== 'open' || (state.scenario !== 'cut' && state.scenario !== 'kill-in-cut')) continue;
      for (const [call, { text }] of calls.entries()) {
        const nodes = [...(exclusiveReadRecords(history, state, call)[0]?.trueOn ?? [])].sort();
        if (nodes.length > 1 && !takesKey(text)) yield { text, nodes };
      }
    }
  }
}

export const exclusiveReadsOracle: LookOracle = ({ history, state }) =>
  (history.drill.calls ?? []).flatMap(({ text, target }, call): readonly Problem[] => {
    const record = exclusiveReadRecords(history, state, call).find(({ trueOn }) => trueOn.size > 1);
    if (!record) return [];
    const nodes = [...record.trueOn].sort();
    const read = takesKey(text) ? `${text}, for key ${record.key},` : text;
    return [
      {
        kind: 'true-twice',
        key: `true-twice ${call} ${record.key} ${nodes}`,
        subject: calledFunctionName(text),
        place: target ?? history.drill.place,
        nodes,
        details: [`${read} held only on node ${record.onlyOn} before the first fault, and now holds on ${nodesText(nodes)}`],
        doubtful: true,
      },
    ];
  });
