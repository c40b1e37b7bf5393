/** A conflict is a line that the user must check or change for an edit to be right. */
import { distinctBy } from '../text/collections';
import type { Conflict, Suggestion } from './rule';

export const hasConflicts = ({ conflicts = [] }: Pick<Suggestion, 'conflicts'>): boolean => conflicts.length > 0;

/** Whether a suggestion may be applied without the user's consent to a conflict. */
export const isReady = (suggestion: Suggestion): boolean => !hasConflicts(suggestion);

/** Adds conflicts to each of the suggestions. Without any, returns the suggestions as they are. */
export const withConflicts = (conflicts: readonly Conflict[], suggestions: readonly Suggestion[]): readonly Suggestion[] =>
  conflicts.length === 0 ? suggestions : suggestions.map((each) => ({ ...each, conflicts: [...(each.conflicts ?? []), ...conflicts] }));

/** Drops repeated conflicts, and sorts the others by place. Those in `ownPath`, the finding's file, come first and have no path. */
export function orderedConflicts(conflicts: readonly Conflict[], ownPath: string): readonly Conflict[] {
  const plain = conflicts.map(
    ({ path = ownPath, range: { start, end }, ...rest }): Conflict => ({
      ...rest,
      range: { start, end },
      ...(path !== ownPath && { path }),
    }),
  );
  return distinctBy(plain, ({ path, range, message }) => `${path} ${range.start} ${message}`).toSorted(
    (a, b) => (a.path ?? '').localeCompare(b.path ?? '', 'en') || a.range.start - b.range.start,
  );
}
