/** Function summaries: each function's calls, their arguments and their enclosing blocks. They are plain data and do not retain the IR. */

import {
  collect,
  exprsIn,
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  functionClauseOf,
  type ModuleDef,
} from '../../elixir/facts';
import { type Call, children, type Expr, keywordValue, pairsOf, type Try } from '../../elixir/ir';
import { OutOfSteps, withSeparateBudget } from '../../elixir/step-budget';
import { noteCap } from '../../incremental/caps';
import { functionsWhere, knownBehaviours, libraryModuleOf, modulesWithEffect, splitName } from '../../libraries/functions';
import { libraries } from '../../libraries/index';
import type { Range } from '../../text/positions';
import { bindingOf, boundTo, parameterIndexOf } from '../values/bindings';
import { definitionOf, inputsOf, resultsOf } from '../values/data-flow';
import { constantOf, evaluate, numberOf } from '../values/evaluation/evaluate';
import type { Value } from '../values/evaluation/value';
import { isIneffectiveLockCall } from '../values/lock-arguments';
import { mayMatch } from '../values/pattern-matching';
import { defaultProcessNameOf, stateAccessOf } from '../values/process-state';
import { writtenTtlOf } from './entry-ttl';

export interface FileSummary {
  readonly path: string;
  readonly functions: readonly Summary[];
  readonly modules: readonly ModuleSummary[];
  /** Whether the file has a syntax error or is too complex, so that functions and calls may be missing. */
  readonly broken: boolean;
}

export interface ModuleSummary {
  readonly name: string;
  readonly behaviours: readonly string[];
  readonly imports: ModuleDef['imports'];
  readonly inherited: ModuleDef['inherited'];
  /** Whether the module is a database schema. */
  readonly schema: boolean;
  /** Whether the module has an unknown `use` or behaviour, which may call any of its functions. */
  readonly hasUnknownCallbacks: boolean;
  /** `use Module`, with its options where they are constants. */
  readonly uses: readonly { readonly module: string; readonly options: ConstantOptions }[];
}

export interface Summary {
  readonly path: string;
  readonly module: string;
  readonly name: string;
  readonly arity: number;
  readonly minArity: number;
  readonly isPrivate: boolean;
  /** The callback that the function implements, such as `GenServer.handle_info/2`. */
  readonly callback?: string;
  /** The behaviour that calls the function: declared, or inferred from its arity or a parameter such as `conn`. */
  readonly behaviour?: string;
  /** The tag that each parameter of each clause matches: `:refresh`, or `:DOWN` for `{:DOWN, ref, …}`. Undefined for any other pattern. */
  readonly heads: readonly (readonly (string | undefined)[])[];
  /** The function's calls, clause by clause. Calls in arguments come before the call that receives them. */
  readonly steps: readonly Step[];
  /** The Elixir modules that the function mentions, except `utilityModules`. */
  readonly names: readonly string[];
  /** The return value, if the function has only one and it is a constant or a string template. */
  readonly answer?: ValueSummary;
  /** The ranges of the name and of each step. Kept separate, so that moving code leaves the rest of the summary unchanged. */
  readonly places: { readonly name: Range; readonly steps: readonly Range[] };
}

/** A call that the function makes. */
export interface Step {
  /** The callee, such as `Cachex.del` or `Shop.Tenants.update`. */
  readonly calls: string;
  readonly arity: number;
  readonly args: readonly ValueSummary[];
  /**
   * The enclosing constructs, outermost first: functions whose callback or block contains the call, `catch` for a `try` that catches exits,
   * and `rescue` for one that handles errors.
   */
  readonly under: readonly string[];
  /** Whether the call is a lock or transaction that gives no mutual exclusion. Such a call never appears in `under`. */
  readonly isIneffectiveLock?: boolean | undefined;
  /** The calling module, for resolving an unqualified name. */
  readonly within?: string;
  /** The index of the function clause that contains the call. */
  readonly clause: number;
}

/** A call in a function of the project. */
export interface CallSite {
  readonly function: Summary;
  /** The index into `function.steps`. */
  readonly at: number;
}

