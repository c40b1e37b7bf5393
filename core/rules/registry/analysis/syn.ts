/** How `:syn` resolves the conflict of two processes with one name. */

import { bindingOf } from '../../../analysis/values/bindings';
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
import { servers } from '../../../libraries/functions';

/** The functions of the file that resolve conflicts. */
export function conflictResolvers(file: FileFacts): readonly FunctionDef[] {
  return file.modules.flatMap((module) => findFunction(module, 'resolve_registry_conflict', 4) ?? []);
}

/** A call that ends a process, and whether what it raises is caught or ends another process. */
export interface Ending {
  readonly call: Call;
  readonly contained: boolean;
}

/** Functions that end a process and raise where there is none any more; `exit/2` only sends a signal. */
const stops = new RegExp(String.raw`^(?:${servers.join('|')}|(?:Dynamic)?Supervisor|Agent|:gen_statem|:proc_lib)\.stop$|^:sys\.terminate$`);

export const raisesWhenGone = (call: Call): boolean => stops.test(`${call.module}.${call.name}`);

/** Calls that end a process on every node that runs the clause: no condition around them asks for a node, here or in functions of the module. */
export function endingsOnEveryNode(file: FileFacts, { clause }: FunctionClause): readonly Ending[] {
  const open = exprsRunBy(file, [clause], (e) => asksForNode(e) || e.kind === 'fn' || (e.kind === 'try' && e.catch.length > 0));
  const calls = exprsRunBy(file, [clause], asksForNode).filter((e) => e.kind === 'call');
  const isExit = ({ module = '', name, args }: Call) => name === 'exit' && args.length === 2 && /^(?:Process|:erlang)$/.test(module);
  return calls.filter((call) => isExit(call) || raisesWhenGone(call)).map((call) => ({ call, contained: !open.includes(call) }));
}

function asksForNode(e: Expr): boolean {
  const asked = e.kind === 'clause' ? e.guard : conditionOf(e);
  return asked !== undefined && callsBelow(asked).some((part) => part.name === 'node');
}

/** All that decides which process the clause answers: what the answer is made of and the conditions around it, also in functions of the module. */
export function decidingOf(file: FileFacts, clause: FunctionClause): ReadonlySet<Expr> {
  return reachedFrom(resultsOf(clause.clause.body), (at) => {
    const clauses = at.kind === 'fn' ? at.clauses : clausesCalledBy(file, at);
    const answers = clauses.flatMap((each) => [...resultsOf(each.body), ...(each.guard ? [each.guard] : [])]);
    return [...inputsOf(file, at), ...conditionsOf(file, at), ...answers];
  });
}

/** What the clause can answer, followed through variables and their branches to expressions of the function itself. */
export function answersOf(file: FileFacts, clause: FunctionClause): ReadonlySet<Expr> {
  return reachedFrom(resultsOf(clause.clause.body), (at) => {
    const source = bindingOf(file, at)?.source;
    return source?.from === 'value' && functionClauseOf(file, source.expr) === clause ? resultsOf(source.expr) : [];
  });
}

/** The conditions that decide whether this expression is the answer. */
function conditionsOf(file: FileFacts, e: Expr): readonly Expr[] {
  return [...branchesAround(file, e)].flatMap(({ branch, within }): readonly Expr[] => {
    const [first, ...others] = resultsOf(branch);
    // Where every branch ends alike, the condition decides something else.
    if (first && others.length > 0 && others.every((other) => sameValue(file, first, other))) return [];
    if (branch.kind === 'if') return [branch.condition];
    if (branch.kind === 'case') return [branch.subject, ...(within.kind === 'clause' && within.guard ? [within.guard] : [])];
    // Of a `cond`, that the conditions before it were false decides as well.
    if (branch.kind === 'cond') return branch.clauses.flatMap((c) => c.patterns);
    return [];
  });
}
