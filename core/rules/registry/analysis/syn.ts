/** Analyses `:syn` conflict resolvers, which choose between two processes with the same name. */

import { bindingOf } from '../../../analysis/values/bindings';
import { conditionsAt } from '../../../analysis/values/control-dependence';
import {
  branchesAround,
  clausesCalledBy,
  exprsRunBy,
  inputsOf,
  reachedFrom,
  resultsOf,
  sameValue,
} from '../../../analysis/values/data-flow';
import { type FileFacts, type FunctionClause, type FunctionDef, findFunction, functionClauseOf } from '../../../elixir/facts';
import { type Call, callsBelow, conditionOf, type Expr } from '../../../elixir/ir';
import { genServerLikeModules } from '../../../libraries/functions';

export function conflictResolvers(file: FileFacts): readonly FunctionDef[] {
  return file.modules.flatMap((module) => findFunction(module, 'resolve_registry_conflict', 4) ?? []);
}

/** A call that stops a process. `contained` means that it is inside a `catch` or a closure, so its failure need not crash the resolver. */
export interface ProcessStop {
  readonly call: Call;
  readonly contained: boolean;
}

/** Matches functions that stop a process and raise if it is already gone. `exit/2` only sends a signal. */
const raisingStopPattern = new RegExp(
  String.raw`^(?:${genServerLikeModules.join('|')}|(?:Dynamic)?Supervisor|Agent|:gen_statem|:proc_lib)\.stop$|^:sys\.terminate$`,
);

export const raisesWhenGone = (call: Call): boolean => raisingStopPattern.test(`${call.module}.${call.name}`);

/** Returns the process-stopping calls, in the clause or its local callees, that are under no `node` condition and so run on both nodes. */
export function stopsOnEveryNode(file: FileFacts, { clause }: FunctionClause): readonly ProcessStop[] {
  const open = exprsRunBy(file, [clause], (e) => hasNodeCondition(e) || e.kind === 'fn' || (e.kind === 'try' && e.catch.length > 0));
  const calls = exprsRunBy(file, [clause], hasNodeCondition).filter((e) => e.kind === 'call');
  const isExit = ({ module = '', name, args }: Call) => name === 'exit' && args.length === 2 && /^(?:Process|:erlang)$/.test(module);
  return calls.filter((call) => isExit(call) || raisesWhenGone(call)).map((call) => ({ call, contained: !open.includes(call) }));
}

function hasNodeCondition(e: Expr): boolean {
  const asked = e.kind === 'clause' ? e.guard : conditionOf(e);
  return asked !== undefined && callsBelow(asked).some((part) => part.name === 'node');
}

/** Returns every expression that affects which pid the clause returns: its inputs and enclosing conditions, also in local callees. */
export function exprsDecidingResult(file: FileFacts, clause: FunctionClause): ReadonlySet<Expr> {
  return reachedFrom(resultsOf(clause.clause.body), (at) => {
    const clauses = at.kind === 'fn' ? at.clauses : clausesCalledBy(file, at);
    const answers = clauses.flatMap((each) => [...resultsOf(each.body), ...(each.guard ? [each.guard] : [])]);
    return [...inputsOf(file, at), ...conditionsOf(file, at), ...answers];
  });
}

/** Returns the clause's possible results, resolving variables and branches within the clause. */
export function possibleResultsOf(file: FileFacts, clause: FunctionClause): ReadonlySet<Expr> {
  return reachedFrom(resultsOf(clause.clause.body), (at) => {
    const source = bindingOf(file, at)?.source;
    return source?.from === 'value' && functionClauseOf(file, source.expr) === clause ? resultsOf(source.expr) : [];
  });
}

/** Returns the conditions of the enclosing `if`, `case`, `cond` and `with` that decide whether `e` becomes the result. */
function conditionsOf(file: FileFacts, e: Expr): readonly Expr[] {
  return [...branchesAround(file, e)].flatMap(({ branch, within }): readonly Expr[] => {
    const [first, ...others] = resultsOf(branch);
    // If all branches have the same result, the condition does not affect it.
    if (first && others.length > 0 && others.every((other) => sameValue(file, first, other))) return [];
    if (branch.kind === 'if') return [branch.condition];
    if (branch.kind === 'case') return [branch.subject, ...(within.kind === 'clause' && within.guard ? [within.guard] : [])];
    // In a `cond`, the other conditions matter too: the earlier ones must be false.
    if (branch.kind === 'cond') return branch.clauses.flatMap((c) => c.patterns);
    return branch.kind === 'with' ? conditionsAt(branch, within) : [];
  });
}
