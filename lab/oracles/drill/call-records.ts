/** Tracks the nodes on which each read returns true, per key. */
import type { DrillEvent } from '../../history/drill';
import type { ClusterState } from './cluster-state';

/** Updates `state.calls`. Must run before the event is applied to the rest of the state. */
export function updateCallRecords(state: ClusterState, event: DrillEvent): void {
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
    // A result that changes with no fault in progress depends on data, so stop treating the read as a leader check. For example, `empty?/1`
    // is true on one node only until a change reaches that node.
    if (hasFlipped && (state.fault?.at ?? 0) <= lastVerdict) record.onlyOn = undefined;
  }
}
