/** Checks that the project's callers handle an `{:error, changeset}` that an edit introduces. */

import type { ExprInFile } from '../analysis/calls/references';
import { isRepoCall } from '../analysis/stores/store-calls';
import { usesOfPattern } from '../analysis/values/bindings';
import { clausesOf } from '../analysis/values/data-flow';
import { isTuple, mayMatch, type Shape, variableShapesOf } from '../analysis/values/pattern-matching';
import { isStatement } from '../analysis/values/result-branches';
import { ancestorsOf, type FileFacts, type FunctionDef, parentOf } from '../elixir/facts';
import { type Call, type Clause, callsBelow, containsLabel, descendants, type Expr } from '../elixir/ir';
import { isTransaction, isTransactionHelper, transactionAround } from '../rules/race/edits/locking/effects';
import { definitionCalled, definitionNamed } from '../rules/race/edits/locking/scope';
import { originOfCall } from '../rules/race/edits/repo-functions';
import { isOneOf } from '../text/one-of';
import { callSitesOfFunction } from './callers';
import type { RaceProject } from './scene';

const changesetShape: Shape = { kind: 'map', name: 'Changeset' };
const multiErrorShape: Shape = ['error', undefined, changesetShape, undefined];
const hasChangeset = (shape: Shape): boolean => shape === changesetShape || (isTuple(shape) && shape.some(hasChangeset));

/** Whether `e` converts a value to text, which raises for a changeset: it has no `String.Chars`, JSON or HTML implementation. */
const convertsToText = (e: Expr | undefined): boolean =>
  e?.kind === 'string' || (e?.kind === 'call' && /^(?:to_string|put_flash|text|json|send_resp|encode!|raise)$/.test(e.name));

/** Whether all code that gets the result of a write accepts `{:error, changeset}`. False where the result cannot be followed. */
export function callersHandleChangesetError(scene: RaceProject, [write, home]: ExprInFile): boolean {
  const seen = new Set<string>();

  function isTaken(file: FileFacts, e: Expr, shape: Shape): boolean {
    const [parent, key] = [parentOf(file, e), JSON.stringify([file.path, e.id, shape])];
    if (!parent || !hasChangeset(shape) || seen.has(key) || isStatement(file, e)) return true;
    // Recursion can nest the error without end.
    if (seen.add(key).size > 1000) return false;
    const holder = parentOf(file, parent);
    if (e.kind === 'fn' || e.kind === 'capture') return parent.kind === 'call' && byRunner(file, parent, shape);
    if (parent.kind === 'match') return (byClauses(file, [{ patterns: [parent.pattern] }], shape) ?? false) && isTaken(file, parent, shape);
    if (parent.kind === 'case' && parent.subject === e) return byClauses(file, parent.clauses, shape) ?? false;
    if (parent.kind === 'with' && parent.steps.includes(e)) return true;
    if (parent.kind === 'arrow' && holder?.kind === 'with') {
      const clauses = [{ patterns: [parent.pattern], guard: parent.guard }, ...holder.otherwise];
      return byClauses(file, clauses, shape) ?? (holder.otherwise.length === 0 && isTaken(file, holder, shape));
    }
    const def = file.owners.get(parent.id)?.def;
    if (def) return byCallers(file, def, shape);
    const wrapped =
      parent.kind === 'tuple' && parent.items.map((item) => (item === e ? shape : item.kind === 'atom' ? item.value : undefined));
    if (wrapped || isOneOf(parent.kind, 'block', 'clause', 'case', 'cond', 'if', 'with', 'try', 'fn'))
      return isTaken(file, parent, wrapped || shape);
    if (parent.kind === 'binary') return /^(?:\|\||&&)$/.test(parent.operator) && isTaken(file, parent, shape);
    if (parent.kind === 'call') return byCallee(file, parent, e, shape);
    return shape === changesetShape && !convertsToText([...ancestorsOf(file, e)].find(({ kind }) => !isOneOf(kind, 'pair', 'map', 'list')));
  }

  /**
   * Whether the error is handled by the first matching clause that has no guard, pin or field test. Undefined if there is no such clause.
   */
  function byClauses(
    file: FileFacts,
    clauses: readonly Pick<Clause, 'patterns' | 'guard'>[],
    shape: Shape,
    index = 0,
  ): boolean | undefined {
    const isNarrow = (e: Expr) => e.kind === 'unary' || (e.kind === 'pair' && e.value.kind !== 'variable');
    const pattern = clauses
      .flatMap(({ patterns, guard }) => (guard ? [] : (patterns[index] ?? [])))
      .find((each) => mayMatch(each, shape) && ![...descendants(each)].some(isNarrow));
    return (
      pattern && variableShapesOf(pattern, shape).every(([e, part]) => usesOfPattern(file, e).every((use) => isTaken(file, use, part)))
    );
  }

  function byCallee(file: FileFacts, call: Call, argument: Expr, shape: Shape): boolean {
    const callee = definitionCalled(scene, call);
    if (callee) return byClauses(callee.file, clausesOf(callee.def), shape, call.args.indexOf(argument)) ?? false;
    if (isRepoCall(call) && call.name === 'rollback') {
      const transaction = transactionAround(file, call)?.call;
      return transaction !== undefined && isTaken(file, transaction, ['error', shape]);
    }
    if (call.name === 'tap' || call.module === 'Ecto.Multi' || isTransaction(call)) return isTaken(file, call, shape);
    return call.name === 'inspect' || (shape === changesetShape && !convertsToText(call));
  }

  /** Follows an error that is returned by a callback passed to `call`. */
  function byRunner(file: FileFacts, call: Call, shape: Shape): boolean {
    if (call.module === 'Ecto.Multi') return isTaken(file, call, multiErrorShape);
    const isTransact = call.name === 'transact' && originOfCall(scene, file, call) !== 'other';
    if (isTransact || call.name === 'then' || isTransactionHelper(call.name)) return isTaken(file, call, shape);
    return call.name === 'each';
  }

  function byCallers(file: FileFacts, def: FunctionDef, shape: Shape): boolean {
    const calls = callSitesOfFunction(scene, file, def);
    if (calls.length > 0) return calls.every(([call, caller]) => isTaken(caller, call, shape));
    if (!def.module.uses.some(({ module, options }) => module.includes('Controller') || (options && containsLabel(options, /controller/i))))
      return !def.name.startsWith('handle_');
    // Phoenix passes the result of an action to the controller's fallback, and raises without one.
    const [plug] = def.module.body.flatMap(callsBelow).find(({ name }) => name === 'action_fallback')?.args ?? [];
    const fallback = plug?.kind === 'alias' ? definitionNamed(scene, plug.name, 'call', 2) : undefined;
    return (fallback && byClauses(fallback.file, clausesOf(fallback.def), shape, 1)) ?? false;
  }

  return isTaken(home, write, write.kind === 'call' && write.module === 'Ecto.Multi' ? multiErrorShape : ['error', changesetShape]);
}
