/** Counts and lists of nodes: of those that are visible now, or written down. */

import { type FileFacts, fullNameOf, functionClauseOf, type ModuleDef, moduleOf, onceFor } from '../../elixir/facts';
import { arrowValuesOf, type Call, calledName, children, type Expr } from '../../elixir/ir';
import { doesAny, libraryFunctionOf } from '../../libraries/functions';
import { gatherNamed } from '../summaries/descriptions';
import { fieldWrites } from '../summaries/field-writes';
import type { Code } from '../summaries/project-code';
import { bindingOf } from '../values/bindings';
import {
  argumentsPassedTo,
  branchEndsOf,
  definitionOf,
  definitionsOf,
  exprsRunBy,
  ingredientsOf,
  reachedFrom,
  resultsOf,
} from '../values/data-flow';
import { evaluate } from '../values/evaluation/evaluate';
import { listOf, lookUp, textOf } from '../values/evaluation/value';
import { counting, filtering, transparent } from '../values/known-functions';
import { allOrigins, type Origin, originsOf } from '../values/origins';
import { namesTag } from '../values/pattern-matching';

/** Whether the value is certainly the number of nodes that `Node.list` names: without this one. */
export function countsNodesWithoutSelf(file: FileFacts, e: Expr): boolean {
  const isOthers = (o: Origin) => o.kind === 'nodes' && o.counted && !o.self && doesAny(o.at, 'lists nodes');
  return allOrigins(originsOf(file, e), isOthers);
}

/** The origins of a number that is certainly a count of the nodes, or processes on nodes, that are visible now; none for any other. */
export function visibleNodesOf(file: FileFacts, e: Expr): readonly Extract<Origin, { readonly kind: 'nodes' }>[] {
  const origins = originsOf(file, e);
  return allOrigins(origins, (o) => o.kind === 'nodes' && o.counted) ? origins.filter((o) => o.kind === 'nodes') : [];
}

/** The call that names the visible nodes from which a list is made, also element by element: `for n <- [node() | Node.list()], do: {:kv, n}`. */
export function visibleNodesBehind(file: FileFacts, list: Expr): Call | undefined {
  // What other nodes answer is theirs, whoever was asked.
  const isRemote = (e: Expr) => e.kind === 'call' && (libraryFunctionOf(e)?.waits || doesAny(e, 'runs on other nodes'));
  const origins = ingredientsOf(file, list, isRemote).flatMap((e) => originsOf(file, e));
  return origins.flatMap((o) => (o.kind === 'nodes' && !o.counted && doesAny(o.at, 'lists nodes') ? o.at : []))[0];
}

/**
 * What makes a list of nodes, or their number, shrink in a partition: `Node.list/0`, a ping that filters them, or their removal on `:nodedown`.
 * Undefined where configured members are part of it.
 */
export function shrinkingSourceOf(file: FileFacts, total: Expr): Expr | undefined {
  const module = total.kind === 'field' ? moduleOf(file, total) : undefined;
  if (total.kind !== 'field' || !module) return findShrinkingSource(file, total);
  // Every read of a field has the same sources.
  const known = shrinkingFieldsIn(module, file);
  if (!known.has(total.name)) known.set(total.name, findShrinkingSource(file, total));
  return known.get(total.name);
}

const shrinkingFieldsIn = onceFor((_module: ModuleDef, _file: FileFacts) => new Map<string, Expr | undefined>());

function findShrinkingSource(file: FileFacts, total: Expr): Expr | undefined {
  // All uses of a field or a variable have the same sources.
  const followed = new Set<unknown>();
  const next = (at: Expr): readonly Expr[] => {
    const name = at.kind === 'field' ? at.name : (bindingOf(file, at) ?? at);
    if (followed.has(name)) return [];
    followed.add(name);
    return sizedBy(file, at);
  };
  for (const e of reachedFrom([total], next)) {
    if (e.kind === 'call' && libraryFunctionOf(e)?.visible) return e;
    const tests = e.kind === 'for' ? e.steps.filter((step) => step.kind !== 'arrow') : isSelection(e) ? e.args.slice(1) : [];
    const probe = exprsRunBy(file, tests).find(isLivenessTest);
    if (probe) return probe;
    if (isRemoval(e) && handlesNodedown(file, e)) return e;
  }
  return undefined;
}

/** The call of another file's function that makes a list of nodes, or their number, shrink in a partition. */
export function shrinkingCallOf(code: Code, file: FileFacts, total: Expr): Call | undefined {
  const shrinks = (name: string, hops: number): boolean => {
    const results = gatherNamed(code, name, sizesIn);
    return results.length > 0 && results.every((each) => each.shrinks || (hops > 0 && each.calls.some((next) => shrinks(next, hops - 1))));
  };
  return sizingCallsOf(file, total).find((call) => shrinks(calledName(call), 1));
}

/** Calls of functions outside of the file whose result decides the size of a value. */
const sizingCallsOf = (file: FileFacts, total: Expr): readonly Call[] =>
  [...reachedFrom([total], (at) => (at.kind === 'field' ? [] : sizedBy(file, at)))]
    .filter((e) => e.kind === 'call')
    .filter((call) => call.module !== undefined && sizedBy(file, call).length === 0);

