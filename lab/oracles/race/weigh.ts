/** Assigns a harm weight to each difference from a serial order, based on the rows and SQL statements. */

import { multisetDifference } from '../../../core/text/collections';
import { effectKindOf } from '../../history/effects';
import type { History, Run, Step } from '../../history/race';
import { type Change, isNumber, isValueChange, referencedTable, type ValueChange } from './changes';
import { involvesTable } from './durable';
import { harmWeights, isOrderingColumn } from './harm';
import { isLogTable } from './log';
import { isMinorLoss } from './minor-loss';
import { haveSameResultTags, type Outcome, outcomeNormalizerOf, rowText, sides, type Tables } from './outcome';
import { hasLimitCheck, holdsAmount, isRead, isReferredTo, rowsAddedTo, stepsOf, type TableUse } from './table-use';

/**
 * Why a difference is harmless.
 * - `toggle`: the calls undo each other in any serial order, but here acted as a single call.
 * - `record`: an extra row is in a log table.
 * - `merge`: each row is as one of the two calls wrote it.
 * - `unlinked`: a new row lacks an optional reference.
 * - `order`: the column only sorts the rows.
 */
export type HarmlessReason = 'toggle' | 'record' | 'merge' | 'unlinked' | 'order';

export interface WeightedChange {
  readonly change: Change;
  readonly weight: number;
  readonly excuse?: HarmlessReason;
  /** Set for surplus or differing rows that log a step. Unlike an excuse, this lowers only a failure's rank, not its severity. */
  readonly isLog?: true;
}

/** The outcome of an interleaving, with the serial runs to compare it to. */
interface WeighingContext extends TableUse {
  /** The outcome of each call alone, if those have run. */
  readonly alone: readonly Outcome[];
}

/** Returns a function that weighs the differences of `run` from one serial order, the worst first. */
export function createChangeWeigher(history: History, run: Run): (changes: readonly Change[]) => readonly WeightedChange[] {
  const { of } = outcomeNormalizerOf(history);
  const ofLength = (calls: number) => history.runs.filter(({ nodes, order }) => nodes === run.nodes && order?.length === calls);
  const serialRuns = ofLength(2);
  const scene: WeighingContext = {
    actual: of(run),
    serial: serialRuns.map(of),
    serialRuns,
    alone: ofLength(1).map(of),
    keys: history.keys,
  };
  // If updates to several amounts were lost, rank first the table that is read earliest. The other amounts are probably computed from that
  // one.
  const readAt = ({ change, weight }: WeightedChange) => {
    const index = weight === harmWeights.lostAmount ? run.steps.findIndex(isRead(change.table)) : -1;
    return index < 0 ? run.steps.length : index;
  };
  return (changes) =>
    changes
      .map((change): WeightedChange => {
        const excuse = harmlessReasonFor(change, scene);
        if (isLogEntry(change, scene)) return { change, weight: harmWeights.cosmetic, isLog: true, ...(excuse && { excuse }) };
        return excuse ? { change, weight: harmWeights.cosmetic, excuse } : { change, weight: weightOf(change, scene) };
      })
      .sort((x, y) => y.weight - x.weight || readAt(x) - readAt(y) || tieBreakScore(y.change, scene) - tieBreakScore(x.change, scene));
}

function weightOf(change: Change, scene: WeighingContext): number {
  const effect = effectKindOf(change.table);
  if (effect === 'mail') return harmWeights.mail;
  if (!effect && scene.serialRuns.some((run, at) => isMinorLoss(change, run, scene.serial[at] as Outcome))) return harmWeights.minorLoss;
  if (!isValueChange(change))
    return effect === 'provider' ? harmWeights.provider : hasLimitCheck(change.table, scene) ? harmWeights.limit : harmWeights.rows;
  if (!isNumber(change.got) || !isNumber(change.wanted)) return harmWeights.value;
  const earlier = valueIn(scene.actual.before, change, scene);
  if (earlier === undefined) return harmWeights.newNumber;
  const distance = (value: string) => Math.abs(Number(value) - (Number(earlier) || 0));
  return distance(change.got) < distance(change.wanted) ? harmWeights.lostAmount : harmWeights.amount;
}

/** Breaks ties between equal weights: prefers the larger numeric error, and a parent table to its children. */
function tieBreakScore(change: Change, scene: WeighingContext): number {
  // Rank differing ids last. A new row's id is compared as a hash of the row's content, so it usually just repeats another difference.
  if (isValueChange(change) && referencedTable(change.got) && referencedTable(change.wanted)) return -1;
  if (isValueChange(change)) return Math.abs(Number(change.got) - Number(change.wanted)) + Math.abs(Number(change.wanted)) / 1e6 || 0;
  return Number(rowsAddedTo(change.table, scene.actual).some((row) => isReferredTo(change.table, row, scene)));
}

