/** The facts of one file: plain data that rules read. Questions about where values come from are in `core/analysis/values`. */

import { answerOf, type Memo, memoOf } from '../incremental/reads';
import { knownBehaviours } from '../libraries/functions';
import type { Range } from '../text/positions';
import type { Call, Capture, Clause, Expr } from './ir';
import type { Brought } from './scope';
import { step } from './step-budget';

/** `:rpc.call/4`, `GenServer.multi_call/3`; without the arity, any. */
export type Mfa = string;

export interface FileFacts {
  /** With `/`, as the host names it: relative to the project's root where there is one. */
  readonly path: string;
  readonly text: string;
  /** Every module of the file, nested ones included, in the order of their `defmodule`. */
  readonly modules: readonly ModuleDef[];
  /** Code outside of any module: configuration, scripts, `mix.exs` around its module. */
  readonly script: Expr;
  readonly comments: readonly Comment[];
  /** Calls by `Module.function`, in the order of the text; calls of unknown module are under `?.function`. */
  readonly calls: ReadonlyMap<string, readonly Call[]>;
  /** `&Mod.fun/arity` by `Module.function`. */
  readonly captures: ReadonlyMap<string, readonly Capture[]>;
  /** By `Expr.id`: the id of the expression that directly holds it; -1 at the top of a function clause, module body or script. */
  readonly parents: Int32Array;
  /** Every expression, to go through them: to read this costs as many steps as there are. One of them is found with `byId`. */
  readonly exprs: readonly Expr[];
  readonly byId: readonly Expr[];
  /** By the id of a top expression (function clause or attribute value): the function clause it belongs to. */
  readonly owners: ReadonlyMap<number, FunctionClause>;
  /** The parser had to skip something: absence proves nothing here. */
  readonly broken: boolean;
  /** Offset of the first syntax error. */
  readonly errorAt?: number | undefined;
  /** Offset of the first expression that is nested too deeply to be read. */
  readonly tooDeepAt?: number | undefined;
}

/** What was lowered at once: the ids of its expressions are dense. */
export interface Part {
  readonly ids: Range;
}

export interface ModuleDef extends Part {
  /** Full name: `App.Cluster.Leader`. */
  readonly name: string;
  readonly range: Range;
  readonly nameRange: Range;
  /** `use Module, options`. */
  readonly uses: readonly { readonly module: string; readonly options?: Expr; readonly range: Range }[];
  /** From `@behaviour`, and from the `use`d modules whose behaviour is known (`use GenServer`). */
  readonly behaviours: readonly string[];
  /** Every write of each attribute, in order. */
  readonly attributes: ReadonlyMap<string, readonly Expr[]>;
  readonly functions: readonly FunctionDef[];
  /** Keys of `defstruct`, with their default where one is written. */
  readonly struct?: ReadonlyMap<string, Expr | undefined>;
  /** Its fields are rows of a database. */
  readonly schema: boolean;
  readonly imports: Brought['imports'];
  /** The aliases that its own body makes. */
  readonly aliases: Brought['aliases'];
  /** The functions that macros of the project define in it. */
  readonly inherited: Brought['functions'];
  /** Expressions in the module's body outside of functions: macro calls with blocks, attribute writes. */
  readonly body: readonly Expr[];
}

export interface FunctionDef {
  readonly module: ModuleDef;
  readonly name: string;
  /** The number of parameters as written; defaults make the function callable with fewer, down to `minArity`. */
  readonly arity: number;
  readonly minArity: number;
  readonly kind: 'def' | 'defp' | 'defmacro' | 'defmacrop' | 'defdelegate' | 'defguard';
  readonly clauses: readonly FunctionClause[];
  /** `GenServer.handle_call/3`, when the module has that behaviour and the name and arity fit. */
  readonly callback?: string;
  readonly nameRange: Range;
}

