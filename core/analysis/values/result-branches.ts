/** Local queries on how a call's result is used: its statement, its uses, and the branches that match it. */

import { ancestorsOf, enclosing, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import { type Call, type Clause, type Expr, isEnumeration, isUnderscored, tagOf } from '../../elixir/ir';
import { bindingCreatedBy, usesOf, usesOfPattern } from './bindings';
import { resultsOf } from './data-flow';

/** The call, and every use of the variable that it is bound to. */
export function resultOccurrencesOf(file: FileFacts, call: Expr): readonly Expr[] {
  const parent = parentOf(file, call);
  const binding = parent?.kind === 'match' ? bindingCreatedBy(file, parent.pattern) : undefined;
  // The match itself is a condition in `if pid = whereis(name)`.
  return binding ? [call, parent as Expr, ...usesOf(file, binding)] : [call];
}

export interface Branch {
  readonly pattern: Expr;
  readonly guard?: Expr | undefined;
  readonly body: Expr;
}

/** Returns the `case` and `with` branches that match on the call's result. */
export function branchesMatchingResultOf(file: FileFacts, call: Call): readonly Branch[] {
  return resultOccurrencesOf(file, call).flatMap((answer): readonly Branch[] => {
    const parent = parentOf(file, answer);
    const holder = parent?.kind === 'arrow' && parent.value === answer ? parentOf(file, parent) : parent;
    const clauses = holder?.kind === 'case' && holder.subject === answer ? holder.clauses : holder?.kind === 'with' ? holder.otherwise : [];
    const branches = clauses.flatMap(({ patterns: [pattern], guard, body }) => (pattern ? [{ pattern, guard, body }] : []));
    return parent?.kind === 'arrow' && holder?.kind === 'with'
      ? [{ pattern: parent.pattern, guard: parent.guard, body: holder.body }, ...branches]
      : branches;
  });
}

/** Whether the pattern is an `{:error, …}` tuple. */
export function isErrorPattern(pattern: Expr): boolean {
  return tagOf(pattern) === 'error';
}

/** Whether `e` is in a block but not last, so its value is discarded. */
export function isStatement(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  return parent?.kind === 'block' && parent.body.at(-1) !== e;
}

/** Whether `e` is a non-final statement, or is bound to an underscored variable. */
export function isDiscarded(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  return isStatement(file, e) || (parent?.kind === 'match' && isUnderscored(parent.pattern));
}

/** Returns the patterns that the value is matched against directly, without following variables. */
export function directPatternsMatching(file: FileFacts, e: Expr): readonly Expr[] {
  const parent = parentOf(file, e);
  return parent?.kind === 'case'
    ? parent.clauses.flatMap(({ patterns }) => patterns)
    : parent && 'pattern' in parent
      ? [parent.pattern]
      : [];
}

/** Whether the call is a non-final statement, or the result of a callback passed to `each`. */
export function isStatementOrEachResult(file: FileFacts, call: Call): boolean {
  const fn = enclosing(file, call, 'fn');
  const each = fn?.clauses.some(({ body }) => resultsOf(body).includes(call)) ? parentOf(file, fn) : undefined;
  return isStatement(file, call) || (each?.kind === 'call' && each.name === 'each');
}

/** The list for whose items a captured function is called. */
export function listGivenTo(file: FileFacts, capture: Expr): Expr | undefined {
  const loop = parentOf(file, capture);
  return loop?.kind === 'call' && isEnumeration(loop) && loop.args[0] !== capture ? loop.args[0] : undefined;
}

/** Matches `if call()`, `if value = call()`, `!call()`, `call() && …` and `call() || …`. */
export function isTruthTest(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  if (parent?.kind === 'if') return parent.condition === call;
  if (parent?.kind === 'binary') return (parent.operator === '&&' || parent.operator === '||') && parent.left === call;
  if (parent?.kind === 'unary') return parent.operator === '!';
  if (parent?.kind !== 'match' || parent.pattern.kind !== 'variable') return false;
  const holder = parentOf(file, parent);
  return holder?.kind === 'if' && holder.condition === parent;
}

/** Returns the statement that contains `e`: a direct child of a block, or the whole body of a clause or branch. */
export function statementOf(file: FileFacts, e: Expr): Expr {
  let below = e;
  for (const above of ancestorsOf(file, e)) {
    const isBody = 'body' in above && above.body === below;
    if (above.kind === 'block' || isBody || (above.kind === 'if' && above.condition !== below)) return below;
    below = above;
  }
  return below;
}

/** Whether the statement is exactly `e` or `pattern = e`. */
export const statementConsistsOf = (statement: Expr, e: Expr): boolean =>
  statement === e || (statement.kind === 'match' && statement.value === e);

/** The statements that follow a statement in its block. */
export function statementsAfter(file: FileFacts, statement: Expr): readonly Expr[] {
  const block = parentOf(file, statement);
  return block?.kind === 'block' ? block.body.slice(block.body.indexOf(statement) + 1) : [];
}

/** Whether `e` is a whole statement, and the last of its block. */
export const isLastStatement = (file: FileFacts, e: Expr): boolean => statementOf(file, e) === e && !isStatement(file, e);

/** Whether the block of a statement gives its function's return value. */
export function endsFunction(file: FileFacts, statement: Expr): boolean {
  const body = functionClauseOf(file, statement)?.clause.body;
  const [result] = resultsOf(statementsAfter(file, statement).at(-1) ?? statement);
  return body !== undefined && result !== undefined && resultsOf(body).includes(result);
}

export type ResultUse =
  /** Not inspected. `unused`: discarded, or bound and never read. `returned`: returned, or put into a collection or string. */
  | { readonly kind: 'unused' | 'returned' }
  /** Matched against patterns: `case`, `with`, `=`. */
  | { readonly kind: 'matched'; readonly patterns: readonly Expr[]; readonly clauses?: readonly Clause[]; readonly at: Expr }
  /** Passed to an operator, a function, a condition or a loop. */
  | { readonly kind: 'operand'; readonly by: Expr; readonly at: Expr };

/** Returns the uses of the value of `e` in its function, following variables that are bound to the whole value. */
export function usesOfValue(file: FileFacts, e: Expr): readonly ResultUse[] {
  const uses: ResultUse[] = [];
  const reached = new Set([e]);
  // A worklist: iterating a Set also visits the items added meanwhile, each once.
  for (const next of reached) {
    const use = immediateUseOf(file, next);
    if (Array.isArray(use)) for (const place of use) reached.add(place);
    else uses.push(use);
  }
  return uses;
}

export const isResultUsed = (file: FileFacts, e: Expr): boolean => usesOfValue(file, e).some(({ kind }) => kind !== 'unused');

/** Whether the value is matched against a pattern, or used by something other than a call: any operator, condition or field access. */
export const isMatchedOrOperand = (file: FileFacts, e: Expr): boolean =>
  usesOfValue(file, e).some((use) => use.kind === 'matched' || (use.kind === 'operand' && use.by.kind !== 'call'));

/** The patterns that the value is matched against. */
export const patternsMatching = (file: FileFacts, e: Expr): readonly Expr[] =>
  usesOfValue(file, e).flatMap((use) => (use.kind === 'matched' ? use.patterns : []));

/** Returns the immediate use of a value, or the expressions that it flows to next. */
export function immediateUseOf(file: FileFacts, e: Expr): ResultUse | Expr[] {
  const parent = parentOf(file, e);
  if (!parent) return { kind: 'returned' };
  switch (parent.kind) {
    case 'match': {
      if (parent.pattern.kind !== 'variable') return { kind: 'matched', patterns: [parent.pattern], at: parent };
      const uses = usesOfPattern(file, parent.pattern);
      return uses.length > 0 ? [...uses] : { kind: 'unused' };
    }
    case 'arrow':
      return { kind: 'matched', patterns: [parent.pattern], at: parent };
    case 'case':
      return parent.subject === e
        ? { kind: 'matched', patterns: parent.clauses.flatMap((c) => c.patterns), clauses: parent.clauses, at: parent }
        : [parent];
    case 'clause': {
      const holder = parentOf(file, parent);
      return !holder || holder.kind === 'fn' ? { kind: 'returned' } : [holder];
    }
    case 'block':
      return parent.body.at(-1) === e ? [parent] : { kind: 'unused' };
    case 'if':
      return parent.condition === e ? { kind: 'operand', by: parent, at: e } : [parent];
    case 'cond':
    case 'with':
    case 'try':
      return [parent];
    case 'tuple':
    case 'list':
    case 'pair':
    case 'map':
    case 'string':
      return { kind: 'returned' };
    default:
      return { kind: 'operand', by: parent, at: e };
  }
}
