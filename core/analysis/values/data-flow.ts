/** Basic data-flow helpers within a file: definitions, results, structural equality, dependence and evaluation order. */

import {
  ancestorPairsOf,
  callsTo,
  collect,
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  findFunction,
  findModule,
  fullNameOf,
  functionClauseOf,
  onceFor,
} from '../../elixir/facts';
import { arrowValuesOf, type Call, type Capture, type Clause, children, type Expr, keywordValue } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { type Binding, bindingOf, type Path, type PathStep } from './bindings';
import { attributeValueOf } from './evaluation/attributes';

/** The expressions whose value can be the value of `e`: the ends of its branches. */
export function resultsOf(e: Expr): readonly Expr[] {
  const results: Expr[] = [];
  addResults(e, results);
  return results;
}

function addResults(e: Expr, results: Expr[]): void {
  countSteps();
  const parts = resultPartsOf(e);
  if (!parts) results.push(e);
  else for (const part of parts) if (part) addResults(part, results);
}

/** Returns the children whose value `e` may evaluate to, or undefined if `e` computes its own. */
function resultPartsOf(e: Expr): readonly (Expr | undefined)[] | undefined {
  if (e.kind === 'block') return e.body.length > 0 ? e.body.slice(-1) : undefined;
  if (e.kind === 'match') return [e.value];
  if (e.kind === 'receive') return [...e.clauses, e.after].map((branch) => branch?.body);
  if (e.kind === 'try') return [...(e.otherwise.length > 0 ? e.otherwise : [e]), ...e.rescue, ...e.catch].map(({ body }) => body);
  return e.kind === 'if' || e.kind === 'case' || e.kind === 'cond' || e.kind === 'with' ? branchesOf(e) : undefined;
}

/** Like `resultsOf`, but undefined for an expression that is its own result. */
export function branchEndsOf(e: Expr): readonly Expr[] | undefined {
  const results = resultsOf(e);
  return results[0] === e ? undefined : results;
}

/** Returns the branch bodies of an `if`, `with`, `case` or `cond`. Empty for any other expression. */
export function branchesOf(e: Expr): readonly Expr[] {
  if (e.kind === 'if') return [e.consequent, e.alternative].flatMap((branch) => branch ?? []);
  if (e.kind === 'with') return [e.body, ...e.otherwise.map(({ body }) => body)];
  return e.kind === 'case' || e.kind === 'cond' ? e.clauses.map(({ body }) => body) : [];
}

export const clausesOf = (def: FunctionDef | undefined): readonly Clause[] => def?.clauses.map(({ clause }) => clause) ?? [];

export const bodiesOf = (def: FunctionDef | undefined): readonly Expr[] => clausesOf(def).map(({ body }) => body);

export const resultsOfFunction = (def: FunctionDef | undefined): readonly Expr[] => bodiesOf(def).flatMap(resultsOf);

/** Returns the function that a call runs, if it is defined in this file. */
export function calledFunction(file: FileFacts, call: Call): FunctionDef | undefined {
  const module = findModule(file, call.module);
  return module && findFunction(module, call.name, call.args.length);
}

/** Calls of a function within its file. Complete for a private function unless it is captured. */
export const localCallsOf = (file: FileFacts, def: FunctionDef): readonly Call[] => memoizedLocalCalls(def, file);

const memoizedLocalCalls = onceFor(({ module, name, minArity, arity }: FunctionDef, file: FileFacts) =>
  callsTo(file, [`${module.name}.${name}`]).filter(({ args }) => minArity <= args.length && args.length <= arity),
);

/** Returns the enclosing clause of each call to the function in its file. */
export const callingClausesOf = (file: FileFacts, def: FunctionDef): readonly FunctionClause[] =>
  localCallsOf(file, def).flatMap((call) => functionClauseOf(file, call) ?? []);

/** Like `callingClausesOf`, plus the clauses that capture the function. */
export const callingOrCapturingClausesOf = (file: FileFacts, def: FunctionDef): readonly FunctionClause[] =>
  [...localCallsOf(file, def), ...capturesOf(file, def)].flatMap((use) => functionClauseOf(file, use) ?? []);

/**
 * Returns the argument position for parameter `index` in a call of this arity, or -1 if it takes its default. The rightmost optional
 * parameters are omitted first.
 */
export function argumentPositionOf(def: FunctionDef, index: number, arity: number): number {
  if (arity === def.arity) return index;
  const all = Array.from({ length: def.arity }, (_, at) => at);
  const omitted = all.filter((at) => def.defaults.has(at)).slice(arity - def.arity);
  return all.filter((at) => !omitted.includes(at)).indexOf(index);
}

/** Returns the argument that a call passes for parameter `index`, or undefined if the parameter takes its default. */
export const argumentPassedBy = (call: Call | undefined, def: FunctionDef, index: number): Expr | undefined =>
  call?.args[argumentPositionOf(def, index, call.args.length)];

/** Returns the arguments that the calls in the function's file pass for parameter `index`. */
export function argumentsPassedTo(file: FileFacts, def: FunctionDef, index: number): readonly Expr[] {
  const calls = localCallsOf(file, def);
  countSteps(calls.length);
  return collect(calls, (call) => argumentPassedBy(call, def, index) ?? []);
}