/** An abstract description of an argument or return value. */
export interface ValueSummary {
  /** The value if it is an atom, module, number or string. For a tuple, its first element. */
  readonly constant?: string;
  /** The parameter's index, if the value is a parameter of the function. */
  readonly parameter?: number;
  /** An interpolated string, such as `room:{id}:*`. `{0}` is the first parameter, `{id}` an `.id` field, and `*` any other dynamic part. */
  readonly template?: string;
  /** The size of a tuple. `first` is the parameter index of its first element, if that is a parameter. */
  readonly size?: number;
  readonly first?: number;
  /** The inputs of the value: parameter indexes, and the names of functions whose results it uses. */
  readonly from: readonly (number | string)[];
  /** The remote function whose result this is. `struct` is the module of a struct literal. */
  readonly answerOf?: string;
  readonly struct?: string;
  /** The entries of a keyword list, or of the options at the end of a tuple that a closure returns. */
  readonly options?: ConstantOptions;
  /** The time to live that an argument gives to a cache entry, and the option that holds it. */
  readonly ttl?: Pick<ValueSummary, 'constant' | 'parameter'> & { readonly option: string };
  /** Whether a tuple or map carries only ids and constants, and no other data: `{:changed, user.id}`. */
  readonly onlyNames?: boolean;
}

/** Option values by key; undefined if the value is not a constant. */
export type ConstantOptions = Readonly<Record<string, string | undefined>>;

export function summarise(file: FileFacts): FileSummary {
  try {
    return withSeparateBudget(() => ({
      path: file.path,
      broken: file.broken,
      modules: file.modules.map(({ name, schema, uses, behaviours, imports, inherited }) => ({
        name,
        behaviours,
        schema,
        imports,
        inherited,
        hasUnknownCallbacks: [...uses.map(({ module }) => module), ...behaviours].some((module) => !knownBehaviours.has(module)),
        uses: uses.map(({ module, options }) => ({ module, options: optionsOf(file, options) })),
      })),
      functions: [
        ...file.modules.flatMap((module) => module.functions.filter(isFunction).map((def) => summariseFunction(file, def))),
        summariseTopLevelCode(file),
      ],
    }));
  } catch (error) {
    if (!(error instanceof OutOfSteps)) throw error;
    noteCap(`${file.path} is too complex to follow calls into it`);
    return { path: file.path, broken: true, modules: [], functions: [] };
  }
}

const isFunction = ({ kind }: FunctionDef): boolean => kind === 'def' || kind === 'defp' || kind === 'defdelegate';

export function summariseFunction(file: FileFacts, def: FunctionDef): Summary {
  const { module } = def;
  const steps: Step[] = [];
  const names = new Set<string>();
  const ranges: Range[] = [];
  for (const [clause, { clause: code }] of def.clauses.entries()) {
    const add = ({ calls, arity, args, under, isIneffectiveLock }: Omit<Step, 'clause'>, range: Range): void => {
      steps.push({ calls, arity, args, under, isIneffectiveLock, clause, within: module.name });
      ranges.push(range);
    };
    collectSteps(file, code.body, [], add);
    for (const e of exprsIn(file, def.clauses[clause] as FunctionClause)) {
      const name = e.kind === 'alias' ? e.name : e.kind === 'call' ? e.module : undefined;
      if (name !== undefined && !utilityModules.has(name) && /^[A-Z]/.test(name)) names.add(name);
    }
  }
  const [result, ...others] = collect(def.clauses, ({ clause }) => resultsOf(clause.body));
  const behaviour = def.clauses.map(behaviourOf).find((each) => each !== undefined);
  const answer = result && others.length === 0 ? summariseValue(file, result) : undefined;
  return {
    path: file.path,
    module: module.name,
    name: def.name,
    arity: def.arity,
    minArity: def.minArity,
    isPrivate: def.kind === 'defp',
    ...(def.callback !== undefined && { callback: def.callback }),
    ...(behaviour !== undefined && { behaviour }),
    heads: def.clauses.map(({ clause }) => clause.patterns.map(patternTagOf)),
    steps,
    names: [...names],
    ...(answer && (answer.constant ?? answer.template) !== undefined && { answer }),
    // Copy the ranges, so that no rule can compare them by identity: the file may be parsed again.
    places: { name: { ...def.nameRange }, steps: ranges.map(({ start, end }) => ({ start, end })) },
  };
}

function behaviourOf({ def, clause }: FunctionClause): string | undefined {
  const byArity = def.module.behaviours.find((name) => def.kind === 'def' && knownBehaviours.get(name)?.anyOfArity === def.arity);
  return byArity ?? (def.callback && splitName(def.callback).module) ?? clause.patterns.map(behaviourFromParameter).find(Boolean);
}

/** Infers a behaviour from a parameter that is typical of its callbacks, such as `conn`. */
export function behaviourFromParameter(pattern: Expr | undefined): string | undefined {
  if (pattern?.kind === 'match') return behaviourFromParameter(pattern.pattern) ?? behaviourFromParameter(pattern.value);
  const named = pattern?.kind === 'map' ? pattern.struct : pattern;
  return named?.kind === 'alias' || named?.kind === 'variable' ? behaviourByParameter.get(named.name) : undefined;
}

