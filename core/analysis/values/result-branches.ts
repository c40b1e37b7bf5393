/** What runs for each answer of a call. */

import { ancestorsOf, type FileFacts, parentOf } from '../../elixir/facts';
import { type Call, type Expr, tagOf } from '../../elixir/ir';
import { bindingAt, usesOf } from './bindings';
import { resultsOf } from './data-flow';

/** The call, and every use of the variable that it is bound to. */
export function answersOf(file: FileFacts, call: Expr): readonly Expr[] {
  const parent = parentOf(file, call);
  const binding = parent?.kind === 'match' && parent.pattern.kind === 'variable' ? bindingAt(file, parent.pattern) : undefined;
  // The match itself is a condition in `if pid = whereis(name)`.
  return binding ? [call, parent as Expr, ...usesOf(file, binding)] : [call];
}

export interface Branch {
  readonly pattern: Expr;
  readonly guard?: Expr | undefined;
  readonly body: Expr;
}

/** The code for each shape of the answer, in `case` and `with`. */
export function branchesFor(file: FileFacts, call: Call): readonly Branch[] {
  return answersOf(file, call).flatMap((answer): readonly Branch[] => {
    const parent = parentOf(file, answer);
    const holder = parent?.kind === 'arrow' && parent.value === answer ? parentOf(file, parent) : parent;
    const clauses = holder?.kind === 'case' && holder.subject === answer ? holder.clauses : holder?.kind === 'with' ? holder.otherwise : [];
    const branches = clauses.flatMap(({ patterns: [pattern], guard, body }) => (pattern ? [{ pattern, guard, body }] : []));
    return parent?.kind === 'arrow' && holder?.kind === 'with'
      ? [{ pattern: parent.pattern, guard: parent.guard, body: holder.body }, ...branches]
      : branches;
  });
}

/** Whether a pattern takes `{:error, …}`. */
export function takesError(pattern: Expr): boolean {
  return tagOf(pattern) === 'error';
}

/** Whether more follows in its block, so that nothing takes its value. */
export function isStatement(file: FileFacts, e: Expr): boolean {
  const parent = parentOf(file, e);
  return parent?.kind === 'block' && parent.body.at(-1) !== e;
}

/** A statement, or the result of the function that `each` runs. */
export function isUnread(file: FileFacts, call: Call): boolean {
  const fn = [...ancestorsOf(file, call)].find((e) => e.kind === 'fn');
  const each = fn?.clauses.some(({ body }) => resultsOf(body).includes(call)) ? parentOf(file, fn) : undefined;
  return isStatement(file, call) || (each?.kind === 'call' && each.name === 'each');
}

/** `if call()`, `if value = call()`, `call() && …`. */
export function isTruthTest(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  if (parent?.kind === 'if') return parent.condition === call;
  if (parent?.kind === 'binary') return (parent.operator === '&&' || parent.operator === '||') && parent.left === call;
  if (parent?.kind === 'unary') return parent.operator === '!';
  if (parent?.kind !== 'match' || parent.pattern.kind !== 'variable') return false;
  const holder = parentOf(file, parent);
  return holder?.kind === 'if' && holder.condition === parent;
}