export const capturesOf = (file: FileFacts, def: FunctionDef): readonly Capture[] => file.captures.get(fullNameOf(def)) ?? [];

/** Returns the clauses in this file that a call may run, skipping those whose atom pattern differs from the argument. */
export function clausesCalledBy(file: FileFacts, e: Expr): readonly Clause[] {
  const def = e.kind === 'call' ? calledFunction(file, e) : undefined;
  if (e.kind !== 'call' || !def) return [];
  const differs = (pattern: Expr, given?: Expr) => pattern.kind === 'atom' && given?.kind === 'atom' && pattern.value !== given.value;
  return clausesOf(def).filter(
    ({ patterns }) => patterns.length !== e.args.length || !patterns.some((each, at) => differs(each, e.args[at])),
  );
}

/** Whether all calls of the function are known: it is private and never captured. */
export function areAllCallsKnown(file: FileFacts, def: FunctionDef): boolean {
  return def.kind === 'defp' && !file.captures.has(fullNameOf(def));
}

/** Returns the function's only call, if all its calls are known and there is exactly one. */
export function onlyCallOf(file: FileFacts, def: FunctionDef): Call | undefined {
  const [call, other] = areAllCallsKnown(file, def) ? localCallsOf(file, def) : [];
  return other ? undefined : call;
}

/**
 * Resolves a name to its defining expression. Follows variables, module attributes, and calls of the file's functions that have one
 * matching clause with one result. Returns `e` itself if there is nothing to follow.
 */
export function definitionOf(file: FileFacts, e: Expr, hops = 8): Expr {
  const next = hops > 0 ? singleDefinitionOf(file, e) : undefined;
  return next && next !== e ? definitionOf(file, next, hops - 1) : e;
}

function singleDefinitionOf(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind === 'match') return e.value;
  if (e.kind === 'block') return e.body.at(-1);
  const definitions = directDefinitionsOf(file, e);
  const only = definitions.length === 1 ? definitions[0] : undefined;
  if (!only || e.kind !== 'call') return only;
  const results = resultsOf(only);
  return results.length === 1 ? results[0] : undefined;
}

/** Resolves a name by one step: to the value of a variable or attribute, or the bodies of a function in the file. Otherwise empty. */
export function directDefinitionsOf(file: FileFacts, e: Expr): readonly Expr[] {
  if (e.kind === 'call') return clausesCalledBy(file, e).map(({ body }) => body);
  const source = bindingOf(file, e)?.source;
  const value = e.kind === 'attribute' ? attributeValueOf(file, e) : source?.from === 'value' && partOf(source.expr, source.path);
  return value ? [value] : [];
}

/** The expression that is the part `path` of `e`, where `e` is written as a constructor of that shape. */
export function partOf(e: Expr, path: Path): Expr | undefined {
  let at: Expr | undefined = e;
  for (const step of path) at = at && directPart(at, step);
  return at;
}

function directPart(e: Expr, step: PathStep): Expr | undefined {
  if (e.kind === 'match') return directPart(e.value, step);
  if (e.kind === 'block') {
    const last = e.body.at(-1);
    return last && directPart(last, step);
  }
  if (step.step === 'tuple') return e.kind === 'tuple' && e.items.length === step.size ? e.items[step.index] : undefined;
  if (step.step === 'list') return e.kind === 'list' ? e.items[step.index] : undefined;
  return step.step === 'key' ? keywordValue(e, step.key) : undefined;
}

/** Whether two expressions have equal structure, with variables of the same binding. Equal calls are assumed to return the same value. */
export function sameValue(file: FileFacts, a: Expr, b: Expr): boolean {
  countSteps();
  if (a === b) return true;
  const left = resolveVariable(file, a);
  const right = resolveVariable(file, b);
  if (left === right) return true;
  if (left.kind !== right.kind) return false;
  if (left.kind === 'variable') return bindingOf(file, left) !== undefined && bindingOf(file, left) === bindingOf(file, right);
  const label = comparisonLabelOf(left);
  if (label === undefined || label !== comparisonLabelOf(right)) return false;
  const [mine, theirs] = [children(left), children(right)];
  return mine.length === theirs.length && mine.every((child, i) => sameValue(file, child, theirs[i] as Expr));
}

const constructorKinds: ReadonlySet<Expr['kind']> = new Set(['tuple', 'list', 'pair', 'map', 'access']);

/** Returns the label that distinguishes expressions of one kind, apart from their children. Undefined for kinds that are not compared. */
export function comparisonLabelOf(e: Expr): string | number | undefined {
  if (e.kind === 'call') return `${e.module}.${e.name} ${!!e.receiver}`;
  if (e.kind === 'atom' || e.kind === 'integer' || e.kind === 'float') return e.value;
  if (e.kind === 'alias' || e.kind === 'attribute' || e.kind === 'field') return e.name;
  if (e.kind === 'string' || e.kind === 'charlist') return JSON.stringify(e.parts.map((part) => typeof part === 'string' && part));
  if ('operator' in e) return e.operator;
  return constructorKinds.has(e.kind) ? '' : undefined;
}

