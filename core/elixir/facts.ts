/**
 * The facts of one file (its modules, functions, calls and IR), and the basic queries that rules run on them.
 * To find out where a value comes from, use `core/analysis/values`.
 */

import { answerOf, type Memo, memoOf } from '../incremental/reads';
import { knownBehaviours } from '../libraries/functions';
import { addToGroup, groupBy } from '../text/collections';
import type { Range } from '../text/positions';
import type { Call, Capture, Clause, Expr } from './ir';
import type { UseExpansion } from './scope';
import { countSteps } from './step-budget';

export { addToGroup, groupBy };

/** A function as `Module.function/arity`, such as `:rpc.call/4`. Without `/arity`, it matches every arity. */
export type Mfa = string;

export interface FileFacts {
  /** The file's path with `/` separators, relative to the project's root if there is one. */
  readonly path: string;
  readonly text: string;
  /** Every module of the file, nested ones included, in the order of their `defmodule`. */
  readonly modules: readonly ModuleDef[];
  /** The code outside any module, as in a config file or a script. */
  readonly script: Expr;
  readonly comments: readonly Comment[];
  readonly declarations: readonly Declaration[];
  /** All calls, keyed by `Module.function` and ordered by id. If the module is unknown, the key is `?.function`. */
  readonly calls: ReadonlyMap<string, readonly Call[]>;
  /** All captures of the form `&Mod.fun/arity`, keyed by `Module.function`. */
  readonly captures: ReadonlyMap<string, readonly Capture[]>;
  /** Maps an `Expr.id` to its parent's id, or to -1 at the root of a function clause, module body or script. See `parentOf`. */
  readonly parents: Int32Array;
  /** All expressions, for iteration. Each read charges the step budget for the whole array, so use `byId` to look up a single one. */
  readonly exprs: readonly Expr[];
  /** The same array as `exprs`, indexed by `Expr.id`. Reading it costs no steps. */
  readonly byId: readonly Expr[];
  /**
   * Maps the id of a root expression (a function's `Clause`, or a parameter's default value) to its function clause. For any other
   * expression, use `functionClauseOf`.
   */
  readonly owners: ReadonlyMap<number, FunctionClause>;
  /** Whether the parser had to skip some code. If so, a rule cannot conclude that something is missing from the file. */
  readonly broken: boolean;
  /** Offset of the first syntax error. */
  readonly errorAt?: number | undefined;
  /** Offset of the first expression that is nested too deeply to analyse. */
  readonly tooDeepAt?: number | undefined;
}

/** A module or function clause. Its expressions have consecutive ids, from `ids.start` up to but excluding `ids.end`. */
export interface CodeUnit {
  readonly ids: Range;
}

export interface ModuleDef extends CodeUnit {
  /** The full name, such as `App.Cluster.Leader`. */
  readonly name: string;
  readonly range: Range;
  readonly nameRange: Range;
  /** The module's `use Module, options` directives. */
  readonly uses: readonly { readonly module: string; readonly options?: Expr; readonly range: Range }[];
  /** The behaviours declared with `@behaviour`, or implied by a known `use` such as `use GenServer`. */
  readonly behaviours: readonly string[];
  /** The values assigned to each module attribute, in source order. */
  readonly attributes: ReadonlyMap<string, readonly Expr[]>;
  readonly functions: readonly FunctionDef[];
  /** Keys of `defstruct`, with their default where one is written. */
  readonly struct?: ReadonlyMap<string, Expr | undefined>;
  /** Whether the module appears to define a database schema: it uses a `….Schema` module, or calls a macro such as Ecto's `schema`. */
  readonly schema: boolean;
  readonly imports: UseExpansion['imports'];
  /** The aliases declared in the module's own body. */
  readonly aliases: UseExpansion['aliases'];
  /** The functions that the project's macros inject into this module. */
  readonly inherited: UseExpansion['functions'];
  /** Expressions in the module's body outside of functions: macro calls with blocks, attribute writes. */
  readonly body: readonly Expr[];
}

/** A function or macro, with all clauses of one name and arity. */
export interface FunctionDef {
  readonly module: ModuleDef;
  readonly name: string;
  /** The number of parameters as written; defaults make the function callable with fewer, down to `minArity`. */
  readonly arity: number;
  readonly minArity: number;
  /** Default values of the parameters by index, also those of a head without a body. */
  readonly defaults: ReadonlyMap<number, Expr>;
  readonly kind: 'def' | 'defp' | 'defmacro' | 'defmacrop' | 'defdelegate' | 'defguard';
  readonly clauses: readonly FunctionClause[];
  /** The behaviour callback that this function implements, such as `GenServer.handle_call/3`. */
  readonly callback?: string;
  readonly nameRange: Range;
}

