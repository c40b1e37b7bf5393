/**
 * Selects calls that read a table that they write, and so may use up something such as a balance. `screen.ts` repeats each to find the
 * limit.
 */
import { displayTitleOf, functionOf, type Pair } from '../pairs';
import { tableName } from './rows';
import { groupedBy, overlaps, type Sample } from './samples';

/**
 * `statements` is the statement budget for repeating one call, and `calls` is how many calls per function are tried. Both are higher if a
 * test shows the function rejecting a call.
 */
const repeatBudgets = { refusing: { statements: 600, calls: 3 }, other: { statements: 300, calls: 2 } };
const [minRepeats, maxRepeats] = [6, 256];

/** The largest number among the arguments, other than a generated id or a part of a time. */
const amountOf = ({ call }: Sample): number =>
  Math.max(0, ...(call.argumentsText?.replace(/\0[^\0]*\0/g, '').match(/(?<!\w|\w-)\d{1,8}(?![\w-])/g) ?? []).map(Number));

/**
 * Returns `limit` pairs that repeat one call. `samples` are calls that succeeded and wrote rows. `refusing` are the functions that rejected
 * a call in some test.
 */
export function repeatedCallPairs(samples: readonly Sample[], refusing: ReadonlySet<string>): readonly Pair[] {
  const readers = samples.filter(
    ({ call, queries, writes }) => !call.check && overlaps(new Set([...queries, ...(call.loads ?? []).map(tableName)]), writes),
  );
  const keyOf = ({ call, writes }: Sample) => `repeated ${displayTitleOf(call)} ${[...writes].sort()}`;
  return groupedBy(readers, keyOf).flatMap((group) => {
    const { statements, calls } = refusing.has(functionOf(group[0].call)) ? repeatBudgets.refusing : repeatBudgets.other;
    // A larger amount reaches a limit sooner.
    const distinct = [...groupedBy(group, (sample) => `${amountOf(sample)}`)].sort(([x], [y]) => amountOf(y) - amountOf(x));
    return distinct.slice(0, calls).map(([{ call }], index): Pair => {
      const repeats = Math.min(maxRepeats, Math.max(minRepeats, Math.floor(statements / call.statementCount)));
      return { key: index === 0 ? keyOf(group[0]) : `${keyOf(group[0])} (${index + 1})`, kind: 'limit', a: call, b: call, repeats };
    });
  });
}