function harmlessReasonFor(change: Change, scene: WeighingContext): HarmlessReason | undefined {
  if (effectKindOf(change.table)) return undefined;
  if (!isValueChange(change)) return isLogEntry(change, scene) ? 'record' : isBlindMerge(change.table, scene) ? 'merge' : undefined;
  // A differing primary key is no harm in itself: a new row's id is compared as a hash of its other columns, which are weighed separately.
  if (change.column === scene.keys[change.table] && referencedTable(change.got) && referencedTable(change.wanted)) return 'merge';
  if (isOrderingColumn(change.table, change.column)) return 'order';
  if (isNumber(change.got) || isNumber(change.wanted)) return undefined;
  if (change.got === 'NULL' && referencedTable(change.wanted) && isInNewRow(change, scene)) return 'unlinked';
  return isToggle(change, scene) ? 'toggle' : isMergedValue(change, scene) ? 'merge' : undefined;
}

/** Returns the value of the change's row and column in `tables`, or undefined if the row is absent. */
function valueIn(tables: Tables, { table, column, row }: ValueChange, { keys }: WeighingContext): string | undefined {
  const [key = '', list = []] = [keys[table], tables[table]];
  return (row[key] === undefined ? (list.length === 1 ? list[0] : undefined) : list.find((other) => other[key] === row[key]))?.[column];
}

const isInNewRow = (change: ValueChange, scene: WeighingContext): boolean => valueIn(scene.actual.before, change, scene) === undefined;

/** Whether each call has the same kind of result and the same writes, whether it runs first or second. */
function isOrderIndependent({ serial, serialRuns }: WeighingContext): boolean {
  const writesOf = (run: Run) =>
    sides
      .map((side) => [...new Set(stepsOf(run, side).flatMap(({ effect, label }) => (effect === 'write' ? label : [])))].sort())
      .join(';');
  return serial.every((outcome) => haveSameResultTags(outcome, serial[0] ?? outcome)) && new Set(serialRuns.map(writesOf)).size === 1;
}

function isToggle(change: ValueChange, scene: WeighingContext): boolean {
  const earlier = valueIn(scene.actual.before, change, scene);
  const isAsBefore = ({ tables }: Outcome) => valueIn(tables, change, scene) === earlier;
  return earlier !== undefined && scene.serial.every(isAsBefore) && !scene.alone.some(isAsBefore);
}

function isLogEntry(change: Change, scene: WeighingContext): boolean {
  return (isValueChange(change) ? isInNewRow(change, scene) : change.got > change.wanted) && isLogTable(change.table, scene);
}

/** Whether each row occurs no more often than it does in some serial order. */
function isMixOfSerialRows(table: string, { actual, serial }: WeighingContext): boolean {
  const excess = serial.map(
    ({ tables }) => new Set(multisetDifference(actual.tables[table] ?? [], tables[table] ?? [], rowText).map(rowText)),
  );
  return (actual.tables[table] ?? []).every((row) => excess.some((texts) => !texts.has(rowText(row))));
}

/**
 * Whether both calls replace a set of rows without reading it first, and the result is a mix of both sets. False if the rows hold amounts
 * or the calls depend on their order.
 */
function isBlindMerge(table: string, scene: WeighingContext): boolean {
  const { actual, serial, serialRuns } = scene;
  const replaces = (steps: readonly Step[]) => steps.find((step) => involvesTable(step, table))?.label.startsWith('DELETE') === true;
  return (
    serialRuns.every((run) => sides.every((side) => replaces(stepsOf(run, side)))) &&
    isOrderIndependent(scene) &&
    isMixOfSerialRows(table, scene) &&
    ![actual, ...serial].some((outcome) => rowsAddedTo(table, outcome).some(holdsAmount))
  );
}

/**
 * Whether the unexpected value is harmless because another serial order gives this row the same value. False if more rows hold the value
 * than in any serial order. For an existing row, also false if the calls depend on their order, since they may have checked the value.
 */
function isMergedValue(change: ValueChange, scene: WeighingContext): boolean {
  const { table, column, got } = change;
  const { actual, serial } = scene;
  const holders = ({ tables }: Outcome) => (tables[table] ?? []).filter((row) => row[column] === got).length;
  if (serial.every((outcome) => holders(outcome) < holders(actual))) return false;
  if (isInNewRow(change, scene)) return isMixOfSerialRows(table, scene);
  return isOrderIndependent(scene) && serial.some(({ tables }) => valueIn(tables, change, scene) === got);
}
