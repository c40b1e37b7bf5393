/** Checks that an edit does not change what a scenario's calls do when they run alone or one after the other. */
import type { History, Run } from '../../history/race';
import { changesOf } from '../../oracles/race/changes';
import { differenceLines, differingParts } from '../../oracles/race/differences';
import { outcomeNormalizerOf, sides, withoutIgnored } from '../../oracles/race/outcome';
import { createSecretMasker } from '../../oracles/race/secrets';
import { defaultLimits } from '../examine';
import type { Runner } from '../runner';
import type { Scenario } from '../scenario';
import { Trials } from '../trials';

/**
 * Runs each call alone, and both in sequence. Use two `rounds` before an edit, to detect nondeterministic values. `withIdleRun` adds a run
 * with no calls, which shows the state after the setup.
 */
export async function runSerially(
  runner: Runner,
  scenario: Scenario,
  rounds: number,
  beforeRun: () => void,
  withIdleRun = false,
): Promise<History> {
  const { a, b, crashes, nodes, optional } = scenario;
  const isOneCall = JSON.stringify(a) === JSON.stringify(b);
  // In a crash-only scenario, do not compare two calls in a row: a fix that makes the call idempotent rightly changes the second.
  const orders = crashes === 'only' ? (['a'] as const) : isOneCall ? (['a', 'ab'] as const) : (['a', 'b', 'ab', 'ba'] as const);
  const limits = { ...defaultLimits, ...scenario.limits };
  const trials = new Trials(scenario, await runner.stage(scenario, limits), limits, beforeRun);
  trials.localPauses = !optional;
  trials.spansEdit = true;
  for (let round = 0; round < rounds; round++)
    trials.add(await trials.inOrders(nodes?.includes(2) === false ? 1 : 2, withIdleRun ? ['', ...orders] : orders));
  return trials.history;
}

/**
 * Describes the first difference from the behaviour `before`, if any. `hasFixedRows` means that every run starts from identical rows,
 * including timestamps.
 */
export function changeOfBehaviour(before: History, after: readonly Run[], hasFixedRows: boolean): string | undefined {
  const outcomes = outcomeNormalizerOf(before);
  const hide = createSecretMasker([...before.runs, ...after]);
  for (const run of after) {
    const earlier = before.runs.filter(({ order }) => order === run.order);
    const actual = outcomes.of(run);
    const subject = run.order?.length === 1 ? `call ${run.order} alone behaves` : 'the calls, one after the other, behave';
    const isSame = earlier
      .map(outcomes.of)
      .some(({ state, answers }) => state === actual.state && answers.a === actual.answers.a && answers.b === actual.answers.b);
    if (!isSame) {
      const expected = earlier.map(outcomes.of)[0] ?? actual;
      const [line] = differenceLines({ actual, expected, changes: changesOf(actual.tables, expected.tables, before.keys), hide }, 'before');
      const side = sides.find((each) => actual.answers[each] !== expected.answers[each]) ?? 'a';
      const [got, wanted] = differingParts(hide(actual.answers[side]), hide(expected.answers[side]));
      return `${subject} differently: ${line ?? `call ${side}: ${got}; before: ${wanted}`}.`;
    }
    if (!hasFixedRows || run.order?.length !== 1) continue;
    // The comparison above masks times, so it misses a column such as `updated_at` that is no longer written.
    const [now, ...former] = [run, ...earlier].map((each) => writtenColumns(each, before));
    const lost = former[0]?.find((column) => former.every((columns) => columns.includes(column)) && !now?.includes(column));
    if (lost) return `${subject} differently: it no longer writes ${lost}.`;
  }
  return undefined;
}

function writtenColumns(run: Run, history: History): readonly string[] {
  const [before, after] = [withoutIgnored(run.before, history), withoutIgnored(run.rows, history)];
  const valuesOf = (rows: typeof before, table: string, column: string) => JSON.stringify(rows[table]?.map((row) => row[column]).sort());
  return Object.entries(after).flatMap(([table, [row = {}]]) =>
    Object.keys(row)
      .filter((column) => valuesOf(before, table, column) !== valuesOf(after, table, column))
      .map((column) => `${table}.${column}`),
  );
}
