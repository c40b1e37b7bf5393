/** Decides whether a new failure of a call is visible: returned, raised, or handled as a failure. Code that does not show this counts as no. */

import { maxCallDepth } from '../../../analysis/calls/call-graph';
import { referencesTo } from '../../../analysis/calls/references';
import type { Code } from '../../../analysis/summaries/project-code';
import { usesOfPattern } from '../../../analysis/values/bindings';
import { alwaysAborts } from '../../../analysis/values/control-dependence';
import { branchesOf, clausesCalledBy, resultsOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { isLogging } from '../../../analysis/values/logging';
import { clauseMatches, mayMatch, type Shape } from '../../../analysis/values/pattern-matching';
import { immediateUseOf, usesOfValue } from '../../../analysis/values/result-branches';
import { ancestorPairsOf, enclosing, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { atomOrTagOf, type Clause, calledName, type Expr, statementsOf, tagOf, tupleItems } from '../../../elixir/ir';
import { countSteps } from '../../../elixir/step-budget';
import type { Place } from '../../../text/positions';
import { contains } from '../../../text/positions';
import { continuesAfter } from './failure-flow';

/** The file that the failure has reached, `hops` callers away from the call. */
interface FailureScope {
  readonly code: Code;
  readonly file: FileFacts;
  readonly hops?: number;
  /** Called with each place that the failure reaches. If it is not visible, the last one is where it may be lost. */
  reach(place: Place): void;
}

/** A value that reports a failure: a tuple such as `{:badrpc, :timeout}`, `{replies, bad_nodes}`, or a collection that holds one. */
type FailureValue = readonly Shape[] | 'pair' | 'list';

/** Whether an error raised in `e` is either not caught, or handled as a failure. */
export function isRaiseVisible(scope: FailureScope, e: Expr, reason?: Shape): boolean {
  for (const [above, below] of ancestorPairsOf(scope.file, e)) {
    if (above.kind !== 'try' || above.body !== below) continue;
    const caught = above.catch.filter(({ patterns }) => patterns[1] && mayMatch(patterns[0], 'error') && mayMatch(patterns[1], reason));
    const handlers = [...above.rescue, ...caught];
    if (handlers.length > 0) return handlers.every((clause) => handlesAsFailure(scope, above, clause));
  }
  return holdsInCallers(scope, e, (caller, use) => isRaiseVisible(caller, use, reason));
}

/** Whether the failure is visible when it is the value of `e`. */
export function isResultVisible(scope: FailureScope, e: Expr, failure: FailureValue): boolean {
  countSteps();
  const { file } = scope;
  scope.reach({ path: file.path, range: e.range });
  const parent = parentOf(file, e);
  if (parent?.kind === 'try' && parent.body === e && parent.otherwise.length > 0)
    return isMatchVisible(scope, parent, parent.otherwise, failure);
  const use = immediateUseOf(file, e);
  if (Array.isArray(use)) return use.some((next) => isResultVisible(scope, next, failure));
  if (use.kind === 'operand') {
    const { by } = use;
    if (rejectsTuples(by)) return isRaiseVisible(scope, by);
    if (by.kind === 'for') return by.body === e && isResultVisible(scope, by, 'list');
    const clauses = by.kind === 'call' && by.args.length === 1 ? clausesCalledBy(file, by) : [];
    return clauses.length > 0 && isMatchVisible(scope, by, clauses, failure);
  }
  if (use.kind !== 'matched') return use.kind === 'returned' && isReturnVisible(scope, e, failure);
  const { at, clauses, patterns } = use;
  if (clauses) return isMatchVisible(scope, at, clauses, failure);
  if (mayAccept({ patterns, guard: at.kind === 'arrow' ? at.guard : undefined }, failure))
    return failure === 'pair' && areBadNodesVisible(scope, patterns[0]);
  if (at.kind === 'match') return isRaiseVisible(scope, at);
  const holder = parentOf(file, at);
  if (holder?.kind !== 'with') return false;
  return holder.otherwise.length > 0 ? isMatchVisible(scope, holder, holder.otherwise, failure) : isResultVisible(scope, holder, failure);
}

/** Whether the operation raises if an operand is a tuple or a list. */
function rejectsTuples(operation: Expr): boolean {
  return operation.kind === 'field' || (operation.kind === 'binary' && ['+', '-', '*', '/', '<>'].includes(operation.operator));
}

function isReturnVisible(scope: FailureScope, e: Expr, failure: FailureValue): boolean {
  const parent = parentOf(scope.file, e);
  if (!parent) return true;
  if (parent.kind !== 'clause') {
    const tag = tagOf(parent);
    if (tag === 'reply') return tupleItems(parent)[1] === e;
    return parent.kind === 'tuple' && (tag === undefined || tag === 'error') && isResultVisible(scope, parent, 'list');
  }
  const fn = parentOf(scope.file, parent);
  if (fn?.kind === 'fn') return isMappedVisibly(scope, fn);
  // The callers of a predicate would take the failure for `true`.
  if (functionClauseOf(scope.file, e)?.def.name.endsWith('?')) return false;
  return holdsInCallers(scope, e, (caller, use) =>
    use.kind === 'call' ? isResultVisible(caller, use, failure) : isMappedVisibly(caller, use),
  );
}

function isMappedVisibly(scope: FailureScope, fn: Expr): boolean {
  const loop = parentOf(scope.file, fn);
  return loop !== undefined && /^(?:Enum\.map|Map\.new)$/.test(calledName(loop)) && isResultVisible(scope, loop, 'list');
}

/** A failure that has passed through `maxCallDepth` callers counts as returned or raised. */
function holdsInCallers(scope: FailureScope, e: Expr, holds: (caller: FailureScope, use: Expr) => boolean): boolean {
  const { code, file, hops = 0 } = scope;
  countSteps();
  const def = functionClauseOf(file, e)?.def;
  if (!def || hops === maxCallDepth) return true;
  return referencesTo(code, file, def).every(([use, home]) => holds({ ...scope, file: home, hops: hops + 1 }, use));
}

function mayAccept(clause: Pick<Clause, 'patterns' | 'guard'>, failure: FailureValue): boolean {
  if (typeof failure !== 'string') return clauseMatches(clause, failure) !== false;
  const badNodes = failure === 'pair' ? tupleItems(clause.patterns[0], 2)[1] : undefined;
  return badNodes?.kind !== 'list' || badNodes.items.length > 0;
}

function isMatchVisible(scope: FailureScope, branching: Expr, clauses: readonly Clause[], failure: FailureValue): boolean {
  for (const clause of clauses.filter((each) => mayAccept(each, failure))) {
    const [pattern] = clause.patterns;
    const isPassedOn = pattern?.kind === 'variable' && usesOfPattern(scope.file, pattern).some((use) => use === clause.body);
    if (!(isPassedOn ? isResultVisible(scope, branching, failure) : handlesAsFailure(scope, branching, clause))) return false;
    if (typeof failure !== 'string' && !clause.guard) return true;
  }
  return isRaiseVisible(scope, branching);
}

/** Whether the `bad_nodes` of the pattern `{replies, bad_nodes}` are returned, or tested by an `if` that can fail. */
function areBadNodesVisible(scope: FailureScope, pattern: Expr | undefined): boolean {
  const badNodes = tupleItems(pattern, 2)[1];
  return (badNodes ? usesOfPattern(scope.file, badNodes) : []).some((use) => {
    const test = enclosing(scope.file, use, 'if');
    if (!test || !contains(test.condition.range, use.range)) return isResultVisible(scope, use, 'list');
    return branchesOf(test).some((body) => handlesAsFailure(scope, test, { patterns: [], body }));
  });
}

/**
 * Whether a branch raises, or ends the work with an error or the reason. Logging is enough only in a callback that replies to nobody:
 * elsewhere the caller would still see a success.
 */
function handlesAsFailure(scope: FailureScope, branching: Expr, { patterns, body }: Pick<Clause, 'patterns' | 'body'>): boolean {
  const { file } = scope;
  scope.reach({ path: file.path, range: (patterns[0] ?? body).range });
  const results = resultsOf(body).filter((e) => !alwaysAborts(e) && calledName(e) !== 'Kernel.reraise');
  if (results.length === 0) return true;
  if (continuesAfter(file, branching)) return false;
  const reasons: readonly Expr[] = patterns.flatMap((pattern) =>
    tagOf(pattern) === 'badrpc' ? tupleItems(pattern).flatMap((item) => usesOfPattern(file, item)) : [],
  );
  if (results.every((e) => isFailure(e) || reasons.includes(e))) return isKept(scope, branching);
  const def = functionClauseOf(file, branching)?.def;
  const repliesToNobody = def?.callback !== undefined && resultsOfFunction(def).every((e) => tagOf(e) === 'noreply');
  return repliesToNobody && statementsOf(body).some(isLogging) && results.every((e) => isLogging(e) || tagOf(e) === 'noreply');
}

/** Whether neither the function nor its callers discard the value. */
function isKept(scope: FailureScope, e: Expr): boolean {
  scope.reach({ path: scope.file.path, range: e.range });
  const fn = e.kind === 'capture' ? e : enclosing(scope.file, e, 'fn');
  if (fn) return isMappedVisibly(scope, fn);
  return usesOfValue(scope.file, e).some(({ kind }) => (kind === 'returned' ? holdsInCallers(scope, e, isKept) : kind !== 'unused'));
}

function isFailure(e: Expr | undefined): boolean {
  const tag = atomOrTagOf(e) ?? '';
  return tag === 'reply' || tag === 'halt' ? isFailure(tupleItems(e)[1]) : /^(?:error|badrpc|stop|timeout)$/.test(tag);
}
