/** Collects evidence about two calls that both succeed, although every serial order refuses one. */
import type { History, Run, Term } from '../../history/race';
import { type Change, changesOf, isNumber, isValueChange, type ModifiedRow, modifiedRowsIn, referencedTable } from './changes';
import { isOrderingColumn } from './harm';
import { outcomeNormalizerOf } from './outcome';
import { isSecretColumn } from './secrets';
import { isRead } from './table-use';

export interface DoubleSuccess {
  /** The results of the calls that were rejected in the serial runs. */
  readonly refusals: readonly string[];
  /** The rows that were there before, and that the calls changed or deleted. */
  readonly touched: readonly ModifiedRow[];
  /**
   * How the final states of the two serial orders differ, and so reveal which call won:
   * - `unseen`: not at all.
   * - `credit`: only in columns like `approved_by_id`.
   * - `remarks`: in non-numeric values, such as a note, that overwrite no earlier value.
   * - `stored`: in other data.
   */
  readonly winner: 'unseen' | 'credit' | 'remarks' | 'stored';
  /** Whether the two serial orders differ only in the secret of a new row that replaces a deleted one, as a session replaces a link. */
  readonly differsInNewToken: boolean;
  /**
   * Whether the calls changed an amount that may have been checked: one in a table that the second call of a serial order reads, or in any
   * table if that call reads none.
   */
  readonly takesAmount: boolean;
  /** The numbers and strings in the calls' results. `plain` excludes those inside structs. */
  readonly given: Readonly<Record<'plain' | 'all', readonly string[]>>;
}

/** Matches columns whose numbers are ids or categories, not amounts. The type cannot tell, since `Ecto.Enum` may be an integer. */
export const nonAmountColumnPattern = /(?:^|_)(?:id|at|status|state|stage|phase|role|kind|type|version|priority|visibility)$/;

export function doubleSuccessOf(history: History, run: Run, [ab, ba]: readonly [Run, Run], refusals: readonly string[]): DoubleSuccess {
  const touched = modifiedRowsIn(run, history);
  const refused = [ab, ba].flatMap(({ steps, order }) => steps.filter(({ side }) => side === order?.[1]));
  // If the rejected call reads nothing, it presumably checked a row that was passed as an argument, so any table may be the checked one.
  const isChecked = (table: string) => !refused.some(({ effect }) => effect === 'read') || refused.some(isRead(table));
  const isAmount = ({ table, before, after }: ModifiedRow, column: string) =>
    [before, after].every((row) => isNumber(row?.[column] ?? '')) &&
    !nonAmountColumnPattern.test(column) &&
    !isOrderingColumn(table, column);
  const answers = Object.values(run.answers).flatMap((answer) => ('value' in answer ? [answer.value] : []));
  return {
    refusals,
    touched,
    winner: winnerVisibilityOf(history, ab, ba, touched),
    differsInNewToken: differsInNewToken(history, ab, ba, touched),
    takesAmount: touched.some((row) => isChecked(row.table) && row.columns.some((column) => isAmount(row, column))),
    given: { plain: valuesIn(answers, false), all: valuesIn(answers, true) },
  };
}

function changesBetween(history: History, ab: Run, ba: Run): readonly Change[] {
  const { of } = outcomeNormalizerOf(history);
  const changes = changesOf(of(ab).tables, of(ba).tables, history.keys);
  // Ignore primary keys: a new row's id is compared as a hash of the row's content, so the id differs whenever another column does.
  return changes.filter(
    (change) => !(isValueChange(change) && change.column === history.keys[change.table] && referencedTable(change.got)),
  );
}

function differsInNewToken(history: History, ab: Run, ba: Run, touched: readonly ModifiedRow[]): boolean {
  const isReplaced = (table: string) => {
    const rows = touched.filter((row) => row.table === table);
    return rows.length > 0 && rows.every(({ after }) => !after);
  };
  const changes = changesBetween(history, ab, ba);
  return (
    changes.length > 0 && changes.every(({ table, column }) => column !== undefined && isSecretColumn(table, column) && isReplaced(table))
  );
}

function winnerVisibilityOf(history: History, ab: Run, ba: Run, touched: readonly ModifiedRow[]): DoubleSuccess['winner'] {
  const { of } = outcomeNormalizerOf(history);
  if (of(ab).state === of(ba).state) return 'unseen';
  const telling = changesBetween(history, ab, ba);
  const rest = telling.filter(({ column = '' }) => !/_by(?:_\w*id)?$/.test(column));
  if (rest.length === 0) return telling.length > 0 ? 'credit' : 'stored';
  const isRemark = (change: Change) =>
    isValueChange(change) &&
    !isNumber(change.got) &&
    !referencedTable(change.got) &&
    touched.every(({ table, before }) => table !== change.table || before[change.column] === 'NULL');
  return rest.every(isRemark) ? 'remarks' : 'stored';
}

function valuesIn(term: Term, inStructs: boolean): readonly string[] {
  const inside = (terms: readonly Term[]) => terms.flatMap((one) => valuesIn(one, inStructs));
  if (typeof term !== 'object') return [String(term)];
  if ('tuple' in term) return inside(term.tuple);
  if ('length' in term) return inside(term);
  if ('map' in term) return term.struct && !inStructs ? [] : inside(term.map.map(([, value]) => value));
  return 'text' in term ? (/-?\d+(?:\.\d+)?/.exec(term.text)?.slice(0, 1) ?? []) : [];
}
