/**
 * Rates the damage left by a crash and retry. Damage is rated `info` if it is trivial, or if another mechanism may still finish the work.
 */
import { effectKindOf } from '../../history/effects';
import { isValueChange } from './changes';
import { isOrderingColumn } from './harm';
import { isLogTable } from './log';
import { isCreatedOnFirstUse, isLostSignIn, isMinorLoss } from './minor-loss';
import type { Damage, RetryFailure } from './retry';

export type RetrySeverity = 'error' | 'warning' | 'info';

export interface RatedDamage {
  readonly damage: Damage;
  readonly severity: RetrySeverity;
  /** The severity as a number, slightly lower for mail and minor losses. Of all the crashes of one call, the first with the highest weight is reported. */
  readonly weight: number;
  /**
   * Set if half-done work may still be finished later: names the column of an expiring lock, or the table that still holds a job or outbox
   * row.
   */
  readonly resumedBy?: string;
}

const severityRanks: Readonly<Record<RetrySeverity, number>> = { info: 1, warning: 2, error: 3 };

const leaseColumnPattern = /^(?:locked_at|leased_at|(?:lock|locked|lease|leased|claim|claimed)_(?:until|expires_at))$/;

/** Rates each damage of a run, and returns the worst. */
export function harmOfRetry(damaged: RetryFailure): RatedDamage {
  const resumedBy = findResumeMechanism(damaged);
  const harms = damaged.damages.map((damage): RatedDamage => {
    const isResumed = resumedBy !== undefined && damage.fault === 'half-done';
    const severity = isResumed ? 'info' : severityOf(damage, damaged);
    const weight = severityRanks[severity] - discountOf(damage, damaged);
    return { damage, severity, weight, ...(isResumed && { resumedBy }) };
  });
  // Break ties: for half-done work prefer a wrong value (an order left pending) to a missing row; for repeated work prefer an extra row.
  const isTelling = ({ fault, changes }: Damage) => changes.some((change) => isValueChange(change) === (fault === 'half-done'));
  const scoreOf = ({ weight, damage }: RatedDamage) => 8 * weight + Number(isTelling(damage));
  return harms.reduce((worst, harm) => (scoreOf(harm) > scoreOf(worst) ? harm : worst));
}

/** Ranks damage of the same severity: a lost refund matters more than the mail about it, and that more than the token in the mail. */
function discountOf({ table = '', changes }: Damage, { whole, expected }: RetryFailure): number {
  if (effectKindOf(table)) return effectKindOf(table) === 'mail' ? 0.5 : 0;
  return changes.length > 0 && changes.every((change) => isMinorLoss(change, whole, expected)) ? 0.75 : 0;
}

function severityOf({ fault, table, changes }: Damage, { run, actual, whole, expected, keys }: RetryFailure): RetrySeverity {
  if (table === undefined) return 'warning';
  const kind = effectKindOf(table);
  const isRecreated = changes.every((change) => isLostSignIn(change) || isCreatedOnFirstUse(change, whole, expected));
  const isOnlyOrder = changes.every((change) => isValueChange(change) && isOrderingColumn(table, change.column));
  const isSurplus = changes.every((change) => !isValueChange(change) && change.got > change.wanted);
  const isLog = isLogTable(table) || (isSurplus && isLogTable(table, { actual, serial: [expected], serialRuns: [whole], keys }));
  if (kind === undefined) return isLog || isOnlyOrder || (fault === 'half-done' && isRecreated) ? 'info' : 'error';
  if (kind !== 'mail') return 'warning';
  if (fault === 'done-twice') return run.jobs?.a ? 'info' : 'warning';
  // A lost mail is only `info` if the call is not a job and its retry returns a validation error, presumably "already exists". The user
  // sees that error, and can request the mail again.
  return !run.jobs?.a && actual.classes.b?.cause === 'invalid' ? 'info' : 'warning';
}

/**
 * Looks for a sign that the killed call's work will resume later, and returns its column or table. The sign is a lock column such as
 * `locked_until` that is still set, or a leftover job or outbox row, where a complete run leaves neither.
 */
function findResumeMechanism({ actual, expected }: RetryFailure): string | undefined {
  for (const [table, rows] of Object.entries(actual.tables)) {
    const [before = [], whole = []] = [expected.before[table], expected.tables[table]];
    const isQueue = effectKindOf(table) === 'job' || table.includes('outbox');
    if (isQueue && rows.length > Math.max(before.length, whole.length) && whole.length <= before.length) return table;
    const held = (list: typeof rows, column: string) => list.filter((row) => row[column] !== 'NULL').length;
    const column = Object.keys(rows[0] ?? {}).find(
      (name) => leaseColumnPattern.test(name) && held(rows, name) > Math.max(held(before, name), held(whole, name)),
    );
    if (column) return `${table}.${column}`;
  }
  return undefined;
}