export interface FunctionClause extends Part {
  readonly def: FunctionDef;
  /** Patterns (with defaults removed), guard and body; the range is the whole `def … end`. */
  readonly clause: Clause;
  readonly nameRange: Range;
  /** Default values of the parameters, by index. */
  readonly defaults: ReadonlyMap<number, Expr>;
  /** Written `def f(x), do: …`. */
  readonly oneLine: boolean;
}

export interface Comment {
  readonly range: Range;
  /** With the `#`. */
  readonly text: string;
}

/** The expressions of a module, a function clause or the whole file, in the order of lowering. */
export function exprsIn(file: FileFacts, about: Part | FileFacts): readonly Expr[] {
  if (!('ids' in about)) return about.exprs;
  const { ids } = about;
  step(ids.end - ids.start);
  return file.byId.slice(ids.start, ids.end);
}

export const callsIn = (file: FileFacts, part: Part): readonly Call[] => exprsIn(file, part).filter((e) => e.kind === 'call');

/** Calls to any of the functions, in the order of the text; of the whole file, or of one part of it. */
export function callsTo(file: FileFacts, functions: readonly Mfa[], within?: Part): readonly Call[] {
  const found: Call[] = [];
  for (const mfa of functions) {
    const slash = mfa.lastIndexOf('/');
    const name = slash < 0 ? mfa : mfa.slice(0, slash);
    const arity = slash < 0 ? undefined : Number(mfa.slice(slash + 1));
    const calls = file.calls.get(name) ?? [];
    for (let at = within ? firstFrom(calls, within.ids.start, (call) => call.id) : 0; at < calls.length; at++) {
      const call = calls[at] as Call;
      if (within && call.id >= within.ids.end) break;
      if (arity === undefined || call.args.length === arity) found.push(call);
    }
  }
  step(1 + found.length);
  return functions.length > 1 ? found.sort((a, b) => a.range.start - b.range.start || a.id - b.id) : found;
}

/** The same of a module, without the modules within it. */
export const ownCallsTo = (file: FileFacts, functions: readonly Mfa[], module: ModuleDef): readonly Call[] =>
  callsTo(file, functions, module).filter((call) => moduleOf(file, call) === module);

/** The index of the first item whose key is not below `least`; they are in the order of their keys. */
export function firstFrom<Item>(items: readonly Item[], least: number, keyOf: (item: Item) => number): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (keyOf(items[middle] as Item) < least) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The expression that directly holds `e`, or undefined at the top of a function clause, a module's body or the script. */
export function parentOf(file: FileFacts, e: Expr): Expr | undefined {
  step();
  const id = file.parents[e.id];
  return id === undefined || id < 0 ? undefined : file.byId[id];
}

/** What holds `e`, innermost first. */
export function* ancestorsOf(file: FileFacts, e: Expr): Generator<Expr> {
  for (let at = parentOf(file, e); at; at = parentOf(file, at)) yield at;
}

/** The innermost expression of one of the kinds that holds `e`. */
export function enclosing<Kind extends Expr['kind']>(
  file: FileFacts,
  e: Expr,
  ...kinds: readonly Kind[]
): Extract<Expr, { kind: Kind }> | undefined {
  for (const above of ancestorsOf(file, e)) if (kinds.includes(above.kind as Kind)) return above as Extract<Expr, { kind: Kind }>;
  return undefined;
}

/** Each expression around `e`, innermost first, with its part that is or holds `e`. */
export function* stepsUpFrom(file: FileFacts, e: Expr): Generator<readonly [above: Expr, below: Expr]> {
  for (let below = e, above = parentOf(file, e); above; below = above, above = parentOf(file, above)) yield [above, below];
}

export const isInGuard = (file: FileFacts, e: Expr): boolean =>
  [...stepsUpFrom(file, e)].some(([above, below]) => above.kind === 'clause' && above.guard === below);

/** Within `&(…)`, which takes neither a second statement nor another capture. */
export const isInCapture = (file: FileFacts, e: Expr): boolean =>
  [...ancestorsOf(file, e)].some((above) => above.kind === 'fn' && above.capture);

