/** Which steps of a call outlive its process, and after which of them it is killed. */
import { effectKindOf } from '../../history/effects';
import type { Step } from '../../history/race';

/** A commit, a write outside a transaction, a mail or a call of a provider. */
export interface Durable {
  readonly step: Step;
  /** What it makes last: the statements of a transaction that changed rows, or the step itself. */
  readonly writes: readonly Step[];
  /** An effect while a transaction has written and not committed. */
  readonly isBeforeCommit: boolean;
}

export function durableSteps(steps: readonly Step[]): readonly Durable[] {
  const open = new Map<string, readonly Step[]>();
  return steps.flatMap((step): Durable[] => {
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

/** `table` is as in `Run.rows`, where it may start with its database. */
export function writesTo({ store, target, changed = [], tables = [] }: Step, table: string): boolean {
  if (store !== 'sql') return target === table;
  const names = changed.length > 0 ? changed : tables;
  if (effectKindOf(table) === 'job') return names.some((name) => name.endsWith('oban_jobs'));
  return names.includes(table.slice(table.indexOf(':') + 1));
}

const mostPoints = 20;

export interface CrashPoints {
  /** The numbers of steps after which to kill the call. */
  readonly points: readonly number[];
  /** How many more there are. */
  readonly omitted: number;
}

/**
 * After each durable step that another follows; in a loop, in its first two rounds and its last. The lock of a session would outlive the process
 * in its pool's connection, so there is no point while one may be held.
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
  const points = chosen.slice(0, mostPoints).map(({ after }) => after);
  return { points, omitted: all.length - points.length };
}
