/**
 * A partial evaluator. It handles literals, the file's variables, attributes and functions, and the library functions that are common in
 * configuration. Anything else is unknown.
 * It always terminates: values are memoized, and cycles and deep chains are unknown.
 */

import { type FileFacts, groupBy, onceFor } from '../../../elixir/facts';
import { type Access, type Binary, children, type Expr, type For, type Variable } from '../../../elixir/ir';
import { directoryOf } from '../../../text/paths';
import { contains } from '../../../text/positions';
import { bindingOf } from '../bindings';
import { branchesAround, branchesOf, directDefinitionsOf } from '../data-flow';
import { arithmeticOperationOf, callValue } from './functions';
import {
  alternativesOf,
  concat,
  type Entry,
  entryOf,
  interpolatedPartsOf,
  isNil,
  join,
  keyOf,
  list,
  listOf,
  lookUp,
  merge,
  range,
  text,
  textOf,
  unknown,
  type Value,
} from './value';

const depthLimit = 200;

interface EvaluatorState {
  readonly file: FileFacts;
  /** Memoized values, by expression id. */
  readonly values: Map<number, Value>;
  readonly at: (e: Expr) => Value;
  readonly taken: BranchChooser | undefined;
  depth: number;
}

/** Returns the branch that is assumed to run: null for a missing one (`if` without `else`), undefined for no assumption. */
export type BranchChooser = (branching: Expr) => Expr | null | undefined;

const stateOf = onceFor((file: FileFacts) => newState(file));

/** The value of an expression of the file. */
export function evaluate(file: FileFacts, e: Expr): Value {
  return evaluateMemoized(stateOf(file), e);
}

/** Evaluates an expression to an atom, module, number or string, as text: `:users`, `Shop.Cache`, `5000`. Otherwise undefined. */
export function constantOf(file: FileFacts, e: Expr | undefined): string | undefined {
  const value = !e || e.kind === 'map' || e.kind === 'list' || e.kind === 'fn' ? undefined : evaluate(file, e);
  return value?.kind === 'atom' ? `:${value.value}` : value?.kind === 'number' ? String(value.value) : textOf(value);
}

export function numberOf(file: FileFacts, e: Expr | undefined): number | undefined {
  const value = e && evaluate(file, e);
  return value?.kind === 'number' ? value.value : undefined;
}

/** Returns each option's value expression, however the list or struct is built: `[{:name, n} | rest]`, `Keyword.put(options, :name, n)`. */
export function optionsIn(file: FileFacts, options: Expr | undefined): ReadonlyMap<string, Expr> {
  if (!options) return new Map();
  // Skip options that are set in only one branch: those of two branches never apply together.
  const isCertain = ({ expr }: Value) => [...branchesAround(file, expr)].every(({ within }) => contains(within.range, options.range));
  const entries = listOf(evaluate(file, options)).items.flatMap((item) => (isCertain(item) && entryOf(item)) || []);
  return new Map(
    [...groupBy(entries, ({ name }) => name)].map(([name, [first]]) => [name, children((first as Entry).expr).at(-1) as Expr]),
  );
}

/** Returns an evaluator that assumes the branches that `taken` selects. */
export function evaluatorWhere(file: FileFacts, taken: BranchChooser): (e: Expr) => Value {
  return newState(file, taken).at;
}

function newState(file: FileFacts, taken?: BranchChooser): EvaluatorState {
  const state: EvaluatorState = { file, values: new Map(), at: (e) => evaluateMemoized(state, e), taken, depth: 0 };
  return state;
}

function evaluateMemoized(state: EvaluatorState, e: Expr): Value {
  const known = state.values.get(e.id);
  if (known) return known;
  if (state.depth >= depthLimit) return unknown(e);
  state.values.set(e.id, unknown(e));
  state.depth++;
  let value: Value | undefined;
  try {
    value = evaluateUncached(state, e);
    return value;
  } finally {
    state.depth--;
    // If the rule's step budget ran out, drop the placeholder so that the next rule evaluates this again.
    if (value) state.values.set(e.id, value);
    else state.values.delete(e.id);
  }
}

