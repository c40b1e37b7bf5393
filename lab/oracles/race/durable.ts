/** Finds the steps of a call whose effects survive a crash, and chooses the points at which to kill the call. */
import { effectKindOf } from '../../history/effects';
import type { Step } from '../../history/race';

/** A step whose effect survives a crash: a commit, a write outside a transaction, a sent mail, or a writing call to an external service. */
export interface DurableStep {
  readonly step: Step;
  /** The writes that the step makes permanent: a transaction's row-changing statements, or the step itself. */
  readonly writes: readonly Step[];
  /** Whether this step sends a mail or calls an external service while a transaction has uncommitted writes. */
  readonly isBeforeCommit: boolean;
}

export function durableSteps(steps: readonly Step[]): readonly DurableStep[] {
  const open = new Map<string, readonly Step[]>();
  return steps.flatMap((step): DurableStep[] => {
    if (step.store === 'mail' || step.store === 'provider')
      return step.effect === 'write' ? [{ step, writes: [step], isBeforeCommit: open.size > 0 }] : [];
    if (step.transaction === undefined) return step.changed ? [{ step, writes: [step], isBeforeCommit: false }] : [];
    const key = `${step.actor} ${step.transaction}`;
    const writes = open.get(key) ?? [];
    if (step.changed) open.set(key, [...writes, step]);
    if (step.label !== 'COMMIT' && step.label !== 'ROLLBACK') return [];
    open.delete(key);
    return step.label === 'COMMIT' && writes.length > 0 ? [{ step, writes, isBeforeCommit: false }] : [];
  });
}

/**
 * Whether the step accesses `table`. For SQL that changed rows, only the changed tables count. `table` is a key of `Run.rows`, so it may
 * have a database prefix.
 */
export function involvesTable({ store, target, changed = [], tables = [] }: Step, table: string): boolean {
  if (store !== 'sql') return target === table;
  const names = changed.length > 0 ? changed : tables;
  if (effectKindOf(table) === 'job') return names.some((name) => name.endsWith('oban_jobs'));
  return names.includes(table.slice(table.indexOf(':') + 1));
}

const maxCrashPoints = 20;

export interface CrashPoints {
  /** The numbers of steps after which to kill the call. */
  readonly points: readonly number[];
  /** The number of possible crash points that were left out. */
  readonly omitted: number;
}

/**
 * Picks up to `maxCrashPoints` points at which to kill the call: after each of its `durableSteps` except the last. In a loop, picks only
 * the first two iterations and the last. Skips points where a session-level advisory lock may be held, since the pooled connection would
 * keep the lock after the kill.
 */
export function crashPoints(steps: readonly Step[]): CrashPoints {
  const all = durableSteps(steps)
    .slice(0, -1)
    .map(({ step }) => ({ after: steps.indexOf(step) + 1, site: JSON.stringify([step.label, step.stack[0]]) }));
  const locks = steps.flatMap(({ label, transaction }, index) =>
    label.endsWith('advisory lock') && transaction === undefined ? [index] : [],
  );
  const isLocked = (after: number) => locks.length > 1 && locks.some((index) => index < after) && locks.some((index) => index >= after);
  const chosen = all.filter((point) => {
    const rounds = all.filter(({ site }) => site === point.site);
    return !isLocked(point.after) && (rounds.indexOf(point) < 2 || rounds.at(-1) === point);
  });
  const points = chosen.slice(0, maxCrashPoints).map(({ after }) => after);
  return { points, omitted: all.length - points.length };
}
