/**
 * Handles a race that hides another, by proving both edits as one. For example, once a fix stops two calls from each creating a list, both
 * add the same item to the shared list.
 */
import { lowercaseFirst } from '../../../core/text/words';
import type { RaceFailure } from '../result';
import type { Edit } from './edit';

const staleTablesOf = ({ evidence }: Pick<RaceFailure, 'evidence'>): readonly string[] =>
  evidence?.calls.flatMap(({ steps }) => steps.flatMap(({ isBlamed, tables }) => (isBlamed ? tables.slice(0, 1) : []))) ?? [];

/** Whether the remaining failure has a new cause. Causes are compared by the table of the stale read, because edits shift line numbers. */
export function hasOtherCause(left: Pick<RaceFailure, 'evidence'>, former: readonly Pick<RaceFailure, 'evidence'>[]): boolean {
  const [now, known] = [staleTablesOf(left), former.flatMap(staleTablesOf)];
  return now.length > 0 && known.length > 0 && !now.some((table) => known.includes(table));
}

/** Whether both failures break the same rule, through a stale read of the same table by the same call. */
export function hasSameCause(x: RaceFailure, y: RaceFailure): boolean {
  const readsOf = ({ evidence }: RaceFailure) =>
    evidence?.calls.flatMap(({ name, steps }) => steps.flatMap(({ isBlamed, tables }) => (isBlamed ? `${name} ${tables[0]}` : []))) ?? [];
  const [reads, others] = [readsOf(x), readsOf(y)];
  return x.rule === y.rule && x.severity === y.severity && reads.length > 0 && reads.every((read) => others.includes(read));
}

/** Combines two edits into one. `second` must be based on the output of `first`. */
export function combineEdits(first: Edit, second: Edit): Edit {
  const files = new Map(first.files.map((file) => [file.path, file]));
  for (const file of second.files) files.set(file.path, { ...(files.get(file.path) ?? file), after: file.after });
  return {
    title: `${first.title}; for the race that this uncovers, ${lowercaseFirst(second.title)}`,
    caveats: [...new Set([...first.caveats, ...second.caveats])],
    ...((first.harm ?? second.harm) && { harm: first.harm ?? second.harm }),
    ...(first.callers && { callers: [...first.callers, ...(second.callers ?? [])] }),
    files: [...files.values()],
  };
}