/** For each clause of a public function, what decides the size of its result. */
const sizesIn = (file: FileFacts): readonly { readonly name: string; readonly shrinks: boolean; readonly calls: readonly string[] }[] =>
  [...file.owners.values()]
    .filter(({ def }) => def.kind === 'def' || def.kind === 'defdelegate')
    .flatMap(({ def, clause }) =>
      resultsOf(clause.body).map((result) => ({
        name: fullNameOf(def),
        shrinks: shrinkingSourceOf(file, result) !== undefined,
        calls: sizingCallsOf(file, result).map(calledName),
      })),
    );

const isSelection = (e: Expr): e is Call => /^Enum\.(?:filter|reject|count)$/.test(calledName(e));
const isLivenessTest = (e: Expr): boolean => /^(?:Node\.(?:ping|connect|list)|:net_adm\.ping|:erlang\.nodes)$/.test(calledName(e));
export const isRemoval = (e: Expr): boolean =>
  /^(?:List|MapSet|Map)\.delete$|^Enum\.reject$/.test(calledName(e)) || (e.kind === 'binary' && e.operator === '--');

export function handlesNodedown(file: FileFacts, e: Expr): boolean {
  return functionClauseOf(file, e)?.clause.patterns.some((pattern) => namesTag(pattern, 'nodedown')) ?? false;
}

/** The expressions whose size, or number, that of `e` follows. */
function sizedBy(file: FileFacts, e: Expr): readonly Expr[] {
  // A literal adds a fixed number; anything else may add the configured members.
  const variablePart = (parts: readonly Expr[]): readonly Expr[] => {
    const open = parts.filter((part) => part.kind !== 'integer' && (part.kind !== 'list' || part.tail));
    return open.length === 1 ? open : [];
  };
  if (e.kind === 'list') return e.tail ? [e.tail] : [];
  if (e.kind === 'binary') return e.operator === '--' ? [e.left] : /^(?:\+\+?|-)$/.test(e.operator) ? variablePart([e.left, e.right]) : [];
  if (e.kind === 'for') return arrowValuesOf(e).slice(0, 1);
  if (e.kind === 'field') return fieldSources(file, e, e.name);
  if (e.kind === 'variable') {
    const source = bindingOf(file, e)?.source;
    if (source?.from !== 'parameter') return definitionsOf(file, e);
    const last = source.path.at(-1);
    if (last) return last.step === 'key' ? fieldSources(file, e, last.key) : [];
    return argumentsPassedTo(file, source.clause.def, source.index);
  }
  if (e.kind !== 'call') return branchEndsOf(e) ?? definitionsOf(file, e);
  const [name, [first, second]] = [calledName(e), e.args];
  if (name === 'Kernel.then' && second?.kind === 'fn') return second.clauses.flatMap(({ body }) => resultsOf(body));
  if (/^(?:Kernel\.(?:\+\+?|max)|Enum\.concat)$/.test(name)) return variablePart(e.args);
  if (name === 'List.insert_at' || name === 'MapSet.put' || name === 'Enum.map' || name === 'Enum.into') return first ? [first] : [];
  return first && (counting.has(name) || transparent.has(name) || filtering.has(name)) ? [first] : definitionsOf(file, e);
}

/** What a field is set to while the process runs: a snapshot from `init/1` does not shrink. */
function fieldSources(file: FileFacts, at: Expr, name: string): readonly Expr[] {
  return fieldWrites(file, at, name).filter((write) => functionClauseOf(file, write)?.def.name !== 'init');
}

/** How many voting members a list has, where that is known. */
export function countOf(file: FileFacts, members: Expr): number | undefined {
  const { items, open } = listOf(evaluate(file, members));
  return open ? undefined : items.filter((item) => !/non_voter|promotable/.test(textOf(lookUp(item, 'membership')) ?? '')).length;
}

/** The list of all visible nodes that `list` is, or maps one to one: `[node() | Node.list()]`. Undefined where it is filtered or taken apart. */
export function visibleListBehind(file: FileFacts, list: Expr, hops = 4): Expr | undefined {
  const value = definitionOf(file, list);
  const isPart = (e: Expr): boolean => originsOf(file, e).some((o) => o.kind === 'this-node' || (o.kind === 'nodes' && o.at === e));
  const parts = (e: Expr): readonly Expr[] =>
    e.kind === 'list' ? children(e) : e.kind === 'binary' && e.operator === '++' ? [...parts(e.left), ...parts(e.right)] : [e];
  if (parts(value).every(isPart)) return visibleNodesBehind(file, value) && value;
  const [step, filter] = value.kind === 'for' ? value.steps : [];
  const isMapped = value.kind === 'call' && value.module === 'Enum' && /^(?:map|sort|uniq)$/.test(value.name);
  const from = isMapped ? value.args[0] : step?.kind === 'arrow' && !filter ? step.value : undefined;
  return from && hops > 0 ? visibleListBehind(file, from, hops - 1) : undefined;
}