export interface FunctionClause extends CodeUnit {
  readonly def: FunctionDef;
  /** Patterns (with defaults removed), guard and body; the range is the whole `def … end`. */
  readonly clause: Clause;
  readonly nameRange: Range;
  /** The default values written in this clause, by index. */
  readonly defaults: ReadonlyMap<number, Expr>;
  /** Whether the clause uses the keyword form, `def f(x), do: …`. */
  readonly oneLine: boolean;
}

/** A directive, type spec, annotation or piece of documentation. These are not expressions. */
export interface Declaration {
  /** `alias`, `import`, `require`, `use`, or an attribute such as `@spec`. */
  readonly keyword: string;
  /** The first name after the keyword: a directive's module in full, the function of a `@spec`, the `true` of `@impl true`. Or empty. */
  readonly subject: string;
  readonly range: Range;
}

export interface Comment {
  readonly range: Range;
  /** The comment's text, including the `#`. */
  readonly text: string;
}

/** Returns the expressions of a module, a function clause or the whole file, ordered by id. */
export function exprsIn(file: FileFacts, about: CodeUnit | FileFacts): readonly Expr[] {
  if (!('ids' in about)) return about.exprs;
  const { ids } = about;
  countSteps(ids.end - ids.start);
  return file.byId.slice(ids.start, ids.end);
}

export const callsIn = (file: FileFacts, part: CodeUnit): readonly Call[] => exprsIn(file, part).filter((e) => e.kind === 'call');

/**
 * Returns the calls to any of `functions`, ordered by id for one function and by position for several. `within` limits the search to a
 * module or function clause.
 */
export function callsTo(file: FileFacts, functions: readonly Mfa[], within?: CodeUnit): readonly Call[] {
  const found: Call[] = [];
  for (const mfa of functions) {
    const slash = mfa.lastIndexOf('/');
    const name = slash < 0 ? mfa : mfa.slice(0, slash);
    const arity = slash < 0 ? undefined : Number(mfa.slice(slash + 1));
    const calls = file.calls.get(name) ?? [];
    for (let at = within ? lowerBoundIndex(calls, within.ids.start, (call) => call.id) : 0; at < calls.length; at++) {
      const call = calls[at] as Call;
      if (within && call.id >= within.ids.end) break;
      if (arity === undefined || call.args.length === arity) found.push(call);
    }
  }
  countSteps(1 + found.length);
  return functions.length > 1 ? found.sort((a, b) => a.range.start - b.range.start || a.id - b.id) : found;
}

/** Like `callsTo` within a module, but excludes its nested modules. */
export const ownCallsTo = (file: FileFacts, functions: readonly Mfa[], module: ModuleDef): readonly Call[] =>
  callsTo(file, functions, module).filter((call) => moduleOf(file, call) === module);

/** Binary search: returns the index of the first item whose key is at least `least`. `items` must be sorted by key. */
export function lowerBoundIndex<Item>(items: readonly Item[], least: number, keyOf: (item: Item) => number): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (keyOf(items[middle] as Item) < least) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the parent of `e`, or undefined at the root of a function clause, module body or script. */
export function parentOf(file: FileFacts, e: Expr): Expr | undefined {
  countSteps();
  const id = file.parents[e.id];
  return id === undefined || id < 0 ? undefined : file.byId[id];
}

/** Yields the expressions that contain `e`, innermost first. */
export function* ancestorsOf(file: FileFacts, e: Expr): Generator<Expr> {
  for (let at = parentOf(file, e); at; at = parentOf(file, at)) yield at;
}

/** Returns the innermost ancestor of `e` that has one of the given kinds. */
export function enclosing<Kind extends Expr['kind']>(
  file: FileFacts,
  e: Expr,
  ...kinds: readonly Kind[]
): Extract<Expr, { kind: Kind }> | undefined {
  for (const above of ancestorsOf(file, e)) if (kinds.includes(above.kind as Kind)) return above as Extract<Expr, { kind: Kind }>;
  return undefined;
}

/** Yields each ancestor of `e`, innermost first, paired with its child on the path to `e`. */
export function* ancestorPairsOf(file: FileFacts, e: Expr): Generator<readonly [above: Expr, below: Expr]> {
  for (let below = e, above = parentOf(file, e); above; below = above, above = parentOf(file, above)) yield [above, below];
}

export const isInGuard = (file: FileFacts, e: Expr): boolean =>
  [...ancestorPairsOf(file, e)].some(([above, below]) => above.kind === 'clause' && above.guard === below);

/** Whether `e` is inside `&(…)`, where Elixir allows neither a second statement nor another capture. */
export const isInCapture = (file: FileFacts, e: Expr): boolean =>
  [...ancestorsOf(file, e)].some((above) => above.kind === 'fn' && above.capture);

/** Returns the function clause that contains `e`, or undefined in a module body or script. */
export function functionClauseOf(file: FileFacts, e: Expr): FunctionClause | undefined {
  countSteps();
  return enclosingDefinitionsOf(file).clauses[e.id];
}

