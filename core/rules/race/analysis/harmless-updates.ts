/** Recognizes read-then-write pairs that look like lost updates but are harmless. */

import { enclosingRunnersOf, summaryAround } from '../../../analysis/calls/call-graph';
import { lastPart } from '../../../analysis/sources/project-sources';
import { isSumOf, type LostUpdate, sameOrAbsent } from '../../../analysis/stores/lost-updates';
import { isTestSupport } from '../../../analysis/stores/single-writer';
import { callBehind } from '../../../analysis/values/bindings';
import { dependenciesOf, dependsOn, inputsOf, precedes, reachedFrom, resultsOf } from '../../../analysis/values/data-flow';
import { hasWord } from '../../../analysis/values/name-words';
import { ancestorsOf, type FileFacts } from '../../../elixir/facts';
import { type Call, type Expr, isAtom, isVariable, tupleItems } from '../../../elixir/ir';
import { distributionModules, libraryFunctionOf } from '../../../libraries/functions';
import { contains } from '../../../text/positions';

export function whyHarmless(file: FileFacts, update: LostUpdate, all: readonly LostUpdate[]): string | undefined {
  if (isSeqlock(file, update, all)) return 'This is a seqlock, which has one writer by design.';
  if (isRoutingHint(file, update)) return 'The read only orders the servers to ask, and the write stores a reply: any writer may win.';
  const isFill = (isReadThrough(file, update) || isMemoFill(file, update)) && !isSumOf(file, update.write.value, update.read.call);
  return isFill ? 'The write fills a cache: a lost entry is computed again.' : undefined;
}

/**
 * Whether names suggest a lower severity: the code is test support, or both calls take a `socket`, take a transaction handle, or run in a
 * transaction. `:poolboy.transaction` does not count, as it only checks out a worker.
 */
export function isNamedHarmless(file: FileFacts, { read, write }: LostUpdate): boolean {
  const fn = summaryAround(file, write.call);
  if (fn && isTestSupport(fn)) return true;
  const opens = (name: string) => !name.startsWith(':poolboy.') && hasWord(lastPart(name), transactionWords);
  const isInside = (call: Call) => enclosingRunnersOf(file, call).some(opens);
  const takesHandle = ({ args: [first, key] }: Call) =>
    key && first?.kind === 'variable' && /^(?:tx|txn|trx|transaction)$/.test(first.name);
  const isOfConnection = ({ args: [first] }: Call) => isVariable(first, 'socket');
  return [isInside, takesHandle, isOfConnection].some((holds) => holds(read.call) && holds(write.call));
}

const transactionWords = /^(?:transact(?:ion(?:al(?:ly)?)?)?|tx|txn|trx|atomic(?:ally)?)$/;

/** Whether an atomic counter is written twice after one read, like the generation of a seqlock. A seqlock has a single writer by design. */
function isSeqlock(file: FileFacts, { read }: LostUpdate, all: readonly LostUpdate[]): boolean {
  if (!/^:(?:atomics|counters)$/.test(read.call.module ?? '')) return false;
  const [first, second] = all.filter((each) => each.read.call === read.call).map(({ write }) => write.call);
  return first !== undefined && second !== undefined && precedes(file, first, second);
}

/** Whether the read reaches the written value only as a sort key, and then only through a server's reply, like a last known leader. */
function isRoutingHint(file: FileFacts, { read, write }: LostUpdate): boolean {
  const isRequest = (e: Expr): boolean =>
    e.kind === 'call' && (distributionModules.has(e.module ?? '') || libraryFunctionOf(e)?.callback === 'handle_call');
  const withoutRequests = (e: Expr) => (isRequest(e) ? [] : inputsOf(file, e));
  const withoutSortKeys = (e: Expr) =>
    e.kind === 'call' && e.module === 'Enum' && e.name === 'sort_by' ? e.args.slice(0, 1) : inputsOf(file, e);
  return (
    dependsOn(file, write.value, read.call) &&
    [withoutSortKeys, withoutRequests].every((inputs) => !reachedFrom([write.value], inputs).has(read.call))
  );
}

/**
 * Whether the read is a `fetch(key, fn -> load end)` and the written value depends on nothing else, so that racing writers store the same
 * value.
 */
function isReadThrough(file: FileFacts, { read, write }: LostUpdate): boolean {
  const loader = read.call.args.at(-1);
  if (loader?.kind !== 'fn' || !/^(?:fetch|get_or|get_lazy)/.test(read.call.name)) return false;
  const inputs = reachedFrom([write.value], (e) => (e === read.call ? [] : inputsOf(file, e)));
  return ![...inputs].some((e) => e.kind === 'variable' && inputsOf(file, e).length === 0);
}

/** Whether the write memoises a computed entry in a cached map after a miss. A lost entry is simply recomputed. */
function isMemoFill(file: FileFacts, { read, write }: LostUpdate): boolean {
  const isMap = (e: Expr, names: RegExp): e is Call => e.kind === 'call' && e.module === 'Map' && names.test(e.name);
  const isFilled = (e: Expr): boolean => {
    if (e.kind !== 'case' || !isMap(e.subject, /^(?:get|fetch)$/) || !dependsOn(file, e.subject, read.call)) return false;
    const key = e.subject.args[1];
    const clause = e.clauses.find(({ body }) => contains(body.range, write.call.range));
    const [miss] = clause?.patterns ?? [];
    const put = [...dependenciesOf(file, write.value)].find(
      (each): each is Call => isMap(each, /^put$/) && sameOrAbsent(file, each.args[1], key),
    );
    const entry = put?.args[2];
    const isReturned = (result: Expr) => [result, ...tupleItems(result)].some((part) => sameOrAbsent(file, part, entry));
    const isComputed = callBehind(file, entry) !== undefined && clause !== undefined && resultsOf(clause.body).some(isReturned);
    return (isComputed || entry?.kind === 'apply') && (isAtom(miss, 'nil') || isAtom(miss, 'error'));
  };
  return [...ancestorsOf(file, write.call)].some(isFilled);
}
