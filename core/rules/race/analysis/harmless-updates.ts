/** Reads and writes that look like a lost update and lose nothing. */

import { runnersOf, summaryAround } from '../../../analysis/calls/call-graph';
import { lastPart } from '../../../analysis/sources/project-sources';
import { isSumOf, type LostUpdate, sameOrAbsent } from '../../../analysis/stores/lost-updates';
import { isTestSupport } from '../../../analysis/stores/single-writer';
import { dependenciesOf, dependsOn, inputsOf, precedes, reachedFrom } from '../../../analysis/values/data-flow';
import { functionWords, hasWord, wordsOf } from '../../../analysis/values/name-words';
import { ancestorsOf, type FileFacts } from '../../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../../elixir/ir';
import { contains } from '../../../text/positions';

export function isHarmless(file: FileFacts, update: LostUpdate, all: readonly LostUpdate[]): boolean {
  const fn = summaryAround(file, update.write.call);
  if ((fn && isTestSupport(fn)) || isInTransaction(file, update) || isSeqlock(file, update, all)) return true;
  return (isReadThrough(file, update) || isMemoFill(file, update)) && !isSumOf(file, update.write.value, update.read.call);
}

/** Both calls stand in the closure of a transaction, or take its handle before the key. Poolboy's only checks a worker out. */
function isInTransaction(file: FileFacts, { read, write }: LostUpdate): boolean {
  const opens = (name: string) => !name.startsWith(':poolboy.') && hasWord(lastPart(name), transactionWords);
  const isInside = (call: Call) => runnersOf(file, call).some(opens);
  const takesHandle = ({ args: [first, key] }: Call) =>
    key && first?.kind === 'variable' && /^(?:tx|txn|trx|transaction)$/.test(first.name);
  return [isInside, takesHandle].some((holds) => holds(read.call) && holds(write.call));
}

const transactionWords = /^(?:transact(?:ion(?:al(?:ly)?)?)?|tx|txn|trx|atomic(?:ally)?)$/;

/** A generation that is raised before and after the data is written: a seqlock has one writer by design. */
function isSeqlock(file: FileFacts, { read }: LostUpdate, all: readonly LostUpdate[]): boolean {
  if (!/^:(?:atomics|counters)$/.test(read.call.module ?? '')) return false;
  const [first, second] = all.filter((each) => each.read.call === read.call).map(({ write }) => write.call);
  return first !== undefined && second !== undefined && precedes(file, first, second);
}

/** `fetch(key, fn -> load end)`, and what is put back comes from the fetched value alone: racing writers store the same. */
function isReadThrough(file: FileFacts, { read, write }: LostUpdate): boolean {
  const loader = read.call.args.at(-1);
  if (loader?.kind !== 'fn' || !/^(?:fetch|get_or|get_lazy)/.test(read.call.name)) return false;
  const inputs = reachedFrom([write.value], (e) => (e === read.call ? [] : inputsOf(file, e)));
  return ![...inputs].some((e) => e.kind === 'variable' && inputsOf(file, e).length === 0);
}

/** A cached map gets the entry that it was just found to lack. If that is lost, it is computed again. */
function isMemoFill(file: FileFacts, { read, write }: LostUpdate): boolean {
  const isMap = (e: Expr, names: RegExp): e is Call => e.kind === 'call' && e.module === 'Map' && names.test(e.name);
  const isFilled = (e: Expr): boolean => {
    if (e.kind !== 'case' || !isMap(e.subject, /^(?:get|fetch)$/) || !dependsOn(file, e.subject, read.call)) return false;
    const key = e.subject.args[1];
    const [miss] = e.clauses.find(({ body }) => contains(body.range, write.call.range))?.patterns ?? [];
    const puts = [...dependenciesOf(file, write.value)].some((each) => isMap(each, /^put$/) && sameOrAbsent(file, each.args[1], key));
    return puts && (isAtom(miss, 'nil') || isAtom(miss, 'error'));
  };
  const words = [...functionWords(file, write.call), ...wordsOf(write.call)];
  return words.some((word) => /^(?:cache|memo)/.test(word)) && [...ancestorsOf(file, write.call)].some(isFilled);
}