const behaviourByParameter = new Map(
  [...knownBehaviours].flatMap(([name, { takes }]) => Object.values(takes ?? {}).map((each) => [each, name])),
);

/** Summarises the code outside functions as one function with an empty name: a script, or a router's `get "/stock" do … end`. */
function summariseTopLevelCode(file: FileFacts): Summary {
  const steps: Step[] = [];
  const ranges: Range[] = [];
  for (const code of [file.script, ...file.modules.flatMap(({ body }) => body)]) {
    collectSteps(file, code, [], (step, range) => {
      steps.push({ ...step, clause: 0 });
      ranges.push(range);
    });
  }
  const name = { start: 0, end: 0 };
  const places = { name, steps: ranges };
  return { path: file.path, module: '', name: '', arity: 0, minArity: 0, isPrivate: true, heads: [[]], steps, names: [], places };
}

/** Modules with no effects that matter to rules, apart from running callbacks. Summaries omit their calls, except a few such as `send`. */
export const utilityModules: ReadonlySet<string> = new Set([
  ...'Access Atom Base Date DateTime Enum Float Integer IO Kernel Keyword List Logger Map MapSet NaiveDateTime'.split(' '),
  ...'Path Range Regex Stream String Time Tuple URI'.split(' '),
  ...libraries.flatMap(({ pureModules = [] }) => pureModules),
]);

const importedLibraryFunctions = new Map(functionsWhere(({ isImported }) => isImported).map((full) => [splitName(full).name, full]));

/** Returns the callee's name: `App.Store.get`, `repo.get` on a variable, `endpoint.subscribe` on `socket.endpoint`, otherwise `?.get`. */
function calleeNameOf({ module, receiver, name }: Call): string {
  if (module !== undefined) return `${module}.${name}`;
  if (!receiver) return importedLibraryFunctions.get(name) ?? name;
  const isNamed = receiver.kind === 'variable' || (receiver.kind === 'field' && libraryModuleOf(receiver.name) !== receiver.name);
  return `${isNamed ? receiver.name : '?'}.${name}`;
}

type AddStep = (step: Omit<Step, 'clause'>, range: Range) => void;

function collectSteps(file: FileFacts, e: Expr, under: readonly string[], add: AddStep): void {
  switch (e.kind) {
    case 'atom':
    case 'alias':
    case 'variable':
      return;
    case 'pair':
      collectSteps(file, e.key, under, add);
      collectSteps(file, e.value, under, add);
      return;
    case 'call': {
      const isPlain = e.module !== undefined && utilityModules.has(e.module) && !/^(?:spawn|send|random|apply$)/.test(e.name);
      if (e.receiver) collectSteps(file, e.receiver, under, add);
      const isIneffectiveLock = isIneffectiveLockCall(file, e);
      const name = isPlain ? '' : calleeNameOf(e);
      const inside = isPlain || isIneffectiveLock ? under : [...under, name];
      for (const arg of e.args) {
        if (arg.kind === 'fn') for (const clause of arg.clauses) collectSteps(file, clause.body, inside, add);
        else if (arg.kind === 'capture') addCapture(arg, inside, add);
        else collectSteps(file, arg, under, add);
      }
      for (const block of e.blocks ?? []) collectSteps(file, block, inside, add);
      addStateAccess(file, e, under, add);
      if (isPlain) return;
      const args = e.args.map((arg, at) =>
        summariseArgument(file, at === 0 && e.module === 'GenServer' ? defaultProcessNameOf(file, arg) : arg),
      );
      add({ calls: name, arity: e.args.length, args, under, isIneffectiveLock }, e.callee);
      const given = mfaArgumentOf(e.module?.endsWith('rpc') ? e.args.map((arg) => defaultProcessNameOf(file, arg)) : e.args);
      if (given) add({ ...given, args: given.args.map((arg) => summariseValue(file, arg)), under: inside }, e.callee);
      return;
    }
    case 'access':
      addStateAccess(file, e, under, add);
      break;
    case 'capture':
      addCapture(e, under, add);
      return;
    case 'tuple': {
      // A child specification: `{Cachex, name: :users}`.
      const [module, options] = e.items;
      if (module?.kind === 'alias' && options?.kind === 'list' && e.items.length === 2) {
        add({ calls: `${module.name}.start_link`, arity: 1, args: [summariseValue(file, options)], under }, module.range);
      }
      break;
    }
    case 'try':
      collectSteps(file, e.body, [...under, ...handlersOf(e)], add);
      for (const clause of [...e.rescue, ...e.catch, ...e.otherwise]) collectSteps(file, clause.body, under, add);
      if (e.after) collectSteps(file, e.after, under, add);
      return;
  }
  for (const child of children(e)) collectSteps(file, child, under, add);
}

