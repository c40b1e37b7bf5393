/** Whether a pattern or a clause matches a value of which only the shape is known. */

import type { FunctionClause, FunctionDef } from '../../elixir/facts';
import { type Clause, type Expr, stringValue, tagOf, tupleItems, type Variable } from '../../elixir/ir';
import { isOneOf } from '../../text/one-of';

/** A value or a pattern as plain data: an atom without its colon, a tuple, or another term. Undefined may be anything. */
export type Shape = string | undefined | readonly Shape[] | OtherTermShape;

interface OtherTermShape {
  /** `atom` represents an arbitrary atom, so a clause for one particular atom does not match it. */
  readonly kind: 'atom' | 'map' | 'string' | 'other';
  /** The text of a string, or the last part of a struct's name: its alias may come from a `use`. */
  readonly name?: string | undefined;
  readonly fields?: Readonly<Record<string, Shape>>;
}

export const emptyList: Shape = { kind: 'other', name: '[]' };

export const isTuple = (shape: Shape): shape is readonly Shape[] => Array.isArray(shape);

/** Returns the shape of the values that a pattern matches. `resolve` replaces a module attribute by its value. */
export function shapeOfPattern(e: Expr | undefined, resolve?: (attribute: Expr) => Expr): Shape {
  const of = (part: Expr): Shape => shapeOfPattern(part, resolve);
  switch (e?.kind) {
    case 'match':
      return of(e.pattern) ?? of(e.value);
    case 'attribute':
      return resolve && shapeOfPattern(resolve(e));
    case 'atom':
      return e.value;
    case 'tuple':
      return e.items.map(of);
    case 'map': {
      const fields = Object.fromEntries(e.pairs.flatMap(({ key, value }) => (key.kind === 'atom' ? [[key.value, of(value)]] : [])));
      return { kind: 'map', name: e.struct?.kind === 'alias' ? e.struct.name.split('.').at(-1) : undefined, fields };
    }
    case 'string':
      return { kind: 'string', name: stringValue(e) };
    case 'list':
      return e.items.length === 0 ? emptyList : { kind: 'other', name: '[_ | _]' };
    case 'binary':
      return e.operator === '<>' ? { kind: 'string' } : undefined;
    default:
      return e && isOneOf(e.kind, 'charlist', 'integer', 'float', 'bitstring', 'alias') ? { kind: 'other' } : undefined;
  }
}

/** Whether some value has both shapes. */
export function shapesOverlap(a: Shape, b: Shape): boolean {
  if (a === undefined || b === undefined) return true;
  if (typeof a === 'string' || typeof b === 'string') return a === b;
  if (isTuple(a) || isTuple(b))
    return isTuple(a) && isTuple(b) && a.length === b.length && a.every((item, at) => shapesOverlap(item, b[at]));
  return (
    a.kind === b.kind &&
    shapesOverlap(a.name, b.name) &&
    Object.entries(a.fields ?? {}).every(([key, field]) => shapesOverlap(field, b.fields?.[key]))
  );
}

/** Whether the pattern may match the value. False only if it certainly cannot. */
export const mayMatch = (pattern: Expr | undefined, value: Shape): boolean => shapesOverlap(shapeOfPattern(pattern), value);

/** Whether a clause matches the value by its first pattern and its guard; undefined where that is not certain. */
export function clauseMatches(
  { patterns: [pattern], guard }: Pick<Clause, 'patterns' | 'guard'>,
  value: Shape,
  shapeOf: (pattern: Expr) => Shape = shapeOfPattern,
): boolean | undefined {
  if (!pattern) return undefined;
  const shape = shapeOf(pattern);
  if (
    !shapesOverlap(shape, value) ||
    (guard && guardCertainlyFails(guard, new Map(variableShapesOf(pattern, value).map(([{ name }, part]) => [name, part]))))
  )
    return false;
  return (
    (!guard && (wholePatterns(pattern).every(({ kind }) => kind === 'variable') || (shape !== undefined && shape === value))) || undefined
  );
}

export function variableShapesOf(pattern: Expr, value: Shape): readonly (readonly [Variable, Shape])[] {
  if (pattern.kind === 'match') return [...variableShapesOf(pattern.pattern, value), ...variableShapesOf(pattern.value, value)];
  if (pattern.kind === 'variable') return [[pattern, value]];
  return isTuple(value) ? tupleItems(pattern).flatMap((item, at) => variableShapesOf(item, value[at])) : [];
}

const typeTest = /^is_(?:atom|tuple|pid|reference|port|map|struct|list|binary|bitstring|number|integer|float|function)$/;

/**
 * Whether the guard fails for these variable shapes. Type tests are decided only for atoms and tuples, and an arbitrary atom is assumed to
 * equal nothing.
 */
function guardCertainlyFails(guard: Expr, variables: ReadonlyMap<string, Shape>): boolean {
  const of = (e: Expr | undefined): Shape => (e?.kind === 'variable' ? variables.get(e.name) : shapeOfPattern(e));
  const isAnyAtom = (shape: Shape): boolean => typeof shape === 'object' && !isTuple(shape) && shape.kind === 'atom';
  if (guard.kind === 'call') {
    const tested = of(guard.args[0]);
    const passed = isTuple(tested) ? 'is_tuple' : typeof tested === 'string' || isAnyAtom(tested) ? 'is_atom' : guard.name;
    return guard.module === 'Kernel' && typeTest.test(guard.name) && guard.name !== passed;
  }
  if (guard.kind !== 'binary') return false;
  const { operator, left, right } = guard;
  if (operator === 'and') return guardCertainlyFails(left, variables) || guardCertainlyFails(right, variables);
  if (operator === 'or' || operator === 'when') return guardCertainlyFails(left, variables) && guardCertainlyFails(right, variables);
  if (operator === 'in') return right.kind === 'list' && !right.tail && right.items.every((item) => !shapesOverlap(of(left), of(item)));
  return /^===?$/.test(operator) && (isAnyAtom(of(left)) || isAnyAtom(of(right)) || !shapesOverlap(of(left), of(right)));
}

/** The first clause of a callback that may match the message. */
export const clauseMatching = (def: FunctionDef | undefined, message: Shape): FunctionClause | undefined =>
  def?.clauses.find(({ clause }) => clauseMatches(clause, message) !== false);

/** Whether a pattern names the tag: `{:badrpc, reason}`. */
export const patternHasTag = (pattern: Expr, tag: string): boolean => wholePatterns(pattern).some((side) => tagOf(side) === tag);

/** The patterns that match the whole value: both sides of `%{} = state`. */
export const wholePatterns = (pattern: Expr): readonly Expr[] =>
  pattern.kind === 'match' ? [pattern.pattern, pattern.value].flatMap(wholePatterns) : [pattern];

/** The variables to which a pattern binds the whole value. */
export const wholeValueVariables = (pattern: Expr | undefined) =>
  (pattern ? wholePatterns(pattern) : []).filter((e) => e.kind === 'variable');

/** Returns the name of a variable bound to the whole value, ignoring names that start with `_` or `&`. */
export const nameInPattern = (pattern: Expr | undefined): string | undefined =>
  wholeValueVariables(pattern).find(({ name }) => !/^[_&]/.test(name))?.name;
