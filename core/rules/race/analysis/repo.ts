/** Ecto: what keeps two writers of one row apart. */

import { type CallSite, callSitesIn, findIn, searchFor } from '../../../analysis/calls/call-graph';
import { someWayTo } from '../../../analysis/solver/ways';
import { lastPart } from '../../../analysis/sources/project-sources';
import { type Code, codeAround, onceInCode } from '../../../analysis/summaries/project-code';
import type { Step } from '../../../analysis/summaries/summary';
import { namesLock } from '../../../analysis/values/name-words';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import { descendants, type Expr, isAtom, valueOfPair } from '../../../elixir/ir';
import { apart } from '../../../elixir/step-budget';
import type { ProjectFacts } from '../../../project/project';

/** Whether the code takes a lock: `lock: "FOR UPDATE"`, `lock(query, …)`, an advisory lock, a mutex. */
export function holdsRowLock(code: Expr): boolean {
  for (const e of descendants(code)) {
    if (valueOfPair(e, 'lock') || (e.kind === 'call' && isLock(e.name)) || isAtom(e, 'for_update')) return true;
  }
  return false;
}

const isLock = (name: string): boolean => name === 'trans' || name.includes('for_update') || namesLock(name);

/** Whether a lock is held where the expression runs: its function takes one, or what that calls, or who calls it. */
export function isLocked(file: FileFacts, e: Expr, project: ProjectFacts | undefined): boolean {
  const clause = functionClauseOf(file, e);
  const code = codeAround(file, project);
  return (
    clause !== undefined &&
    locked(code, `${file.path} ${clause.clause.range.start}`, () => apart(() => holdsLock(code, file, clause.clause.body)))
  );
}

const locked = onceInCode<string, boolean>();

function holdsLock(code: Code, file: FileFacts, body: Expr): boolean {
  const isHeld = ({ function: fn }: CallSite) => (fn !== site?.function && fn.steps.some(takesLock)) || undefined;
  const [site] = callSitesIn(file, body);
  return (
    holdsRowLock(body) ||
    findIn(locking, code, file, body, 1) !== undefined ||
    (site !== undefined && someWayTo(code, site, isHeld, 2) !== undefined)
  );
}

const takesLock = ({ calls, args }: Step): boolean =>
  isLock(lastPart(calls)) || args.some(({ options }) => options !== undefined && 'lock' in options);

const locking = searchFor(/lock|mutex|for_update/i, (_, step) => takesLock(step));

/** Whether the second of two writers may fail: the file, or a module that it names, locks rows optimistically. */
export function usesOptimisticLock(file: FileFacts, project: ProjectFacts | undefined): boolean {
  const locking = codeAround(file, project).gather(['optimistic_lock'], lockingOptimistically);
  return locking.some((name) => file.text.includes(lastPart(name)));
}

const lockingOptimistically = ({ calls, modules }: FileFacts): readonly string[] =>
  [...calls.keys()].some((name) => name.endsWith('.optimistic_lock')) ? modules.map(({ name }) => name) : [];
