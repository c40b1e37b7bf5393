/**
 * Detects a change that makes a race's failure the normal outcome. A race passes if it ends as a serial order does, so it also passes if
 * the bug now needs no overlap.
 */
import type { History, Run } from '../history/race';
import { isFailure } from '../history/result';
import { type Outcome, outcomeNormalizerOf, sides } from '../oracles/race/outcome';
import type { RaceFailure } from '../race/result';

/** Reduces an outcome to what must be equal for two runs to end alike. */
type Ending = (outcome: Outcome) => string;

/** Results are sorted, because only `ab` runs if the two calls are the same. */
const endings: readonly Ending[] = [
  // The change may have reshaped the results. But a call that is now refused does not end as one that succeeded.
  ({ state, classes }) => state + sides.filter((side) => isFailure(classes[side])).length,
  ({ state, resultTags }) => state + JSON.stringify(Object.values(resultTags).sort()),
];

/** Whether a serial order of `after` ends as the failing run did, although none of `before` does. For a crash, that order is one call. */
export function hasBecomeNormal({ run, isRetry }: RaceFailure, before: History, after: History): boolean {
  if (!run) return false;
  const ignore = [...before.ignore, ...after.ignore, ...unsharedColumns(before, after)];
  const [former, present] = [outcomeNormalizerOf({ ...before, ignore }), outcomeNormalizerOf({ ...after, ignore })];
  const isReference = ({ order }: Run) => (isRetry ? order === 'a' : order?.length === 2);
  const [was, is] = [before.runs.filter(isReference).map(former.of), after.runs.filter(isReference).map(present.of)];
  return (isRetry ? [({ state }: Outcome) => state] : endings).some((endingOf) => {
    const isAsFailed = (outcome: Outcome) => endingOf(outcome) === endingOf(former.of(run));
    return is.some(isAsFailed) && !was.some(isAsFailed);
  });
}

/** The columns that the change added or removed, as `table.column`. */
function unsharedColumns(before: History, after: History): readonly string[] {
  const columnsOf = ({ runs }: History) =>
    new Map(
      runs.flatMap(({ rows }) => Object.entries(rows).flatMap(([table, [row]]) => (row ? [[table, Object.keys(row)] as const] : []))),
    );
  const present = columnsOf(after);
  return [...columnsOf(before)].flatMap(([table, was]) => {
    const is = present.get(table) ?? was;
    return [...was, ...is].filter((column) => was.includes(column) !== is.includes(column)).map((column) => `${table}.${column}`);
  });
}
