/** How `:syn` resolves the conflict of two processes with one name. */

import { bindingOf } from '../../../analysis/bindings';
import { branchesAround, calledFunction, inputsOf, resultsOf, sameValue } from '../../../analysis/values';
import { type FileFacts, type FunctionClause, type FunctionDef, findFunction, functionClauseOf } from '../../../elixir/facts';
import { type Call, children, descendants, type Expr } from '../../../elixir/ir';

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
const stops =
  /^(?:GenServer|Supervisor|DynamicSupervisor|Agent|GenStateMachine|:gen_server|:gen_statem|:proc_lib)\.stop$|^:sys\.terminate$/;

export const raisesWhenGone = (call: Call): boolean => stops.test(`${call.module}.${call.name}`);

/** Calls that end a process on every node that runs the clause: no condition around them asks for a node, here or in functions of the module. */
export function endingsOnEveryNode(file: FileFacts, clause: FunctionClause): readonly Ending[] {
  const found: Ending[] = [];
  const seen = new Set<FunctionClause>();
  const work: { readonly e: Expr; readonly contained: boolean }[] = [{ e: clause.clause.body, contained: false }];
  for (let next = work.pop(); next; next = work.pop()) {
    const { e } = next;
    const contained = next.contained || e.kind === 'fn' || (e.kind === 'try' && e.catch.length > 0);
    if (e.kind === 'if' && asksForNode(e.condition)) continue;
    if (e.kind === 'case' && asksForNode(e.subject)) continue;
    if (e.kind === 'clause' && e.guard && asksForNode(e.guard)) continue;
    if (e.kind === 'call') {
      const isExit = e.name === 'exit' && e.args.length === 2 && /^(?:Process|:erlang)$/.test(e.module ?? '');
      if (isExit || raisesWhenGone(e)) found.push({ call: e, contained });
      for (const called of calledFunction(file, e)?.clauses ?? []) {
        if (!seen.has(called)) work.push({ e: called.clause, contained });
        seen.add(called);
      }
    }
    for (const child of children(e)) work.push({ e: child, contained });
  }
  return found.sort((a, b) => a.call.range.start - b.call.range.start);
}

const asksForNode = (condition: Expr): boolean => [...descendants(condition)].some((e) => e.kind === 'call' && e.name === 'node');

/** All that is reached from `start`, each once. */
function reachedFrom<Item>(start: readonly Item[], next: (item: Item) => readonly Item[]): readonly Item[] {
  const found = new Set<Item>();
  const work = [...start];
  for (let at = work.pop(); at !== undefined; at = work.pop()) {
    if (found.has(at)) continue;
    found.add(at);
    work.push(...next(at));
  }
  return [...found];
}

/** All that decides which process the clause answers: what the answer is made of and the conditions around it, also in functions of the module. */
export function decidingOf(file: FileFacts, clause: FunctionClause): readonly Expr[] {
  return reachedFrom(resultsOf(clause.clause.body), (at) => {
    const called = at.kind === 'call' ? calledFunction(file, at) : undefined;
    const clauses = at.kind === 'fn' ? at.clauses : (called?.clauses.map((each) => each.clause) ?? []);
    const answers = clauses.flatMap((each) => [...resultsOf(each.body), ...(each.guard ? [each.guard] : [])]);
    return [...inputsOf(file, at), ...conditionsOf(file, at), ...answers];
  });
}

/** Calls that run when the clause does, in the functions of the module that it calls too. */
export function callsReachedFrom(file: FileFacts, clause: FunctionClause): readonly Call[] {
  const callsOf = ({ clause: { body } }: FunctionClause) => [...descendants(body)].filter((e) => e.kind === 'call');
  const clauses = reachedFrom([clause], (at) => callsOf(at).flatMap((call) => calledFunction(file, call)?.clauses ?? []));
  return clauses.flatMap(callsOf);
}

/** What the clause can answer, followed through variables and their branches to expressions of the function itself. */
export function answersOf(file: FileFacts, clause: FunctionClause): readonly Expr[] {
  return reachedFrom(resultsOf(clause.clause.body), (at) => {
    const source = at.kind === 'variable' ? bindingOf(file, at)?.source : undefined;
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
