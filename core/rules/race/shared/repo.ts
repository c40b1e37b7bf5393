/** Ecto: what keeps two writers of one row apart. */

import { type Code, codeAround, onceInCode } from '../../../analysis/code';
import { callersOfFunction, findIn, searchFor, spotsIn } from '../../../analysis/linking';
import type { Step, Summary } from '../../../analysis/summary';
import { namesLock } from '../../../analysis/words';
import { type FileFacts, type FunctionClause, functionClauseOf } from '../../../elixir/facts';
import { descendants, type Expr } from '../../../elixir/ir';
import { apart } from '../../../elixir/step-budget';
import type { ProjectFacts } from '../../../project/project';

/** Whether the code takes a lock: `lock: "FOR UPDATE"`, `lock(query, …)`, an advisory lock, a mutex. */
export function holdsRowLock(code: Expr): boolean {
  for (const e of descendants(code)) {
    if (e.kind === 'pair' && e.key.kind === 'atom' && e.key.value === 'lock') return true;
    if (e.kind === 'call' && isLock(e.name)) return true;
    if (e.kind === 'atom' && e.value === 'for_update') return true;
  }
  return false;
}

const isLock = (name: string): boolean => name === 'trans' || name.includes('for_update') || namesLock(name);

/** Whether a lock is held where the expression runs: its function takes one, or what that calls, or who calls it. */
export function isLocked(file: FileFacts, e: Expr, project: ProjectFacts | undefined): boolean {
  const clause = functionClauseOf(file, e);
  const code = codeAround(file, project);
  return clause !== undefined && locked(code, clause, () => apart(() => holdsLock(code, file, clause.clause.body)));
}

const locked = onceInCode<FunctionClause, boolean>();

function holdsLock(code: Code, file: FileFacts, body: Expr): boolean {
  const isHeldBy = (by: Summary, hops: number): boolean =>
    callersOfFunction(code, by).some((caller) => caller.by.steps.some(takesLock) || (hops > 1 && isHeldBy(caller.by, hops - 1)));
  const [spot] = spotsIn(file, body);
  return holdsRowLock(body) || findIn(locking, code, file, body, 1) !== undefined || (spot !== undefined && isHeldBy(spot.by, 2));
}

const takesLock = ({ calls, args }: Step): boolean =>
  isLock(calls.slice(calls.lastIndexOf('.') + 1)) || args.some(({ options }) => options !== undefined && 'lock' in options);

const locking = searchFor(/lock|mutex|for_update/i, (_, step) => takesLock(step));

/** Whether anything in the project lets the second of two writers fail. */
export const usesOptimisticLock = (file: FileFacts, project: ProjectFacts | undefined): boolean =>
  ['Ecto.Changeset.optimistic_lock', '?.optimistic_lock'].some((name) => project?.code.mayCall(name)) ||
  [...file.calls.keys()].some((name) => name.endsWith('.optimistic_lock'));