/** The innermost function clause and module around each expression, indexed by `Expr.id`. */
interface EnclosingDefinitions {
  readonly clauses: readonly (FunctionClause | undefined)[];
  readonly modules: readonly (ModuleDef | undefined)[];
}

const enclosingDefinitionsOf = onceFor((file: FileFacts): EnclosingDefinitions => {
  const clauses = new Array<FunctionClause | undefined>(file.byId.length).fill(undefined);
  const modules = new Array<ModuleDef | undefined>(file.byId.length).fill(undefined);
  // Fill from the outside in, so that the innermost wins. Modules are listed outermost first, but clauses innermost first.
  for (const module of file.modules) modules.fill(module, module.ids.start, module.ids.end);
  for (const clause of [...file.owners.values()].reverse()) clauses.fill(clause, clause.ids.start, clause.ids.end);
  return { clauses, modules };
});

/** Whether the module implements a process behaviour, such as `GenServer`. */
export function isProcess(module: ModuleDef): boolean {
  return module.behaviours.some((behaviour) => knownBehaviours.get(behaviour)?.isProcess);
}

/** Returns the innermost module that contains `e`. */
export function moduleOf(file: FileFacts, e: Expr): ModuleDef | undefined {
  countSteps();
  return enclosingDefinitionsOf(file).modules[e.id];
}

const modulesByName = onceFor((file: FileFacts) => groupBy(file.modules, (module) => module.name));

/** Returns the first module in the file with this full name. */
export function findModule(file: FileFacts, name: string | undefined): ModuleDef | undefined {
  return name === undefined ? undefined : modulesByName(file).get(name)?.[0];
}

const functionsByName = onceFor((module: ModuleDef) => groupBy(module.functions, (def) => def.name));

/** Returns the module's own function that accepts `arity` arguments, taking defaults into account. */
export function findFunction(module: ModuleDef, name: string, arity: number): FunctionDef | undefined {
  countSteps();
  return functionsByName(module)
    .get(name)
    ?.find((def) => def.minArity <= arity && arity <= def.arity);
}

export const functionsIn = (file: FileFacts): readonly FunctionDef[] => file.modules.flatMap(({ functions }) => functions);

/** Returns the qualified name without the arity, such as `App.Store.get`. */
export const fullNameOf = ({ module, name }: FunctionDef): string => `${module.name}.${name}`;

/**
 * Memoizes a function by the identity of its first argument, typically a file, module or function clause. The other arguments are not part
 * of the cache key, so the first must determine them.
 */
export function onceFor<About extends object, Rest extends unknown[], Answer>(
  answer: (about: About, ...rest: Rest) => Answer,
): (about: About, ...rest: Rest) => Answer {
  const known = new WeakMap<About, Memo<Answer>>();
  const compute = (about: About, rest: Rest): Memo<Answer> => memoOf(() => answer(about, ...rest));
  const remembering = (about: About, ...rest: Rest): Answer => {
    let memo = known.get(about);
    if (!memo) known.set(about, (memo = compute(about, rest)));
    return answerOf(memo);
  };
  // The analysis cache identifies a function by its source text, so expose that of the wrapped function.
  return Object.assign(remembering, { toString: () => String(answer) });
}

/** Returns the values of all atom literals in a module. */
export const atomsIn = onceFor(
  (module: ModuleDef, file: FileFacts): ReadonlySet<string> =>
    new Set(exprsIn(file, module).flatMap((e) => (e.kind === 'atom' ? [e.value] : []))),
);

const exprsByStart = onceFor((file: FileFacts) => groupBy(file.exprs, ({ range }) => range.start));

/** Returns the expressions that have exactly this range. */
export function exprsAt(file: FileFacts, { start, end }: Range): readonly Expr[] {
  return (
    exprsByStart(file)
      .get(start)
      ?.filter(({ range }) => range.end === end) ?? []
  );
}

const callsByCalleeStart = onceFor((file: FileFacts) => groupBy([...file.calls.values()].flat(), ({ callee }) => callee.start));

/** The calls whose name begins at an offset. */
export const callsAt = (file: FileFacts, start: number): readonly Call[] => callsByCalleeStart(file).get(start) ?? [];

/** A replacement for `items.flatMap(find)` on long lists and hot paths. The built-in takes 1.5 times as long. */
export function collect<Item, Found>(items: readonly Item[], find: (item: Item) => Found | readonly Found[]): Found[] {
  const all: Found[] = [];
  for (let at = 0; at < items.length; at++) {
    const found = find(items[at] as Item);
    if (!Array.isArray(found)) all.push(found as Found);
    else for (let each = 0; each < found.length; each++) all.push(found[each]);
  }
  return all;
}

/** The first result that is not undefined; later items are not looked at. */
export function firstFound<Item, Found>(items: Iterable<Item>, find: (item: Item) => Found | undefined): Found | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The text that `range` covers. */
export function textOf(file: FileFacts, range: Range): string {
  return range.text ?? file.text.slice(range.start, range.end);
}
