/** Following values: definitions, results, structural equality, dependence, order. */

import {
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
  stepsUpFrom,
} from '../../elixir/facts';
import { arrowValuesOf, type Call, type Capture, type Clause, children, type Expr, keywordValue } from '../../elixir/ir';
import { step } from '../../elixir/step-budget';
import { type Binding, bindingOf, type Path, type Step } from './bindings';
import { writtenTo } from './evaluation/attributes';

/** The expressions whose value can be the value of `e`: the ends of its branches. */
export function resultsOf(e: Expr): readonly Expr[] {
  const results: Expr[] = [];
  addResults(e, results);
  return results;
}

function addResults(e: Expr, results: Expr[]): void {
  step();
  const parts = resultPartsOf(e);
  if (!parts) results.push(e);
  else for (const part of parts) if (part) addResults(part, results);
}

/** The direct parts that may give `e` its value; undefined where it makes its own. */
function resultPartsOf(e: Expr): readonly (Expr | undefined)[] | undefined {
  if (e.kind === 'block') return e.body.length > 0 ? e.body.slice(-1) : undefined;
  if (e.kind === 'match') return [e.value];
  if (e.kind === 'receive') return [...e.clauses, e.after].map((branch) => branch?.body);
  if (e.kind === 'try') return [...(e.otherwise.length > 0 ? e.otherwise : [e]), ...e.rescue, ...e.catch].map(({ body }) => body);
  return e.kind === 'if' || e.kind === 'case' || e.kind === 'cond' || e.kind === 'with' ? branchesOf(e) : undefined;
}

/** The same, but undefined for an expression that is its own result. */
export function branchEndsOf(e: Expr): readonly Expr[] | undefined {
  const results = resultsOf(e);
  return results[0] === e ? undefined : results;
}

/** The bodies that give a branching expression its value; none for any other. */
export function branchesOf(e: Expr): readonly Expr[] {
  if (e.kind === 'if') return [e.consequent, e.alternative].flatMap((branch) => branch ?? []);
  if (e.kind === 'with') return [e.body, ...e.otherwise.map(({ body }) => body)];
  return e.kind === 'case' || e.kind === 'cond' ? e.clauses.map(({ body }) => body) : [];
}

export const clausesOf = (def: FunctionDef | undefined): readonly Clause[] => def?.clauses.map(({ clause }) => clause) ?? [];

export const bodiesOf = (def: FunctionDef | undefined): readonly Expr[] => clausesOf(def).map(({ body }) => body);

/** What its clauses return. */
export const resultsOfFunction = (def: FunctionDef | undefined): readonly Expr[] => bodiesOf(def).flatMap(resultsOf);

/** The function of the same module that a call runs. */
export function calledFunction(file: FileFacts, call: Call): FunctionDef | undefined {
  const module = findModule(file, call.module);
  return module && findFunction(module, call.name, call.args.length);
}

/** Calls of a function within its file. Complete for a private function unless it is captured. */
export const localCallsOf = (file: FileFacts, def: FunctionDef): readonly Call[] => callsOf(def, file);

const callsOf = onceFor(({ module, name, minArity, arity }: FunctionDef, file: FileFacts) =>
  callsTo(file, [`${module.name}.${name}`]).filter(({ args }) => minArity <= args.length && args.length <= arity),
);

/** The clause around each of those calls. */
export const callingClausesOf = (file: FileFacts, def: FunctionDef): readonly FunctionClause[] =>
  localCallsOf(file, def).flatMap((call) => functionClauseOf(file, call) ?? []);

/** The same, with the clauses that capture the function. */
export const usingClausesOf = (file: FileFacts, def: FunctionDef): readonly FunctionClause[] =>
  [...localCallsOf(file, def), ...capturesOf(file, def)].flatMap((use) => functionClauseOf(file, use) ?? []);

/** What those calls pass for a parameter. */
export function argumentsPassedTo(file: FileFacts, def: FunctionDef, index: number): readonly Expr[] {
  const calls = localCallsOf(file, def);
  step(calls.length);
  return collect(calls, ({ args }) => args[index] ?? []);
}

export const capturesOf = (file: FileFacts, def: FunctionDef): readonly Capture[] => file.captures.get(fullNameOf(def)) ?? [];

