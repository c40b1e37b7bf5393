/** Assigns a harm weight to each difference from a serial order, based on the rows and SQL statements. */
import { effectKindOf } from '../../history/effects';
import type { History, Run, Side, Step } from '../../history/race';
import {
  type Change,
  type CountChange,
  changesOf,
  isNumber,
  isValueChange,
  multisetDifference,
  referencedTable,
  type ValueChange,
} from './changes';
import { involvesTable } from './durable';
import { harmWeights, isOrderingColumn } from './harm';
import { holdsValue, labelsAnotherWrite } from './log';
import { haveSameResultTags, type Outcome, outcomeNormalizerOf, type Row, rowText, sides, type Tables } from './outcome';

/**
 * Why a difference is harmless.
 * - `toggle`: the calls undo each other in any serial order, but here acted as a single call.
 * - `record`: an extra row merely logs a change to another row.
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
interface WeighingContext {
  readonly actual: Outcome;
  readonly serial: readonly Outcome[];
  readonly serialRuns: readonly Run[];
  /** The outcome of each call alone, if those have run. */
  readonly alone: readonly Outcome[];
  readonly keys: History['keys'];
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
        if (isLogEntry(change, excuse, scene)) return { change, weight: harmWeights.cosmetic, isLog: true, ...(excuse && { excuse }) };
        return excuse ? { change, weight: harmWeights.cosmetic, excuse } : { change, weight: weightOf(change, scene) };
      })
      .sort((x, y) => y.weight - x.weight || readAt(x) - readAt(y) || tieBreakScore(y.change, scene) - tieBreakScore(x.change, scene));
}

function weightOf(change: Change, scene: WeighingContext): number {
  const effect = effectKindOf(change.table);
  if (effect === 'mail') return harmWeights.mail;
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
  if (!isValueChange(change)) return isAuditEntry(change, scene) ? 'record' : isBlindMerge(change.table, scene) ? 'merge' : undefined;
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

const rowsAddedTo = (table: string, { tables, before }: Outcome): readonly Row[] =>
  multisetDifference(tables[table] ?? [], before[table] ?? [], rowText);

const stepsOf = ({ steps }: Run, side: Side): readonly Step[] => steps.filter((step) => step.side === side);
const secondCallSteps = (run: Run): readonly Step[] => stepsOf(run, run.order === 'ab' ? 'b' : 'a');
const isWrite = (table: string) => (step: Step) => step.effect === 'write' && involvesTable(step, table);
export const isRead = (table: string) => (step: Step) => (step.effect === 'read' || step.effect === 'lock') && involvesTable(step, table);

/** Whether the second call of a serial order reads the table but does not write it, which suggests a limit or uniqueness check. */
const hasLimitCheck = (table: string, { serialRuns }: WeighingContext): boolean =>
  serialRuns.map(secondCallSteps).some((steps) => steps.some(isRead(table)) && !steps.some(isWrite(table)));

/** Whether each call has the same kind of result and the same writes, whether it runs first or second. */
function isOrderIndependent({ serial, serialRuns }: WeighingContext): boolean {
  const writesOf = (run: Run) =>
    sides
      .map((side) => [...new Set(stepsOf(run, side).flatMap(({ effect, label }) => (effect === 'write' ? label : [])))].sort())
      .join(';');
  return serial.every((outcome) => haveSameResultTags(outcome, serial[0] ?? outcome)) && new Set(serialRuns.map(writesOf)).size === 1;
}

/** Whether the row has a number that looks like an amount. Single digits are excluded, being just as often levels or enums. */
export const holdsAmount = (row: Row): boolean => Object.values(row).some((value) => isNumber(value) && value.length > 1);

function isReferredTo(table: string, row: Row, { actual, keys }: WeighingContext): boolean {
  const name = row[keys[table] ?? ''] ?? '';
  const refers = (other: Row, key: string | undefined) => Object.entries(other).some(([column, value]) => column !== key && value === name);
  return (
    referencedTable(name) !== undefined && Object.entries(actual.tables).some(([of, list]) => list.some((other) => refers(other, keys[of])))
  );
}

function isToggle(change: ValueChange, scene: WeighingContext): boolean {
  const earlier = valueIn(scene.actual.before, change, scene);
  const isAsBefore = ({ tables }: Outcome) => valueIn(tables, change, scene) === earlier;
  return earlier !== undefined && scene.serial.every(isAsBefore) && !scene.alone.some(isAsBefore);
}

/**
 * Whether the surplus rows look like audit log entries. This requires that:
 * - `hasLimitCheck` is false for the table, and no added row holds an amount or is referenced.
 * - Some added row references a changed row, and contains that row's table name or new value.
 * One equal value in a column of the same name is not enough: a shipment's own `status` may equal its order's.
 */
function isAuditEntry({ table, got, wanted }: CountChange, scene: WeighingContext): boolean {
  const { actual, keys } = scene;
  if (got < wanted || hasLimitCheck(table, scene)) return false;
  const set = changesOf(actual.tables, actual.before, keys).filter(isValueChange);
  const describes = (row: Row) => {
    const texts = Object.values(row).filter((value) => !referencedTable(value));
    const subjects = set.filter((change) =>
      Object.values(row).some((value) => value.includes(change.row[keys[change.table] ?? ''] ?? '\0')),
    );
    const repeated = subjects.filter(({ got: value }) => !/^(?:NULL|<time>|true|false)$/.test(value) && Object.values(row).includes(value));
    const isNamed = ({ table: name }: ValueChange) =>
      texts.some((text) => lettersOf(text).includes(lettersOf(name).replace(/(?:ie|e)?s$/, '')));
    return (
      subjects.some(isNamed) ||
      repeated.length > 1 ||
      repeated.some(({ column, got: value }) => row[column] !== value && !referencedTable(value))
    );
  };
  const added = rowsAddedTo(table, actual);
  // Require only one entry to describe the change: the earlier call's entry may log a value that has since been overwritten.
  return added.some(describes) && added.every((row) => !holdsAmount(row) && !isReferredTo(table, row, scene));
}

function isLogEntry(change: Change, excuse: HarmlessReason | undefined, scene: WeighingContext): boolean {
  const { table } = change;
  if (effectKindOf(table) || (isValueChange(change) ? !isInNewRow(change, scene) : change.got < change.wanted)) return false;
  const added = rowsAddedTo(table, scene.actual);
  if (added.some((row) => holdsValue(row) || isReferredTo(table, row, scene))) return false;
  return excuse === 'record' || labelsAnotherWrite(table, added, scene.serialRuns);
}

const lettersOf = (text: string): string => text.replace(/<[^>]*>|[\W_]/g, '').toLowerCase();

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