function evaluateUncached(state: EvaluatorState, e: Expr): Value {
  const { at } = state;
  const taken = state.taken?.(e);
  if (taken !== undefined) return taken ? at(taken) : nil(e);
  const operation = arithmeticOperationOf(e);
  if (operation) {
    const [a = 0, b = 0] = operation.operands.map(at).map((each) => (each.kind === 'number' ? each.value : Number.NaN));
    const value = operation.compute(a, b);
    return Number.isFinite(a + b + value) ? { kind: 'number', value, expr: e } : unknown(e);
  }
  switch (e.kind) {
    case 'atom':
      return e.value.startsWith('Elixir.')
        ? { kind: 'module', name: e.value.slice('Elixir.'.length), expr: e }
        : { kind: 'atom', value: e.value, expr: e };
    case 'alias':
      return { kind: 'module', name: e.name, expr: e };
    case 'integer':
    case 'float':
      return { kind: 'number', value: e.value, expr: e };
    case 'string':
    case 'charlist':
      return text(
        e,
        e.parts.flatMap((p) => (typeof p === 'string' ? [p] : interpolatedPartsOf(at(p)))),
      );
    case 'sigil':
      return /^[sSC]$/.test(e.name) && e.parts.length === 0 ? text(e, [e.text]) : unknown(e);
    case 'variable':
      return e.name === '__DIR__' ? text(e, [`/${directoryOf(state.file.path)}`]) : evaluateVariable(state, e);
    case 'attribute':
      return evaluateDefinitions(state, e);
    case 'attribute-write':
    case 'match':
      return at(e.value);
    case 'tuple':
      return { kind: 'tuple', items: e.items.map(at), expr: e };
    case 'pair':
      return { kind: 'tuple', items: [at(e.key), at(e.value)], expr: e };
    case 'list':
      return e.tail ? concat(e, [list(e, e.items.map(at), false), at(e.tail)]) : list(e, e.items.map(at), false);
    case 'map': {
      const own = list(e, e.pairs.map(at), false);
      const whole = e.base ? merge(e, at(e.base), own) : own;
      const items = whole.items.filter((i) => i.kind === 'tuple');
      return { kind: 'map', items, open: whole.open, expr: e };
    }
    case 'binary':
      return evaluateBinary(e, at);
    case 'block': {
      const last = e.body.at(-1);
      return last ? at(last) : nil(e);
    }
    case 'if':
      return join(e, [e.consequent ? at(e.consequent) : nil(e), e.alternative ? at(e.alternative) : nil(e)]);
    case 'case':
    case 'cond':
      return join(e, branchesOf(e).map(at));
    case 'with':
      return join(e, [at(e.body), ...(e.otherwise.length > 0 ? e.otherwise.map((c) => at(c.body)) : [unknown(e)])]);
    case 'try':
      return join(e, [at(e.body), ...e.rescue.map((c) => at(c.body)), ...e.catch.map((c) => at(c.body))]);
    case 'for':
      return evaluateComprehension(e, at);
    case 'access':
      return evaluateAccess(e, at);
    case 'field':
      return lookUp(at(e.subject), e.name) ?? unknown(e);
    case 'call':
      return callValue(e, at) ?? evaluateDefinitions(state, e);
    default:
      return unknown(e);
  }
}

/** Evaluates `value || last`. For a value read at run time, appends `last` to its fallbacks, so `a || b || c` tries `b` before `c`. */
function withFallback(e: Expr, value: Value | undefined, last: Value, depth = 0): Value {
  if (!value || isNil(value) || (value.kind === 'atom' && value.value === 'false')) return last;
  if (value.kind !== 'unknown' || !value.source) return value;
  return depth > 8 ? unknown(e) : unknown(e, value.source, withFallback(e, value.fallback, last, depth + 1));
}

const nil = (expr: Expr): Value => ({ kind: 'atom', value: 'nil', expr });

function evaluateBinary(e: Binary, at: (e: Expr) => Value): Value {
  switch (e.operator) {
    case '++':
      return concat(e, [at(e.left), at(e.right)]);
    case '--':
      return { ...listOf(at(e.left)), open: true, expr: e };
    case '<>':
      return text(e, [...interpolatedPartsOf(at(e.left)), ...interpolatedPartsOf(at(e.right))]);
    case '||':
    case 'or': {
      const left = at(e.left);
      if (left.kind === 'unknown' && left.source) return withFallback(e, left, at(e.right));
      const some = alternativesOf(left).filter((o) => !isNil(o));
      const certain = some.length === 1 && left === some[0] && left.kind !== 'unknown';
      return certain ? left : join(e, [...some, at(e.right)]);
    }
    case '&&':
    case 'and':
      return join(e, [nil(e), at(e.right)]);
    case '..':
      return range(e, at(e.left), at(e.right));
    default:
      return unknown(e);
  }
}

/** `for x <- list, do: body` has as many items as the list; a filter may drop some. */
function evaluateComprehension(e: For, at: (e: Expr) => Value): Value {
  if (e.clauses.length > 0 || e.options.length > 0) return unknown(e);
  const body = at(e.body);
  const [only, ...others] = e.steps;
  const source = only?.kind === 'arrow' ? listOf(at(only.value)) : undefined;
  if (!source || others.length > 0) return list(e, [body], true);
  return list(
    e,
    source.items.map(() => body),
    source.open,
  );
}

function evaluateAccess(e: Access, at: (e: Expr) => Value): Value {
  const key = keyOf(at(e.key));
  return (key === undefined ? undefined : lookUp(at(e.subject), key)) ?? unknown(e);
}

function evaluateVariable(state: EvaluatorState, e: Variable): Value {
  const source = bindingOf(state.file, e)?.source;
  return source?.from === 'element' && source.path.length === 0
    ? join(e, listOf(evaluateMemoized(state, source.expr)).items)
    : evaluateDefinitions(state, e);
}

/** Evaluates a name as the join of its definitions: for a function of the file, its clause bodies, with parameters unknown. */
function evaluateDefinitions(state: EvaluatorState, e: Expr): Value {
  const values = directDefinitionsOf(state.file, e).map(state.at);
  return values.length === 1 ? (values[0] as Value) : join(e, values);
}
