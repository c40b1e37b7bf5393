/** The operations that can keep a second node from leading: quorum comparisons, locks, leases and conditional writes. */

import { alwaysRequires, halfThresholdOf, quorumComparisonsIn } from '../../../analysis/nodes/quorum';
import { shrinkingSourceOf } from '../../../analysis/nodes/visible-nodes';
import { lockOf } from '../../../analysis/stores/lock-operations';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { dependenciesInFileOf, exprsRunBy } from '../../../analysis/values/data-flow';
import type { ValuePart } from '../../../analysis/values/flow/parts';
import { clockOf, isOwnNodeCall, sizeFunctions } from '../../../analysis/values/known-functions';
import { wordsOfExprs } from '../../../analysis/values/name-words';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import { type FileFacts, onceFor, textOf } from '../../../elixir/facts';
import { bothOrders, type Call, calledName, children, type Expr, isEmptyList, keywordValue } from '../../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf } from '../../../libraries/functions';

export type GuardKind = 'quorum check' | 'lock' | 'conditional write' | 'consensus request' | 'name registration' | '`:global` lock';

/** If `e` evaluates to the outcome of a guard, returns the guard's kind. */
export function guardKindOf(file: FileFacts, e: Expr): GuardKind | undefined {
  if (checksQuorum(file, e) || isQuorumCheckByName(file, e) || isMajorityThreshold(file, e) || isSoleVoter(file, e)) return 'quorum check';
  if (e.kind !== 'call' && (lockOf(file, e)?.grantor ?? 'node') !== 'node') return 'lock';
  if (e.kind === 'string' || e.kind === 'sigil') return conditionalSql.test(textOf(file, e.range)) ? 'conditional write' : undefined;
  if (e.kind !== 'call') return checksNameOwnership(file, e) ? 'name registration' : undefined;
  if (takesLock(file, e)) return lockKind(e);
  if (writesConditionally(file, e)) return 'conditional write';
  if (/^:(?:ra|khepri\w*)$/.test(e.module ?? '') && e.name !== 'local_query') return 'consensus request';
  const { taken, takesOver, does } = libraryFunctionOf(e) ?? {};
  return taken || takesOver || does === 'starts singleton' ? 'name registration' : undefined;
}

/**
 * Whether `e` compares a count with half of a total, or the number of visible nodes or replies with a threshold. Comparisons of times are
 * excluded.
 */
export function checksQuorum(file: FileFacts, e: Expr): boolean {
  const count = countByQuorumComparison(file).get(e);
  if (count)
    return !dependenciesInFileOf(file, count).some(
      (part) => part.kind === 'call' && (clockOf(part) || hasAnyEffect(part, 'subtracts time')),
    );
  const isRequired = (limit: Expr) => limit.kind !== 'integer' || limit.value > 1;
  return comparisonOperandPairs(e).some(
    ([nodes, limit]) => isRequired(limit) && (shrinkingSourceOf(file, nodes) !== undefined || countsReplies(file, nodes)),
  );
}

/** Whether `count` counts the replies to a multicall, or to remote calls made in a loop. The length of a single reply does not qualify. */
function countsReplies(file: FileFacts, count: Expr): boolean {
  const counted = dependenciesInFileOf(file, count).filter((part) => sizeFunctions.has(calledName(part)));
  const parts = counted.flatMap((part) => dependenciesInFileOf(file, part));
  const loops = parts.filter(({ kind }) => kind === 'fn' || kind === 'for');
  return (
    parts.some((part) => part.kind === 'call' && /^multi_?call$/.test(part.name)) ||
    exprsRunBy(file, loops).some((part) => /^:e?rpc\.call$/.test(calledName(part)))
  );
}

const countByQuorumComparison = onceFor((file: FileFacts) => new Map(quorumComparisonsIn(file).map(({ expr, count }) => [expr, count])));

const comparisonOperandPairs = (e: Expr) => (e.kind === 'binary' && /^[<>]=?$/.test(e.operator) ? bothOrders(e) : []);

