/**
 * Keeps side effects out of code that moves into a transaction or another process. The moved code returns a marker for the branch that it
 * took, and the caller then runs that branch's side effects.
 */

import { bindingsUsedIn } from '../../analysis/values/bindings';
import { branchesOf, precedes, resultsOf } from '../../analysis/values/data-flow';
import type { FileFacts } from '../../elixir/facts';
import { atomOrTagOf, type Call, descendants, type Expr, statementsOf } from '../../elixir/ir';
import { contains, type Range, type TextEdit } from '../../text/positions';
import { assignmentCode, clauseCode, codeOf, doBlock, spanOf } from './code';

/** The deferred statements at the end of a branch, and the Elixir term that is returned in their place, such as `{:ok, user}`. */
export interface DeferredTail {
  readonly statements: readonly Expr[];
  readonly range: Range;
  readonly marker: string;
}

export interface Deferral {
  readonly tails: readonly DeferredTail[];
  /** Edits that replace each tail with its marker. */
  readonly edits: readonly TextEdit[];
  /** Returns code that matches `result` against the markers and runs the matching tail. `name` is an unused variable name. */
  after(result: string, name: string): string;
}

/** Whether `e` is a call that neither contains nor is inside any of the operations. */
export const isCallDisjointFrom = (e: Expr, operations: readonly Expr[]): e is Call =>
  e.kind === 'call' && !operations.some(({ range }) => contains(e.range, range) || contains(range, e.range));

/**
 * Replaces trailing side effects in `statements` with markers. `operations` are the reads and writes that must remain in the moved code.
 * Returns undefined if an effect precedes one of them, or two branches would get the same marker. Set `isOkKnownFree` if no other branch
 * returns `:ok`.
 */
export function deferEffects(
  file: FileFacts,
  statements: readonly Expr[],
  operations: readonly Expr[],
  write: Expr,
  isEffect: (e: Expr) => boolean,
  isOkKnownFree = false,
): Deferral | undefined {
  const holds = (e: Expr, part: Expr): boolean => contains(e.range, part.range);
  const effectsIn = (all: readonly Expr[]): readonly Expr[] => all.flatMap((e) => [...descendants(e)].filter(isEffect));
  const ends = (block: readonly Expr[]): readonly (readonly Expr[])[] => {
    if (block.length === 0) return [];
    const rest = block.slice(block.map((e) => operations.some((each) => holds(e, each))).lastIndexOf(true) + 1);
    return rest.length > 0 ? [rest] : branchesOf(block.at(-1) as Expr).flatMap((branch) => ends(statementsOf(branch)));
  };
  const found = ends(statements).filter((each) => effectsIn(each).length > 0);
  if (effectsIn(statements).length > effectsIn(found.flat()).length) return undefined;

  const last = statements.at(-1) as Expr;
  const passed = resultsOf(last).filter((result) => !found.flat().some((e) => holds(e, result)));
  const fallsThrough = [...descendants(last)].some((e) => (e.kind === 'with' && !e.otherwise[0]) || (e.kind === 'if' && !branchesOf(e)[1]));
  const isOkFree = isOkKnownFree || (!fallsThrough && passed.every((e) => !/^(?:ok)?$/.test(atomOrTagOf(e) ?? '')));
  let refusals = 0;
  const tails = found.map((each): DeferredTail => {
    const range = spanOf(each);
    const bound = each
      .flatMap((e) => bindingsUsedIn(file, e))
      .filter(({ at }) => !contains(range, at.range) && statements.some((e) => holds(e, at)));
    const isWritten = precedes(file, write, each[0] as Expr);
    const tag = isWritten ? (isOkFree ? ':ok' : ':written') : `:unchanged${++refusals > 1 ? refusals : ''}`;
    const names = [...new Set(bound.map(({ name }) => name))];
    return { statements: each, range, marker: names.length > 0 ? `{${[tag, ...names].join(', ')}}` : tag };
  });
  const after = (result: string, name: string): string => {
    const [only, other] = tails;
    if (!only) return result;
    if (result.includes('\n')) return `${assignmentCode(name, result)}\n\n${after(name, name)}`;
    if (!other && !only.marker.includes(':unchanged')) return doBlock(`with ${only.marker} <- ${result}`, codeOf(file, only.range));
    const clauses = [
      ...tails.map(({ marker, range }) => clauseCode(marker, codeOf(file, range))),
      ...(passed[0] || fallsThrough ? [`${name} -> ${name}`] : []),
    ];
    return doBlock(`case ${result}`, clauses.join('\n'));
  };
  const edits = tails.map(({ range, marker }) => ({ range, newText: marker }));
  return new Set(tails.map(({ marker }) => marker)).size === tails.length ? { tails, edits, after } : undefined;
}
