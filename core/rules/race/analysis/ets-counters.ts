/** Classifies the value that an ETS update changes: a counter, a rate or a collection. */

import { isSumOf, type LostUpdate, sameOrAbsent } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { definitionOf, dependenciesOf, dependsOn, resultsOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { ancestorsOf, type FileFacts, onceFor } from '../../../elixir/facts';
import { calledName, descendants, type Expr, pairsOf } from '../../../elixir/ir';
import { isOneOf } from '../../../text/one-of';
import { rowWrittenBy } from './ets-columns';

/** Whether the update multiplies or divides the value read, as a token bucket or an average does: `(now - last) * rate`. */
export const isRate = (file: FileFacts, { read, write }: LostUpdate): boolean =>
  [...dependenciesOf(file, write.value)].some((e) => isScaling(e) && dependsOn(file, e, read.call));

const isScaling = (e: Expr): boolean => (e.kind === 'binary' ? /^[*/]$/.test(e.operator) : e.kind === 'call' && e.name === 'div');

/** Whether the update is of a counter or balance: a sum that `:ets.update_counter` could maintain, or that is checked before the write. */
export function isCounter(file: FileFacts, update: LostUpdate): boolean {
  const { read, write } = update;
  return (
    isSumOf(file, write.value, read.call) &&
    !isRate(file, update) &&
    (hasOnlyCounterColumns(file, update) || isComparedBeforeWrite(file, update))
  );
}

/**
 * False if the write inserts a row with a column that is a map or does not derive from the read. `:ets.update_counter` cannot write those.
 */
function hasOnlyCounterColumns(file: FileFacts, { read, write }: LostUpdate): boolean {
  const row = write.call.args[1] && definitionOf(file, write.call.args[1]);
  if (write.call.name !== 'insert' || row?.kind !== 'tuple') return true;
  return row.items.slice(1).every((column) => dependsOn(file, column, read.call) && definitionOf(file, column).kind !== 'map');
}

/** Whether every column written is itself a sum of the value read, so that `:ets.update_counter` alone can replace the write. */
export function writesOnlySums(code: Code, file: FileFacts, { read, write }: LostUpdate): boolean {
  const columns = [...(rowWrittenBy(code, file, write.call)?.columns.values() ?? [])].map((column) => definitionOf(file, column));
  const isSum = (e: Expr): boolean =>
    (e.kind === 'binary' && /^[-+]$/.test(e.operator)) || resultsOf(e).some((each) => each !== e && isSum(each));
  return columns.length > 0 && columns.every((column) => isSum(column) && dependsOn(file, column, read.call));
}

function isComparedBeforeWrite(file: FileFacts, { read, write }: LostUpdate): boolean {
  const outermost = [...ancestorsOf(file, write.call)].filter(({ kind }) => isOneOf(kind, 'if', 'case', 'cond', 'with')).at(-1);
  const compares = (e: Expr) => e.kind === 'binary' && /^[<>]=?$/.test(e.operator) && e.id < write.call.id && dependsOn(file, e, read.call);
  return outermost !== undefined && [...descendants(outermost)].some(compares);
}

/**
 * Whether this update can overwrite another writer's addition to a collection: an item, an entry under a dynamic key, or a field that only
 * the other writer sets.
 */
export function losesEntries(file: FileFacts, update: LostUpdate, all: readonly LostUpdate[]): boolean {
  const own = keysSetBy(update, file);
  if (own.includes(undefined)) return ![...dependenciesOf(file, update.write.value)].some((e) => calledName(e) === 'Enum.take');
  const setsOthers = (keys: typeof own): boolean => keys.length > 0 && !keys.some((key) => own.includes(key));
  const isRival = (other: LostUpdate): boolean =>
    other.read.call !== update.read.call && setsOthers(keysSetBy(other, file)) && sameOrAbsent(file, other.write.store, update.write.store);
  return own.length > 0 && all.some(isRival);
}

/** Returns the keys that an update sets in the collection it read. An undefined entry means a computed key or an added item. */
const keysSetBy = onceFor(({ read, write }: LostUpdate, file: FileFacts): readonly (string | undefined)[] => {
  const isOld = (e: Expr | undefined): boolean => e !== undefined && dependsOn(file, e, read.call);
  const keysOf = (e: Expr) => (pairsOf(e).length > 0 ? pairsOf(e).map(({ key }) => constantOf(file, key)) : [undefined]);
  return [...dependenciesOf(file, write.value)].flatMap((e) => {
    if (e.kind === 'map') return isOld(e.base) ? keysOf(e) : [];
    if (e.kind === 'list') return isOld(e.tail) ? [undefined] : [];
    if (e.kind === 'binary') return e.operator === '++' && isOld(e) ? [undefined] : [];
    const [old, given] = e.kind === 'call' && /^(?:Map|MapSet|Keyword)\.(?:put|merge|update|union)/.test(calledName(e)) ? e.args : [];
    if (!given || !isOld(old)) return [];
    return calledName(e).endsWith('.merge') ? keysOf(definitionOf(file, given)) : [constantOf(file, given)];
  });
});
