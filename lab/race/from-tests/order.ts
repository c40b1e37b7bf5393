/** Sorts scenarios by how likely and how costly a failure is, so that a run that ends early has tried the most important. */
import type { Columns } from '../../database/database';
import type { Scenario } from '../scenario';
import { tableName } from './derived/rows';
import { functionOf, type Pair } from './pairs';
import type { CallEvent, RecordedEvent } from './recording';

export interface PriorityInputs {
  /** The pairs behind the scenarios. A scenario's id is the key of its pair. */
  readonly pairs: readonly Pair[];
  readonly events: AsyncIterable<RecordedEvent> | Iterable<RecordedEvent>;
  readonly columns: Readonly<Record<string, Columns>>;
  /** The public functions that `netsplit check` warns about: `Shop.buy`. */
  readonly warned: ReadonlySet<string>;
}

/** Each weight exceeds the sum of the smaller ones. */
const weights = { canBeError: 32, isNovel: 16, warned: 8, succeeds: 4, changesAmount: 2, insertsAmount: 1 };

const fractionalTypePattern = /^(?:numeric|decimal|money|real|double|float)/;
const integerTypePattern = /^(?:smallint|integer|bigint)$/;

/** Sorts by descending weight. The sort is stable. */
export async function sortByPriority(
  scenarios: readonly Scenario[],
  { pairs, events, columns, warned }: PriorityInputs,
): Promise<readonly Scenario[]> {
  const statements = new Map<number, string>();
  for await (const event of events) if (event.type === 'statement') statements.set(event.id, event.sql);
  const numbers = numericColumnsByTable(columns);

  const amountWeightOf = (call: CallEvent): number => {
    const ran = call.statements.map(({ id, wrote, tables }) => ({
      sql: statements.get(id) ?? '',
      written: wrote ? (tables ?? []).flatMap((table) => numbers.get(tableName(table)) ?? []) : [],
    }));
    if (ran.some(({ sql, written }) => written.some(({ name }) => assignedIn(sql).includes(name)))) return weights.changesAmount;
    const inserted = ran.flatMap(({ sql, written }) => (/^\s*INSERT\b/i.test(sql) ? written : []));
    // Treat an insert as changing an amount if the call also runs `sum()`: a balance may be the sum of a ledger's rows.
    if (inserted.length > 0 && ran.some(({ sql }) => /\bsum\(/i.test(sql))) return weights.changesAmount;
    return inserted.some(({ type }) => fractionalTypePattern.test(type)) ? weights.insertsAmount : 0;
  };
  const isWarned = (call: CallEvent) => [functionOf(call), ...call.writers].some((name) => warned.has(name));

  const byKey = new Map(pairs.map((pair) => [pair.key, [pair.a, pair.b]]));
  const weightOf = ({ id, crashes, unlikely }: Scenario): number => {
    const calls = byKey.get(id) ?? [];
    // Lint warnings concern overlapping calls, so they do not boost crash-only scenarios.
    const ofWarning = crashes !== 'only' && calls.some(isWarned) ? weights.warned : 0;
    const ofSuccess = calls[0]?.refusal || calls.some(({ isRoutine }) => isRoutine) ? 0 : weights.succeeds;
    return (unlikely ? 0 : weights.canBeError) + ofWarning + ofSuccess + Math.max(0, ...calls.map(amountWeightOf));
  };

  // Calls that run exactly the statements of an earlier scenario, such as aliases of one function, are likely to repeat its result.
  const seen = new Set<string>();
  const noveltyOf = ({ id, crashes, derived }: Scenario): number => {
    const key = JSON.stringify([crashes, derived, byKey.get(id)?.map((call) => call.statements.map((statement) => statement.id))]);
    return !seen.has(key) && seen.add(key) ? weights.isNovel : 0;
  };
  return scenarios
    .map((scenario) => ({ scenario, weight: weightOf(scenario) }))
    .sort((x, y) => y.weight - x.weight)
    .map(({ scenario, weight }) => ({ scenario, weight: weight + noveltyOf(scenario) }))
    .sort((x, y) => y.weight - x.weight)
    .map(({ scenario }) => scenario);
}

/** Returns each table's numeric columns, except `id` and `*_id`. */
export function numericColumnsByTable(
  columns: PriorityInputs['columns'],
): ReadonlyMap<string, readonly { readonly name: string; readonly type: string }[]> {
  return new Map(
    Object.values(columns)
      .flatMap((tables) => Object.entries(tables))
      .map(([table, all]) => [
        tableName(table),
        all
          .flatMap((column) => (column ? { name: column.name.replaceAll('"', '').toLowerCase(), type: column.type } : []))
          .filter(({ name, type }) => (fractionalTypePattern.test(type) || integerTypePattern.test(type)) && !/(?:^|_)id$/.test(name)),
      ]),
  );
}

/** The columns that an `UPDATE` or an upsert sets. */
function assignedIn(sql: string): readonly string[] {
  const [, assignments = ''] = /\bSET\b(.*?)(?:\bWHERE\b|$)/is.exec(sql) ?? [];
  return [...assignments.matchAll(/(?:^|,)\s*"?(\w+)"?\s*=/g)].map(([, name = '']) => name.toLowerCase());
}