/** The function clause in which `e` stands; undefined in a module's body or a script. */
export function functionClauseOf(file: FileFacts, e: Expr): FunctionClause | undefined {
  step();
  return placesOf(file).clauses[e.id];
}

/** By `Expr.id`. */
interface Places {
  readonly clauses: readonly (FunctionClause | undefined)[];
  readonly modules: readonly (ModuleDef | undefined)[];
}

const placesOf = onceFor((file: FileFacts): Places => {
  const clauses = new Array<FunctionClause | undefined>(file.byId.length).fill(undefined);
  const modules = new Array<ModuleDef | undefined>(file.byId.length).fill(undefined);
  // Modules come before those within them, and clauses after those within them.
  for (const module of file.modules) modules.fill(module, module.ids.start, module.ids.end);
  for (const clause of [...file.owners.values()].reverse()) clauses.fill(clause, clause.ids.start, clause.ids.end);
  return { clauses, modules };
});

/** Whether the functions of the module are callbacks of a process. */
export function isProcess(module: ModuleDef): boolean {
  return module.behaviours.some((behaviour) => knownBehaviours.get(behaviour)?.isProcess);
}

/** The innermost module that holds `e`. */
export function moduleOf(file: FileFacts, e: Expr): ModuleDef | undefined {
  step();
  return placesOf(file).modules[e.id];
}

const modulesByName = onceFor((file: FileFacts) => groupBy(file.modules, (module) => module.name));

/** Of modules with one name the first counts. */
export function findModule(file: FileFacts, name: string | undefined): ModuleDef | undefined {
  return name === undefined ? undefined : modulesByName(file).get(name)?.[0];
}

const functionsByName = onceFor((module: ModuleDef) => groupBy(module.functions, (def) => def.name));

/** The module's own function that takes `arity` arguments. */
export function findFunction(module: ModuleDef, name: string, arity: number): FunctionDef | undefined {
  step();
  return functionsByName(module)
    .get(name)
    ?.find((def) => def.minArity <= arity && arity <= def.arity);
}

export const functionsIn = (file: FileFacts): readonly FunctionDef[] => file.modules.flatMap(({ functions }) => functions);

/** `App.Store.get`. */
export const fullNameOf = ({ module, name }: FunctionDef): string => `${module.name}.${name}`;

/** The same question, answered once for each file, module or function clause that it is about; what else is given must follow from that. */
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
  // The cache knows a function by its source.
  return Object.assign(remembering, { toString: () => String(answer) });
}

/** The atoms that stand in a module, by their text. */
export const atomsIn = onceFor(
  (module: ModuleDef, file: FileFacts): ReadonlySet<string> =>
    new Set(exprsIn(file, module).flatMap((e) => (e.kind === 'atom' ? [e.value] : []))),
);

const byStart = onceFor((file: FileFacts) => groupBy(file.exprs, ({ range }) => range.start));

/** The expressions that cover exactly this text. */
export function exprsAt(file: FileFacts, { start, end }: Range): readonly Expr[] {
  return (
    byStart(file)
      .get(start)
      ?.filter(({ range }) => range.end === end) ?? []
  );
}

const byCallee = onceFor((file: FileFacts) => groupBy([...file.calls.values()].flat(), ({ callee }) => callee.start));

/** The calls whose name begins at an offset. */
export const callsAt = (file: FileFacts, start: number): readonly Call[] => byCallee(file).get(start) ?? [];

/** Lists of the items with the same key, in their order. */
export function groupBy<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): ReadonlyMap<Key, readonly Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) addToGroup(groups, keyOf(item), item);
  return groups;
}

export function addToGroup<Key, Item>(groups: Map<Key, Item[]>, key: Key, item: Item): void {
  const group = groups.get(key);
  if (group) group.push(item);
  else groups.set(key, [item]);
}

/** `items.flatMap(find)`, for long lists and hot paths: in Node 20 that takes several times as long. */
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
