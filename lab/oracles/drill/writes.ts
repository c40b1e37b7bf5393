/**
 * Checks that each node has every acknowledged write exactly once. A write that was unacknowledged, or still in flight when the read began,
 * may be present or absent, but never duplicated.
 */

import { addToGroup, countsOf } from '../../../core/text/collections';
import type { Label } from '../../history/drill';
import type { ClusterState } from './cluster-state';
import { observations, targetOf } from './observed';
import type { LookOracle, Problem } from './problem';
import { joinTruncated, linesByAnswer } from './text';

export interface WriteCheck {
  /** The acknowledged values that at least one node has. */
  readonly found: readonly number[];
  /** The acknowledged values that no running node has. Empty if `observe` failed on some node. */
  readonly lost: readonly number[];
  /** For each node, the acknowledged writes that it lacks and another node has. */
  readonly missing: ReadonlyMap<Label, readonly number[]>;
  /** For each node, the unacknowledged writes that it lacks and another node has. */
  readonly disputed: ReadonlyMap<Label, readonly number[]>;
  readonly duplicated: ReadonlyMap<Label, readonly number[]>;
}

/** Compares the writes with the values that the nodes returned at the last look. Returns undefined if no node could be read. */
export function checkWrites(state: ClusterState): WriteCheck | undefined {
  const reads = observations(state).flatMap(([label, read]) => ('values' in read ? [{ label, counts: countsOf(read.values) }] : []));
  if (reads.length === 0) return undefined;
  const ended = state.writes.filter(({ at }) => at <= state.lookedSince);
  const isStored = (value: number) => reads.some(({ counts }) => counts.has(value));
  const valuesOf = (outcome: string) => ended.flatMap((write) => (write.outcome === outcome ? [write.value] : [])).sort((a, b) => a - b);
  const perNode = (values: readonly number[], isWrong: (count: number) => boolean) =>
    new Map(
      reads
        .map(({ label, counts }) => [label, values.filter((value) => isWrong(counts.get(value) ?? 0))] as const)
        .filter(([, wrong]) => wrong.length > 0),
    );
  const acknowledged = valuesOf('acknowledged');
  const attempted = state.writes.map(({ value }) => value).sort((a, b) => a - b);
  const found = acknowledged.filter(isStored);
  return {
    found,
    // Report no loss if a node could not be read, since it may have the writes.
    lost: reads.length < state.looks.size ? [] : acknowledged.filter((value) => !isStored(value)),
    missing: perNode(found, (count) => count === 0),
    disputed: perNode(valuesOf('indeterminate').filter(isStored), (count) => count === 0),
    duplicated: perNode(attempted, (count) => count > 1),
  };
}

export const valuesIn = (perNode: ReadonlyMap<Label, readonly number[]>): readonly number[] => [...new Set([...perNode.values()].flat())];

export const writesOracle: LookOracle = (moment) => {
  const { history, state } = moment;
  const check = checkWrites(state);
  const { write, observe } = history.drill.expressions;
  if (!check || !write) return [];
  const place = targetOf(moment, 'write', 'observe');
  const problems: Problem[] = [];
  const add = (kind: Problem['kind'], perNode: ReadonlyMap<Label, readonly number[]>, verb: string, subject = write.text) => {
    if (perNode.size === 0) return;
    const details = linesByAnswer([...perNode].map(([label, values]) => [label, `${verb} ${joinTruncated(values)}`]));
    problems.push({ kind, key: kind, subject, place, nodes: [...perNode.keys()].sort(), count: valuesIn(perNode).length, details });
  };

  const lost = new Set(check.lost);
  const byWriter = new Map<Label, number[]>();
  for (const { node, value } of state.writes) if (lost.has(value)) addToGroup(byWriter, node, value);
  add('write-lost', byWriter, 'acknowledged, but no node has');
  add('write-missing', check.missing, 'missing');
  add('write-duplicated', check.duplicated, 'more than once');
  if (check.missing.size === 0) add('state-differs', check.disputed, 'missing the unacknowledged', observe?.text);
  return problems;
};
