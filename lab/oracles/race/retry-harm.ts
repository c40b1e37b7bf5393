/** How much the damage of a crash matters. What a maintainer would shrug at, or what something else may yet finish, is information. */
import { effectKindOf } from '../../history/effects';
import { isValueChange } from './changes';
import { isOrdering } from './harm';
import type { Damage, Damaged } from './retry';

export type Gravity = 'error' | 'warning' | 'info';

export interface Harm {
  readonly damage: Damage;
  readonly severity: Gravity;
  /** Of two crashes, the higher is reported, or else the earlier. */
  readonly weight: number;
  /** The column of a lease, or the table of pending work, through which the work may still be finished. */
  readonly resumedBy?: string;
}

const ranks: Readonly<Record<Gravity, number>> = { info: 1, warning: 2, error: 3 };

/** A row too many or too few in these misleads nobody for long. */
const diary =
  /(?:^|[._:])(?:(?:logs?|audits?)(?:_|$)|(?:versions|activities|attempts|history|histories|metrics|snapshots|(?:job|sync|task)_runs)$)/;
/** A token that was never stored was never handed out, and whoever signs in again gets another. */
const signIns = /^(?:\w+\.)?(?:(?:user|account)s?_)?(?:tokens|sessions)$/;
const exists = /^\{:error, (?:%Ecto\.Changeset\{|%Ash\.Error\.Invalid\{errors: \["\w+: has already been taken)/;
const lease = /^(?:locked_at|leased_at|(?:lock|locked|lease|leased|claim|claimed)_(?:until|expires_at))$/;

/** The worst of a run. */
export function harmOfRetry(damaged: Damaged): Harm {
  const resumedBy = resumer(damaged);
  const harms = damaged.damages.map((damage): Harm => {
    const isResumed = resumedBy !== undefined && damage.fault === 'half-done';
    const severity = isResumed ? 'info' : severityOf(damage, damaged);
    // A lost refund says more than the mail about it, also in another scenario.
    const weight = ranks[severity] - (effectKindOf(damage.table ?? '') === 'mail' ? 0.5 : 0);
    return { damage, severity, weight, ...(isResumed && { resumedBy }) };
  });
  // An order that stays pending says more than its missing notification, and a row too many more than a wrong value.
  const isTelling = ({ fault, changes }: Damage) => changes.some((change) => isValueChange(change) === (fault === 'half-done'));
  const scoreOf = ({ weight, damage }: Harm) => 4 * weight + Number(isTelling(damage));
  return harms.reduce((worst, harm) => (scoreOf(harm) > scoreOf(worst) ? harm : worst));
}

function severityOf({ fault, table, changes }: Damage, { run, actual }: Damaged): Gravity {
  if (table === undefined) return 'warning';
  const kind = effectKindOf(table);
  const isSignInLost = signIns.test(table) && changes.every((change) => !isValueChange(change) && change.got < change.wanted);
  const isOnlyOrder = changes.every((change) => isValueChange(change) && isOrdering(table, change.column));
  if (kind === undefined) return diary.test(table) || isOnlyOrder || (fault === 'half-done' && isSignInLost) ? 'info' : 'error';
  if (kind !== 'mail') return 'warning';
  if (fault === 'done-twice') return run.jobs?.a ? 'info' : 'warning';
  // Whoever submits a form again is told that the row exists, and can ask for the mail.
  return !run.jobs?.a && exists.test(actual.answers.b) ? 'info' : 'warning';
}

/** The dead call has left a lease, which expires, or a job or a row of an outbox, which a whole run takes back. */
function resumer({ actual, expected }: Damaged): string | undefined {
  for (const [table, rows] of Object.entries(actual.tables)) {
    const [before = [], whole = []] = [expected.before[table], expected.tables[table]];
    const isQueue = effectKindOf(table) === 'job' || table.includes('outbox');
    if (isQueue && rows.length > Math.max(before.length, whole.length) && whole.length <= before.length) return table;
    const held = (list: typeof rows, column: string) => list.filter((row) => row[column] !== 'NULL').length;
    const column = Object.keys(rows[0] ?? {}).find(
      (name) => lease.test(name) && held(rows, name) > Math.max(held(before, name), held(whole, name)),
    );
    if (column) return `${table}.${column}`;
  }
  return undefined;
}