function addStateAccess(file: FileFacts, e: Expr, under: readonly string[], add: AddStep): void {
  const access = stateAccessOf(file, e);
  if (!access) return;
  const args = [{ constant: access.state, from: [] }, ...access.args.map((arg) => summariseValue(file, arg))];
  add({ calls: `GenServer.State.${access.name}`, arity: args.length, args, under }, access.range);
}

function handlersOf(e: Try): readonly string[] {
  const takes = (what: string) => e.catch.some(({ patterns: [kind, reason] }) => reason && mayMatch(kind, what));
  return [...(takes('exit') ? ['catch'] : []), ...(e.rescue.length > 0 || takes('error') ? ['rescue'] : [])];
}

function addCapture({ module, name, arity, range }: Expr & { kind: 'capture' }, under: readonly string[], add: AddStep): void {
  if (module !== undefined && !utilityModules.has(module)) add({ calls: `${module}.${name}`, arity, args: [], under }, range);
}

/** Returns the call that is passed as module, function and arguments: `:erpc.multicall(nodes, Module, :function, [a, b])`. */
function mfaArgumentOf(
  args: readonly Expr[],
): { readonly calls: string; readonly arity: number; readonly args: readonly Expr[] } | undefined {
  const at = args.findIndex(moduleArgumentOf);
  if (at < 0) return undefined;
  const [module, name, list] = args.slice(at);
  if (!module || name?.kind !== 'atom' || list?.kind !== 'list') return undefined;
  return { calls: `${moduleArgumentOf(module)}.${name.value}`, arity: list.items.length, args: list.items };
}

/** Returns the module that an argument names. An atom counts only if it is a cache module, such as `:ets`. */
function moduleArgumentOf(e: Expr): string | undefined {
  if (e.kind === 'alias') return e.name;
  return e.kind === 'atom' && cacheModules.has(`:${e.value}`) ? `:${e.value}` : undefined;
}

const cacheModules = new Set(modulesWithEffect('clears cache'));

function summariseArgument(file: FileFacts, e: Expr): ValueSummary {
  const [summary, written] = [summariseValue(file, e), writtenTtlOf(file, e)];
  if (!written) return summary;
  const { option, value } = written;
  const constant = leadingConstant(file, value);
  // A parameter of a helper that builds the value is none of the calling function.
  const parameter = functionClauseOf(file, value) === functionClauseOf(file, e) ? parameterIndexOf(file, value) : undefined;
  return { ...summary, ttl: { option, ...(constant !== undefined && { constant }), ...(parameter !== undefined && { parameter }) } };
}

function summariseValue(file: FileFacts, e: Expr): ValueSummary {
  const constant = leadingConstant(file, e);
  const known = constant === undefined ? {} : { constant };
  if (e.kind === 'tuple') {
    const [first] = e.items;
    const parameter = first && parameterIndexOf(file, first);
    const items = { size: e.items.length, ...(parameter !== undefined && { first: parameter }) };
    return withInputs(file, e, { ...known, ...items, onlyNames: carriesOnlyIds(e) });
  }
  if (e.kind === 'map' && !e.struct) return withInputs(file, e, { ...known, onlyNames: carriesOnlyIds(e) });
  if (constant !== undefined) {
    const definition = e.kind === 'variable' ? definitionOf(file, e) : e;
    return definition.kind === 'tuple' ? summariseValue(file, definition) : { constant, from: [] };
  }
  const list = e.kind === 'attribute' || e.kind === 'variable' ? definitionOf(file, e) : e;
  if (list.kind === 'list' && list.items.some(({ kind }) => kind === 'pair'))
    return withInputs(file, e, { options: optionsOf(file, list) });
  if (e.kind === 'fn') {
    // Collect the options that a cache's fallback function returns: `{:commit, value, ttl: 1_000}`.
    const last = e.clauses
      .flatMap(({ body }) => resultsOf(body))
      .flatMap((result) => (result.kind === 'tuple' ? result.items.slice(-1) : []));
    return withInputs(file, e, { options: Object.assign({}, ...last.map((options) => optionsOf(file, options))) });
  }
  const made = e.kind === 'variable' ? (boundTo(file, e) ?? e) : e;
  if (made.kind === 'map' && made.struct?.kind === 'alias') return withInputs(file, e, { struct: made.struct.name });
  if (made.kind === 'call' && !made.local && made.module && !utilityModules.has(made.module))
    return withInputs(file, e, { answerOf: calleeNameOf(made) });
  const parameter = parameterIndexOf(file, e);
  if (parameter !== undefined) return { parameter, from: parameterAndCallInputsOf(file, e) };
  const template = templateOf(file, made);
  return template === undefined ? { from: parameterAndCallInputsOf(file, e) } : { template, from: parameterAndCallInputsOf(file, e) };
}

