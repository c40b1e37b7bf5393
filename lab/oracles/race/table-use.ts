/** How the calls of a scenario use a table: which rows they add, and whether anything checks or refers to those. */

import { multisetDifference } from '../../../core/text/collections';
import type { History, Run, Side, Step } from '../../history/race';
import { isNumber, referencedTable } from './changes';
import { involvesTable } from './durable';
import { type Outcome, type Row, rowText } from './outcome';

/** The outcome of a run, with the undisturbed runs to compare it to. */
export interface TableUse {
  readonly actual: Outcome;
  readonly serial: readonly Outcome[];
  readonly serialRuns: readonly Run[];
  readonly keys: History['keys'];
}

export const rowsAddedTo = (table: string, { tables, before }: Outcome): readonly Row[] =>
  multisetDifference(tables[table] ?? [], before[table] ?? [], rowText);

export const stepsOf = ({ steps }: Run, side: Side): readonly Step[] => steps.filter((step) => step.side === side);
const secondCallSteps = (run: Run): readonly Step[] => stepsOf(run, run.order === 'ab' ? 'b' : 'a');
const isWrite = (table: string) => (step: Step) => step.effect === 'write' && involvesTable(step, table);
export const isRead = (table: string) => (step: Step) => (step.effect === 'read' || step.effect === 'lock') && involvesTable(step, table);

/** Whether the second call of a serial order reads the table but does not write it, which suggests a limit or uniqueness check. */
export const hasLimitCheck = (table: string, { serialRuns }: TableUse): boolean =>
  serialRuns.map(secondCallSteps).some((steps) => steps.some(isRead(table)) && !steps.some(isWrite(table)));

/** Whether the row has a number that looks like an amount. Single digits are excluded, being just as often levels or enums. */
export const holdsAmount = (row: Row): boolean => Object.values(row).some((value) => isNumber(value) && value.length > 1);

export function isReferredTo(table: string, row: Row, { actual, keys }: TableUse): boolean {
  const name = row[keys[table] ?? ''] ?? '';
  const refers = (other: Row, key: string | undefined) => Object.entries(other).some(([column, value]) => column !== key && value === name);
  return (
    referencedTable(name) !== undefined && Object.entries(actual.tables).some(([of, list]) => list.some((other) => refers(other, keys[of])))
  );
}