/** Without the clauses that ask for another atom than the call gives. */
export function clausesCalledBy(file: FileFacts, e: Expr): readonly Clause[] {
  const def = e.kind === 'call' ? calledFunction(file, e) : undefined;
  if (e.kind !== 'call' || !def) return [];
  const differs = (pattern: Expr, given?: Expr) => pattern.kind === 'atom' && given?.kind === 'atom' && pattern.value !== given.value;
  return clausesOf(def).filter(
    ({ patterns }) => patterns.length !== e.args.length || !patterns.some((each, at) => differs(each, e.args[at])),
  );
}

/** Whether every call of the function is seen: it is private, and no one holds a reference to it. */
export function everyCallSeen(file: FileFacts, def: FunctionDef): boolean {
  return def.kind === 'defp' && !file.captures.has(fullNameOf(def));
}

/** The call of a function that has no other. */
export function onlyCallOf(file: FileFacts, def: FunctionDef): Call | undefined {
  const [call, other] = everyCallSeen(file, def) ? localCallsOf(file, def) : [];
  return other ? undefined : call;
}

/**
 * The expression that a name stands for: follows variables bound to a whole value, module attributes and calls of
 * functions of the module with one clause and one result. Returns `e` itself where there is nothing to follow.
 */
export function definitionOf(file: FileFacts, e: Expr, hops = 8): Expr {
  const next = hops > 0 ? defining(file, e) : undefined;
  return next && next !== e ? definitionOf(file, next, hops - 1) : e;
}

function defining(file: FileFacts, e: Expr): Expr | undefined {
  if (e.kind === 'match') return e.value;
  if (e.kind === 'block') return e.body.at(-1);
  const definitions = definitionsOf(file, e);
  const only = definitions.length === 1 ? definitions[0] : undefined;
  if (!only || e.kind !== 'call') return only;
  const results = resultsOf(only);
  return results.length === 1 ? results[0] : undefined;
}

/** One step from a name: the value of a variable or an attribute, the bodies of a function of the file. None for anything else. */
export function definitionsOf(file: FileFacts, e: Expr): readonly Expr[] {
  if (e.kind === 'call') return clausesCalledBy(file, e).map(({ body }) => body);
  const source = bindingOf(file, e)?.source;
  const value = e.kind === 'attribute' ? writtenTo(file, e) : source?.from === 'value' && partOf(source.expr, source.path);
  return value ? [value] : [];
}

/** The expression that is the part `path` of `e`, where `e` is written as a constructor of that shape. */
export function partOf(e: Expr, path: Path): Expr | undefined {
  let at: Expr | undefined = e;
  for (const step of path) at = at && directPart(at, step);
  return at;
}

function directPart(e: Expr, step: Step): Expr | undefined {
  if (e.kind === 'match') return directPart(e.value, step);
  if (e.kind === 'block') {
    const last = e.body.at(-1);
    return last && directPart(last, step);
  }
  if (step.step === 'tuple') return e.kind === 'tuple' && e.items.length === step.size ? e.items[step.index] : undefined;
  if (step.step === 'list') return e.kind === 'list' ? e.items[step.index] : undefined;
  return step.step === 'key' ? keywordValue(e, step.key) : undefined;
}

/** Whether two expressions are the same code with the same values: equal structure, variables of the same binding. */
export function sameValue(file: FileFacts, a: Expr, b: Expr): boolean {
  step();
  if (a === b) return true;
  const left = followed(file, a);
  const right = followed(file, b);
  if (left === right) return true;
  if (left.kind !== right.kind) return false;
  if (left.kind === 'variable') return bindingOf(file, left) !== undefined && bindingOf(file, left) === bindingOf(file, right);
  const label = labelOf(left);
  if (label === undefined || label !== labelOf(right)) return false;
  const [mine, theirs] = [children(left), children(right)];
  return mine.length === theirs.length && mine.every((child, i) => sameValue(file, child, theirs[i] as Expr));
}

const constructors: ReadonlySet<Expr['kind']> = new Set(['tuple', 'list', 'pair', 'map', 'access']);

