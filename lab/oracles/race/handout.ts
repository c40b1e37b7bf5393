/** Whether a call gives its caller something out of a row that it changes. */
import type { History, Run, Term } from '../../history/race';
import { isValueChange, writtenIn } from './changes';

/** Such a column says what a row is, not what it is worth. */
export const enumeration = /(?:^|_)(?:id|at|status|state|stage|phase|role|kind|type|version|priority|visibility)$/;

export function handsOut(run: Run, history: History): boolean {
  const given = Object.values(run.answers).flatMap((answer) => ('value' in answer ? valuesIn(answer.value) : []));
  const changes = writtenIn(run, history).filter(isValueChange);
  const isSet = (value: string) => changes.some(({ got }) => got === value);
  // 0 and 1 are counts of rows, and an answer with the key is the row itself.
  return changes.some(
    ({ table, row }) =>
      !given.includes(row[history.keys[table] ?? ''] ?? '') &&
      Object.entries(row).some(
        ([column, value]) => given.includes(value) && !/^[01]$/.test(value) && !isSet(value) && !enumeration.test(column),
      ),
  );
}

/** The numbers and strings outside structs. */
function valuesIn(term: Term): readonly string[] {
  if (typeof term !== 'object') return [String(term)];
  if ('tuple' in term) return term.tuple.flatMap(valuesIn);
  if ('length' in term) return term.flatMap(valuesIn);
  if ('map' in term) return term.struct ? [] : term.map.flatMap(([, value]) => valuesIn(value));
  return 'text' in term ? (/-?\d+(?:\.\d+)?/.exec(term.text)?.slice(0, 1) ?? []) : [];
}
