/** Checks that running the calls one after the other gives the same outcome on two nodes as on one. */
import { multisetDifference } from '../../../core/text/collections';
import type { History } from '../../history/race';
import { changesOf } from './changes';
import { differenceLines } from './differences';
import { harmWeights } from './harm';
import { haveSameResultTags, type Outcome, outcomeNormalizerOf, type Row, rowText, sides, stateOf } from './outcome';
import { createSecretMasker } from './secrets';
import type { FailedVerdict, Verdict } from './verdict';

export function nodesAgree(history: History): Verdict {
  const outcomes = outcomeNormalizerOf(history);
  const failures: FailedVerdict[] = [];
  for (const order of ['ab', 'ba'] as const) {
    const [one, two] = [1, 2].map((nodes) => history.runs.find((run) => run.nodes === nodes && run.order === order));
    if (!one || !two) return { status: 'unknown', reason: 'the serial orders have not run on one node and on two' };
    const [onOne, onTwo] = [outcomes.of(one), outcomes.of(two)];
    const [expected, actual] = [withoutOwnRows(onOne, onTwo), withoutOwnRows(onTwo, onOne)];
    if (actual.state === expected.state && haveSameResultTags(actual, expected)) continue;
    const raises = sides.some((side) => 'raised' in (two.answers[side] ?? {}) && actual.resultTags[side] !== expected.resultTags[side]);
    const kind = actual.state !== expected.state ? 'state' : raises ? 'raises' : 'answers';
    const changes = changesOf(actual.tables, expected.tables, history.keys);
    const lines = differenceLines({ actual, expected, changes, hide: createSecretMasker([one, two]) }, 'on one node');
    failures.push({ status: 'fail', kind, run: two, differences: lines, harm: harmWeights.value, written: [] });
  }
  const worst = failures.find(({ kind }) => kind === 'state') ?? failures[0];
  if (!worst) return { status: 'pass', because: 'equal' };
  return outcomes.isStable ? worst : { status: 'unknown', reason: 'the same serial order gave different outcomes' };
}

const rowsOnlyIn = (mine: readonly Row[] = [], theirs: readonly Row[] = []): readonly Row[] => multisetDifference(mine, theirs, rowText);

const ownRowsOf = (table: string, outcome: Outcome, other: Outcome): readonly Row[] =>
  rowsOnlyIn(outcome.before[table], other.before[table]);

/** Counts the rows of `ownRowsOf` that the calls changed or deleted. */
const countTouched = (table: string, outcome: Outcome, other: Outcome): number =>
  rowsOnlyIn(ownRowsOf(table, outcome, other), outcome.tables[table]).length;

/**
 * Drops the rows that only `outcome` had before the calls, and that the calls left alone, such as the heartbeat of each booted node. A
 * table stays whole if it ends the same in both outcomes, or if the calls touched more such rows in one of them.
 */
function withoutOwnRows(outcome: Outcome, other: Outcome): Outcome {
  const tables = Object.fromEntries(
    Object.entries(outcome.tables).map(([table, rows]) => {
      const theirs = other.tables[table] ?? [];
      const isSame = rows.length === theirs.length && rowsOnlyIn(rows, theirs).length === 0;
      const isTouchedAlike = countTouched(table, outcome, other) === countTouched(table, other, outcome);
      return [table, isSame || !isTouchedAlike ? rows : rowsOnlyIn(rows, ownRowsOf(table, outcome, other))];
    }),
  );
  return { ...outcome, tables, state: stateOf(tables, outcome.observed) };
}