/** What tells two expressions of one kind apart, besides their parts. Undefined for code that is not compared, such as branches. */
export function labelOf(e: Expr): string | number | undefined {
  if (e.kind === 'call') return `${e.module}.${e.name} ${!!e.receiver}`;
  if (e.kind === 'atom' || e.kind === 'integer' || e.kind === 'float') return e.value;
  if (e.kind === 'alias' || e.kind === 'attribute' || e.kind === 'field') return e.name;
  if (e.kind === 'string' || e.kind === 'charlist') return JSON.stringify(e.parts.map((part) => typeof part === 'string' && part));
  if ('operator' in e) return e.operator;
  return constructors.has(e.kind) ? '' : undefined;
}

/** Through variables that only rename another variable or a literal: `k = key` is `key`. */
function followed(file: FileFacts, e: Expr): Expr {
  const [value] = e.kind === 'variable' ? definitionsOf(file, e) : [];
  if (value === undefined) return e;
  if (value.kind === 'variable') return followed(file, value);
  return value.kind === 'call' || value.kind === 'case' || value.kind === 'if' || value.kind === 'block' ? e : value;
}

/**
 * Whether the value of `e` is computed from the value of `source` (an expression of the same function): through bindings, calls and
 * the results of branches. What only decides which branch runs is not part of the value.
 */
export function dependsOn(file: FileFacts, e: Expr, source: Expr): boolean {
  return dependenciesOf(file, e).has(source);
}

/** Every expression from whose value that of `e` is computed, in the sense of `dependsOn`; `e` is one of them. */
export const dependenciesOf = (file: FileFacts, e: Expr): ReadonlySet<Expr> => reachedFrom([e], (at) => inputsOf(file, at));

/** The same, also through attributes and the functions of the file; not past `isEnd`. */
export const ingredientsOf = (file: FileFacts, e: Expr, isEnd?: (at: Expr) => boolean): readonly Expr[] => [
  ...reachedFrom([e], (at) => (isEnd?.(at) ? [] : [...inputsOf(file, at), ...definitionsOf(file, at)])),
];

/** The items and all that `next` leads to, each once, the nearest first. */
export function reachedFrom<Item>(start: Iterable<Item>, next: (item: Item) => Iterable<Item>): ReadonlySet<Item> {
  const reached = new Set(start);
  for (const item of reached) {
    step();
    for (const each of next(item)) reached.add(each);
  }
  return reached;
}

/** For what no summary says: the code, and that of the file's functions which it calls, in the order of the text. */
export function exprsRunBy(file: FileFacts, code: readonly Expr[], isLeftOut?: (e: Expr) => boolean): readonly Expr[] {
  const reached = reachedFrom(code, (e) => [...children(e), ...clausesCalledBy(file, e)].filter((part) => !isLeftOut?.(part)));
  return [...reached].sort((a, b) => a.range.start - b.range.start || a.id - b.id);
}

/** The expressions from which the value of `e` is directly computed. */
export function inputsOf(file: FileFacts, e: Expr): readonly Expr[] {
  switch (e.kind) {
    case 'variable': {
      const binding = bindingOf(file, e);
      return binding ? sourcesOf(binding) : [];
    }
    case 'call':
    case 'field':
    case 'pair':
    case 'atom':
      step();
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

function sourcesOf({ source }: Binding): readonly Expr[] {
  if (source.from === 'value' || source.from === 'element') {
    // Of a literal constructor only the part that is bound counts.
    const part = source.from === 'value' ? partOf(source.expr, source.path) : undefined;
    return [part ?? source.expr];
  }
  return source.from === 'accumulator' ? [source.initial] : [];
}

/**
 * Whether `first` is evaluated before `second` on some path through their function: false when they stand in different branches, or
 * the other way round.
 */
export function precedes(file: FileFacts, first: Expr, second: Expr): boolean {
  // What is evaluated later is lowered later.
  if (second.id < first.id) return false;
  const above = new Map(stepsUpFrom(file, first));
  // Arguments are evaluated before the call that takes them.
  if (above.has(second)) return true;
  for (const [ancestor, below] of stepsUpFrom(file, second)) {
    const left = above.get(ancestor);
    if (left) return ordered(ancestor, left, below);
  }
  return false;
}

function ordered(parent: Expr, first: Expr, second: Expr): boolean {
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

/** The clause of a branch around `e`, innermost first, with what is branched on. */
export function* branchesAround(file: FileFacts, e: Expr): Generator<{ readonly branch: Expr; readonly within: Expr | Clause }> {
  for (const [branch, within] of stepsUpFrom(file, e)) if (isBranch(branch, within)) yield { branch, within };
}