/** Resolves a variable to its definition, unless that is a call, `case`, `if` or block, whose value may differ between evaluations. */
function resolveVariable(file: FileFacts, e: Expr): Expr {
  const [value] = e.kind === 'variable' ? directDefinitionsOf(file, e) : [];
  if (value === undefined) return e;
  if (value.kind === 'variable') return resolveVariable(file, value);
  return value.kind === 'call' || value.kind === 'case' || value.kind === 'if' || value.kind === 'block' ? e : value;
}

/**
 * Whether the value of `e` is computed from `source`, an expression of the same function, through bindings, calls and branch results. A
 * condition that only selects a branch does not count.
 */
export function dependsOn(file: FileFacts, e: Expr, source: Expr): boolean {
  return dependenciesOf(file, e).has(source);
}

/** Returns `e` and every expression that it depends on, in the sense of `dependsOn`. */
export const dependenciesOf = (file: FileFacts, e: Expr): ReadonlySet<Expr> => reachedFrom([e], (at) => inputsOf(file, at));

/** Like `dependenciesOf`, but also follows attributes and the file's functions. Does not continue past an expression matching `isEnd`. */
export const dependenciesInFileOf = (file: FileFacts, e: Expr, isEnd?: (at: Expr) => boolean): readonly Expr[] => [
  ...reachedFrom([e], (at) => (isEnd?.(at) ? [] : [...inputsOf(file, at), ...directDefinitionsOf(file, at)])),
];

/** Returns the transitive closure of `start` under `next`, in breadth-first order. */
export function reachedFrom<Item>(start: Iterable<Item>, next: (item: Item) => Iterable<Item>): ReadonlySet<Item> {
  const reached = new Set(start);
  for (const item of reached) {
    countSteps();
    for (const each of next(item)) reached.add(each);
  }
  return reached;
}

/** Returns all expressions in `code` and in the same-file functions that it calls, in source order. For details that summaries lack. */
export function exprsRunBy(file: FileFacts, code: readonly Expr[], isLeftOut?: (e: Expr) => boolean): readonly Expr[] {
  const reached = reachedFrom(code, (e) => [...children(e), ...clausesCalledBy(file, e)].filter((part) => !isLeftOut?.(part)));
  return [...reached].sort((a, b) => a.range.start - b.range.start || a.id - b.id);
}

/** The expressions from which the value of `e` is directly computed. */
export function inputsOf(file: FileFacts, e: Expr): readonly Expr[] {
  switch (e.kind) {
    case 'variable': {
      const binding = bindingOf(file, e);
      return binding ? inputsOfBinding(binding) : [];
    }
    case 'call':
    case 'field':
    case 'pair':
    case 'atom':
      countSteps();
      return children(e);
    case 'clause':
      return resultsOf(e.body);
    case 'fn':
      return collect(e.clauses, (c) => resultsOf(c.body));
    case 'for':
      return [...resultsOf(e.body), ...e.clauses.flatMap((c) => resultsOf(c.body)), ...arrowValuesOf(e)];
    default:
      return branchEndsOf(e) ?? children(e);
  }
}

function inputsOfBinding({ source }: Binding): readonly Expr[] {
  if (source.from === 'value' || source.from === 'element') {
    // If a literal is destructured, only the matching part is an input.
    const part = source.from === 'value' ? partOf(source.expr, source.path) : undefined;
    return [part ?? source.expr];
  }
  return source.from === 'accumulator' ? [source.initial] : [];
}

/** Whether `first` is evaluated before `second` on some path through their function. False if they are in different branches. */
export function precedes(file: FileFacts, first: Expr, second: Expr): boolean {
  // Ids are assigned in evaluation order.
  if (second.id < first.id) return false;
  const above = new Map(ancestorPairsOf(file, first));
  // Arguments are evaluated before the call that takes them.
  if (above.has(second)) return true;
  for (const [ancestor, below] of ancestorPairsOf(file, second)) {
    const left = above.get(ancestor);
    if (left) return isEarlierSibling(ancestor, left, below);
  }
  return false;
}

function isEarlierSibling(parent: Expr, first: Expr, second: Expr): boolean {
  if (first === second) return false;
  if (isBranch(parent, first) && isBranch(parent, second)) return false;
  const parts = children(parent);
  return parts.indexOf(first) < parts.indexOf(second);
}

function isBranch(parent: Expr, child: Expr): boolean {
  if (child.kind === 'clause') return parent.kind !== 'for';
  if (parent.kind === 'if') return child !== parent.condition;
  return parent.kind === 'with' ? child === parent.body : parent.kind === 'receive' && child === parent.after?.body;
}

/** Yields each branching expression around `e` (`branch`) and its arm that contains `e` (`within`), innermost first. */
export function* branchesAround(file: FileFacts, e: Expr): Generator<{ readonly branch: Expr; readonly within: Expr | Clause }> {
  for (const [branch, within] of ancestorPairsOf(file, e)) if (isBranch(branch, within)) yield { branch, within };
}
