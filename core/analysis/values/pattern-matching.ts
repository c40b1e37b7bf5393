/** Whether a pattern takes a value of which the shape is known. */

import type { FunctionClause, FunctionDef } from '../../elixir/facts';
import { type Expr, tagOf } from '../../elixir/ir';

/** An atom without its colon, or a tuple. Undefined is a part that is not known. */
export type Shape = string | undefined | readonly Shape[];

/** Only a certain no is false. */
export function mayMatch(pattern: Expr | undefined, shape: Shape): boolean {
  if (!pattern || shape === undefined) return true;
  if (pattern.kind === 'match') return mayMatch(pattern.pattern, shape) && mayMatch(pattern.value, shape);
  if (pattern.kind === 'atom') return pattern.value === shape;
  if (pattern.kind !== 'tuple') return !/^(?:list|map|string|charlist|integer|float|bitstring|alias)$/.test(pattern.kind);
  return typeof shape !== 'string' && shape.length === pattern.items.length && pattern.items.every((item, at) => mayMatch(item, shape[at]));
}

/** The first clause of a callback that may match the message. */
export const clauseMatching = (def: FunctionDef | undefined, message: Shape): FunctionClause | undefined =>
  def?.clauses.find(({ clause }) => mayMatch(clause.patterns[0], message));

/** Whether a pattern names the tag: `{:badrpc, reason}`. */
export function namesTag(pattern: Expr, tag: string): boolean {
  if (pattern.kind === 'match') return namesTag(pattern.pattern, tag) || namesTag(pattern.value, tag);
  return tagOf(pattern) === tag;
}