/** Recognizes `length(votes) >= state.quorum` by its names, because a configured quorum has no arithmetic to analyse. */
const isQuorumCheckByName = (file: FileFacts, e: Expr): boolean =>
  comparisonOperandPairs(e).some(
    ([count, limit]) =>
      !needsOnlyOneVote(e, limit) && dependenciesInFileOf(file, count).some((part) => sizeFunctions.has(calledName(part))),
  ) && ['quorum', 'majority', 'votes'].some((word) => wordsOfExprs(e).has(word));

/** Matches `count > 0` or `count >= 1`, in either order or negated. Not `count > 1`, which is a majority of three. */
function needsOnlyOneVote(e: Expr, limit: Expr): boolean {
  if (e.kind !== 'binary' || limit.kind !== 'integer') return false;
  const mustExceed = /^(?:>|<=)$/.test(e.operator) === (limit === e.right);
  return limit.value + Number(mustExceed) <= 1;
}

/** Matches `div(n, 2) + 1` by itself, because the comparison may be in another module. */
function isMajorityThreshold(file: FileFacts, e: Expr): boolean {
  const half = e.kind === 'binary' && e.operator === '+' ? halfThresholdOf(file, e) : undefined;
  return half !== undefined && alwaysRequires(half, 'majority');
}

/** Matches `state.peers == []` if a quorum is computed from that field: one vote is a majority of one. */
function isSoleVoter(file: FileFacts, e: Expr): boolean {
  const tested =
    e.kind === 'binary' && e.operator === '==' && isEmptyList(e.right) ? e.left : calledName(e) === 'Enum.empty?' && children(e)[0];
  const isTested = (part: Expr) => tested && tested.kind === 'field' && part.kind === 'field' && part.name === tested.name;
  return !!tested && quorumComparisonsIn(file).some(({ total }) => dependenciesInFileOf(file, total).some(isTested));
}

/** Matches `:global.whereis_name(name) == self()`, which tests whether this process won the registration. */
const checksNameOwnership = (file: FileFacts, e: Expr): boolean =>
  e.kind === 'binary' &&
  e.operator === '==' &&
  bothOrders(e).some(
    ([own, holder]) =>
      comesOnlyFrom(file, own, 'self') &&
      dependenciesInFileOf(file, holder).some((part) => part.kind === 'call' && libraryFunctionOf(part)?.absent),
  );

export const lockKind = (e: Expr): GuardKind => (calledName(e).startsWith(':global.') ? '`:global` lock' : 'lock');

const conditionalSql = /^\W{0,20}(?:UPDATE\s[\s\S]{1,2000}\sWHERE\s|INSERT\s[\s\S]{1,2000}\sON CONFLICT\b)/i;

/**
 * Whether the call takes a lock that is shared between nodes. A lock around a function, such as a transaction, counts only if it is from
 * `:global` or `Redlock`, or contains a conditional write.
 */
export function takesLock(file: FileFacts, call: Call): boolean {
  const lock = lockOf(file, call);
  if (!lock || lock.grantor === 'node') return false;
  if (lock.form !== 'scoped' || /^(?::global|Redlock)$/.test(call.module ?? '')) return true;
  const isInside = ([e]: ValuePart) => e.range.start > call.range.start || e.range.end < call.range.start;
  return exprsRunBy(file, call.args).some(
    (e) => e.kind === 'call' && hasAnyEffect(e, 'writes store') && conditionsOf(file, e).some(isInside),
  );
}

/** Whether the operation blocks until it gets a lock that is shared between nodes. */
export function waitsForLock(file: FileFacts, e: Expr): boolean {
  const lock = lockOf(file, e);
  return lock?.waits === true && lock.grantor !== 'node';
}

/** Whether the call is a write that reveals which node won: through the row count, a constraint, or the node name stored in the row. */
function writesConditionally(file: FileFacts, call: Call): boolean {
  if (/^(?:unique_constraint|exclusion_constraint|optimistic_lock)$/.test(call.name)) return true;
  if (call.name === 'update_all') return hasAnyEffect(call, 'changes rows');
  const onConflict = hasAnyEffect(call, 'inserts rows') ? keywordValue(call.args.at(-1), 'on_conflict') : undefined;
  const mayLose = onConflict && (onConflict.kind === 'atom' ? onConflict.value === 'nothing' : onConflict.kind !== 'tuple');
  return mayLose === true && (call.name === 'insert_all' || dependenciesInFileOf(file, call).some(isOwnNodeCall));
}