const isIdField = (e: Expr): boolean => e.kind === 'field' && e.name === 'id';

/** Returns a string's template: `room:{0}` for `"room:#{id}"`. Also follows a local function that builds the string. */
function templateOf(file: FileFacts, e: Expr): string | undefined {
  if (isIdField(e)) return '{id}';
  if (e.kind !== 'string' && !(e.kind === 'binary' && e.operator === '<>') && !(e.kind === 'call' && e.local)) return undefined;
  const value = evaluate(file, e);
  if (value.kind !== 'text') return undefined;
  const shown = (part: Value): string => {
    // In a string that a helper builds, a parameter index could refer to the helper, so it is not used.
    const parameter = e.kind === 'call' ? undefined : parameterIndexOf(file, part.expr);
    if (isIdField(part.expr)) return '{id}';
    return parameter === undefined ? '*' : `{${parameter}}`;
  };
  return value.parts.map((part) => (typeof part === 'string' ? part : shown(part))).join('');
}

const withInputs = (file: FileFacts, e: Expr, term: Omit<ValueSummary, 'from'>): ValueSummary =>
  Object.assign(term, { from: parameterAndCallInputsOf(file, e) });

function carriesOnlyIds(message: Expr): boolean {
  const parts = leafValuesOf(message);
  return parts.some(isId) && parts.every((part) => isId(part) || part.kind === 'atom' || part.kind === 'string');
}

function leafValuesOf(e: Expr): readonly Expr[] {
  if (e.kind === 'tuple') return collect(e.items, leafValuesOf);
  return e.kind === 'map' && !e.struct ? collect(e.pairs, ({ value }) => leafValuesOf(value)) : [e];
}

const isId = (e: Expr): boolean => (e.kind === 'variable' || e.kind === 'field') && /(?:^|_)u?u?id$/.test(e.name);

/** Returns the constant value of `e` or, for a tuple, of its first element. */
function leadingConstant(file: FileFacts, e: Expr, hops = 4): string | undefined {
  const made = definitionOf(file, e, 2);
  if (made.kind === 'binary' ? made.operator === '*' : made.kind === 'call' && made.module === ':timer')
    return numberOf(file, made)?.toString();
  return made.kind === 'tuple' && hops > 0 ? made.items[0] && leadingConstant(file, made.items[0], hops - 1) : constantOf(file, made);
}

function optionsOf(file: FileFacts, e: Expr | undefined): ConstantOptions {
  // Unwrap the `default:` of a record such as `expiration(default: :timer.hours(24))`.
  const inside = (value: Expr) => (value.kind === 'call' ? keywordValue(value.args.at(-1), 'default') : undefined);
  const pairs: [string, string | undefined][] = [];
  for (const { key, value } of pairsOf(e)) if (key.kind === 'atom') pairs.push([key.value, leadingConstant(file, inside(value) ?? value)]);
  return Object.fromEntries(pairs);
}

/**
 * Bounds the inputs that `parameterAndCallInputsOf` visits. The start of a long chain of transformations reveals little about its result.
 */
const maxInputsVisited = 100;

function parameterAndCallInputsOf(file: FileFacts, e: Expr): readonly (number | string)[] {
  const found = new Set<number | string>();
  const parts = new Set([e]);
  for (const each of parts) {
    if (
      each.kind === 'call' &&
      each.module !== undefined &&
      (!utilityModules.has(each.module) || each.name === 'utc_now' || each.name === 'random')
    )
      found.add(`${each.module}.${each.name}`);
    const source = bindingOf(file, each)?.source;
    if (source?.from === 'parameter') found.add(source.index);
    if (parts.size < maxInputsVisited) for (const input of inputsOf(file, each)) parts.add(input);
  }
  return [...found];
}

function patternTagOf(pattern: Expr): string | undefined {
  if (pattern.kind === 'match') return patternTagOf(pattern.pattern) ?? patternTagOf(pattern.value);
  const tag = pattern.kind === 'tuple' ? pattern.items[0] : pattern;
  return tag?.kind === 'atom' ? `:${tag.value}` : undefined;
}
