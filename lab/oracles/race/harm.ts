/** Scores how harmful a race failure is. */

import { countsOf } from '../../../core/text/collections';
import type { History, Run } from '../../history/race';

/** A failure's harm is the sum of the weights that apply. They are powers of two, so each outweighs all smaller ones combined. */
export const harmWeights = {
  answers: 1,
  raises: 2,
  cosmetic: 4,
  /** A missing token, log entry or row that is created on first use. */
  minorLoss: 8,
  hangs: 16,
  mail: 32,
  value: 64,
  bothSucceed: 128,
  /** A wrong number in a row that the calls create. */
  newNumber: 256,
  rows: 512,
  amount: 1024,
  /** A wrong row count that suggests a broken limit: in a serial order, the second call reads the table and does not write to it. */
  limit: 2048,
  lostAmount: 4096,
  provider: 8192,
} as const;

/** Whether a failure is so minor that the search should try more context switches, to look for a worse one. */
export const isHarmless = (harm: number): boolean => harm < harmWeights.hangs;

export const hasWrongAmount = (harm: number): boolean =>
  (harm & (harmWeights.newNumber | harmWeights.amount | harmWeights.lostAmount)) !== 0;

/**
 * Combines the weights of a failure. `ofRows` are the weights of the row differences and of an exception beside them; `observesOther` is whether the result of `observe`
 * differs.
 */
export function harmOf(
  kind: 'state' | keyof typeof harmWeights,
  ofRows: readonly number[],
  observesOther: boolean,
  bothSucceed: boolean,
): number {
  const shown = kind === 'state' ? [...ofRows, ...(observesOther ? [harmWeights.value] : [])] : [harmWeights[kind]];
  return shown.reduce((sum, weight) => sum | weight, bothSucceed ? harmWeights.bothSucceed : 0);
}

const orderingColumnPattern =
  /^(?:(?:\w+_)?(?:position|ordering|sort_order)|pos|order|rank|ordinal|index|sort(?:_(?:index|key|rank))?|order_index|(?:display|list|row|menu)_(?:order|index))$/;
/** Matches table and column names in which a shared position is a real conflict, as with seats, and not just an ambiguous display order. */
const uniquePositionPattern = /seat|slot|queue|wait|ledger|journal|stream|booking|reservation/;

/** Whether the table and column names suggest that the column is only a display order. */
export function isOrderingColumn(table: string, column: string): boolean {
  return (
    orderingColumnPattern.test(column) && !uniquePositionPattern.test(`${table} ${column}`) && !/(?:invoice|receipt|event)s?$/.test(table)
  );
}

export interface OrderingTie {
  readonly table: string;
  readonly column: string;
  readonly value: string;
}

/** The integer ordering columns in which more rows share a value than in any serial order. */
export function orderingTiesOf({ runs, ignore }: History, run: Run): readonly OrderingTie[] {
  const serial = runs.filter(({ nodes, order }) => nodes === run.nodes && order?.length === 2);
  return Object.entries(run.rows).flatMap(([table, list]) => {
    // Skip tables with a wrong row count: a duplicate row repeats its position along with everything else.
    if (ignore.includes(table) || !serial.some(({ rows }) => rows[table]?.length === list.length)) return [];
    return Object.keys(list[0] ?? {}).flatMap((column) => {
      if (!isOrderingColumn(table, column) || ignore.includes(`${table}.${column}`)) return [];
      if (!list.every((row) => /^-?\d*$/.test(row[column] ?? ''))) return [];
      const amountsIn = ({ rows }: Run) => countsOf((rows[table] ?? []).flatMap((row) => row[column] || []));
      const expected = serial.map(amountsIn);
      const tie = [...amountsIn(run)].find(([value, amount]) => amount > 1 && expected.every((other) => amount > (other.get(value) ?? 0)));
      return tie ? [{ table, column, value: tie[0] }] : [];
    });
  });
}
