/** Finds the modules in supervisors' child lists, following variables, list operations and helpers within the file. */

import { bodiesOf, branchEndsOf, definitionOf, directDefinitionsOf } from '../analysis/values/data-flow';
import { type Flow, traceBack } from '../analysis/values/flow/backward';
import { type ValuePart, withPath } from '../analysis/values/flow/parts';
import { collect, type FileFacts, functionsIn, moduleOf, onceFor } from '../elixir/facts';
import { calledName, type Expr, keywordValue, pairsOf, statementsOf, tupleItems } from '../elixir/ir';
import { restartsOnOtherNode, singletonModules } from '../libraries/functions';
import type { Range } from '../text/positions';

export interface Child {
  /** The fully qualified module name. */
  readonly module: string;
  /** The range of the whole child spec. Ranges can nest: that of `{Highlander, Worker}` contains that of `Worker`. */
  readonly range: Range;
}

/** Returns the children of the file's supervisors in source order. Excludes those started dynamically with `start_child`. */
export const childrenIn = onceFor((file: FileFacts): readonly Child[] => {
  const visits = /Supervisor|Application/.test(file.text) ? traceBack(file, childFlow, childListRoots(file)).visits : [];
  const children = visits.flatMap(({ e, path }) => {
    const module = path.length === 0 && specPartsOf(e)?.module;
    return module ? { module, range: e.range } : [];
  });
  return children.sort((a, b) => a.range.start - b.range.start || b.range.end - a.range.end);
});

/** Whether `e` reaches a supervisor of this file. Unlike `childrenIn`, it does not trust a name like `children`. */
export const isSupervised = (file: FileFacts, e: Expr): boolean =>
  traceBack(file, childFlow, supervisedListsIn(file)).visits.some((visit) => visit.e === e);

/** Functions whose first argument is a child list. */
export const childListFunctions: readonly string[] = [
  'Supervisor.start_link',
  'Supervisor.init',
  'Supervisor.Spec.supervise',
  '?.supervise',
];

/** Returns the module that a child spec starts, and its argument. For a map spec or `worker/2`, `argument` is the whole argument list. */
export function specPartsOf(spec: Expr, file?: FileFacts): { readonly module: string; readonly argument: Expr | undefined } | undefined {
  if (spec.kind === 'call' && spec.name === 'child_spec')
    return spec.module && spec.module !== 'Supervisor' ? { module: spec.module, argument: spec.args[0] } : undefined;
  const [written, argument] = moduleAndArguments(spec);
  const module = file && written?.kind === 'attribute' ? definitionOf(file, written) : written;
  return module?.kind === 'alias' ? { module: module.name, argument } : undefined;
}

function moduleAndArguments(spec: Expr): readonly Expr[] {
  if (spec.kind === 'map') return tupleItems(keywordValue(spec, 'start')).filter((_, at) => at !== 1);
  if (spec.kind !== 'call') return spec.kind === 'tuple' ? spec.items : [spec];
  return /^(?:worker|supervisor)$/.test(spec.name) && (spec.module ?? 'Supervisor.Spec') === 'Supervisor.Spec' ? spec.args : [];
}

const traceAsLists = (...lists: readonly (Expr | undefined)[]): readonly ValuePart[] => withPath(lists, ['item']);

const supervisedListsIn = (file: FileFacts): readonly ValuePart[] =>
  childListFunctions.flatMap((name) => file.calls.get(name) ?? []).flatMap(({ args }) => traceAsLists(args[0]));

/** Returns the starting points of the search: arguments to supervisor functions, and variables and functions with names like `children`. */
function childListRoots(file: FileFacts): readonly ValuePart[] {
  const isName = (name: string): boolean => /^(?:\w+_)?(?:children|child_specs|workers)$/.test(name);
  const named = collect(file.exprs, (e) => (e.kind === 'match' && e.pattern.kind === 'variable' && isName(e.pattern.name) ? e.value : []));
  const returned = functionsIn(file).flatMap((def) => {
    if (isName(def.name)) return traceAsLists(...bodiesOf(def));
    return withPath(def.name === 'child_spec' ? bodiesOf(def).filter((body) => startsOtherModule(body, def.module.name)) : [], []);
  });
  return [...supervisedListsIn(file), ...traceAsLists(...named), ...returned];
}

/** Whether a `child_spec` body starts a different module. A spec for the module itself is no evidence that anything starts it. */
function startsOtherModule(body: Expr, module: string): boolean {
  const last = statementsOf(body).at(-1);
  const started = last?.kind === 'map' ? moduleAndArguments(last)[0] : last?.kind === 'call' && last.args[0];
  return !!started && started.kind === 'alias' && started.name !== module;
}

/**
 * Data flow rules for child lists. Unlike the default rules, they flatten nested lists and assume that a helper's result includes its list
 * arguments.
 */
const childFlow: Flow<never> = {
  limit: Number.POSITIVE_INFINITY,
  through(file, e, path) {
    // Follow every value assigned to a module attribute, since it may be set in branches or accumulate.
    const written = e.kind === 'attribute' ? moduleOf(file, e)?.attributes.get(e.name) : undefined;
    const values = written ?? branchEndsOf(e) ?? directDefinitionsOf(file, e);
    return [...withPath(values, path), ...(path.length > 0 ? partsOfList(e, values.length > 0) : partsOfChild(e))];
  },
};

function partsOfList(e: Expr, isDefinedHere: boolean): readonly ValuePart[] {
  if (e.kind === 'list') return [...withPath(e.items, []), ...traceAsLists(e.tail)];
  if (e.kind === 'binary') return e.operator === '&&' || e.operator === 'and' ? traceAsLists(e.right) : traceAsLists(e.left, e.right);
  if (e.kind === 'for') return withPath([e.body], []);
  if (e.kind !== 'call' || !(isDefinedHere || isListCall(e) || (e.piped && e.local))) return [];
  return e.args.flatMap((arg) => (arg.kind === 'fn' ? arg.clauses.map(({ body }): ValuePart => [body, []]) : traceAsLists(arg)));
}

/** Whether this is an `Enum`, `List` or `++` call, which is assumed to build a list from its arguments. */
const isListCall = (e: Expr): boolean => e.kind === 'call' && (e.module === 'Enum' || e.module === 'List' || calledName(e) === 'Kernel.++');

function partsOfChild(e: Expr): readonly ValuePart[] {
  if (e.kind === 'list' || e.kind === 'for' || isListCall(e)) return traceAsLists(e);
  if (e.kind === 'binary') return e.operator === '++' ? traceAsLists(e) : withPath([e.right], []);
  if (e.kind === 'call') return calledName(e) === 'Supervisor.child_spec' ? withPath([e.args[0]], []) : [];
  const [module, argument] = e.kind === 'tuple' ? e.items : [];
  if (module?.kind !== 'alias' || !argument) return [];
  // Follow a `children:` option only for known libraries. An unknown module could run them on any node.
  const keys = singletonModules.includes(module.name) || restartsOnOtherNode(module.name) ? /^child(?:_spec|ren)?$/ : /^child(?:_spec)?$/;
  const inside = pairsOf(argument).flatMap(({ key, value }) => (key.kind === 'atom' && keys.test(key.value) ? value : []));
  return withPath(singletonModules.includes(module.name) && inside.length === 0 ? [argument] : inside, []);
}
