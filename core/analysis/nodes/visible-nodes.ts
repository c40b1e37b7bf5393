/** Recognises lists and counts of nodes, and whether they come from the currently connected nodes or from a fixed list. */

import { type FileFacts, firstFound, functionClauseOf, onceFor, parentOf } from '../../elixir/facts';
import { arrowValuesOf, type Call, calledName, children, type Expr } from '../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import { sameFileCallers, someCallPath } from '../solver/call-paths';
import { defineFlow } from '../solver/flow';
import { fieldWritesAround } from '../summaries/field-writes';
import type { Code } from '../summaries/project-code';
import { definitionOf, dependenciesInFileOf, exprsRunBy } from '../values/data-flow';
import { evaluate } from '../values/evaluation/evaluate';
import { listOf, lookUp, textOf } from '../values/evaluation/value';
import { type Flow, parameterAt } from '../values/flow/backward';
import { type ValuePart, withPath } from '../values/flow/parts';
import { conversionFunctions, settingReaders, sizeFunctions } from '../values/known-functions';
import { allOrigins, mayComeFrom, type Origin, originsOf } from '../values/origins';
import { patternHasTag } from '../values/pattern-matching';

/** Whether the value is certainly the length of `Node.list`, which excludes the local node. */
export function countsNodesWithoutSelf(file: FileFacts, e: Expr): boolean {
  const isOthers = (o: Origin) => o.kind === 'nodes' && o.counted && !o.self && hasAnyEffect(o.at, 'lists nodes');
  return allOrigins(originsOf(file, e), isOthers);
}

/** Returns the origins of `e` if it is certainly a count of the currently visible nodes, or of processes on them. Otherwise empty. */
export function visibleNodeCountOriginsOf(file: FileFacts, e: Expr): readonly Extract<Origin, { readonly kind: 'nodes' }>[] {
  const origins = originsOf(file, e);
  return allOrigins(origins, (o) => o.kind === 'nodes' && o.counted) ? origins.filter((o) => o.kind === 'nodes') : [];
}

/** Returns the call that lists the visible nodes from which `list` is built: `for n <- [node() | Node.list()], do: {:kv, n}`. */
export function nodeListingCallBehind(file: FileFacts, list: Expr): Call | undefined {
  // Stop at remote and blocking calls: their replies are not derived from the list of nodes that were called.
  const isRemote = (e: Expr) => e.kind === 'call' && (libraryFunctionOf(e)?.waits || hasAnyEffect(e, 'runs on other nodes'));
  const origins = dependenciesInFileOf(file, list, isRemote).flatMap((e) => originsOf(file, e));
  return origins.flatMap((o) => (o.kind === 'nodes' && !o.counted && hasAnyEffect(o.at, 'lists nodes') ? o.at : []))[0];
}

/** A flow to the reasons why a node list or count shrinks in a partition: `Node.list/0`, a filter by ping, or removal on `:nodedown`. */
export const shrinkageSpec = {
  from(file, e, path) {
    if (path.length > 0) return undefined;
    if (e.kind === 'call' && libraryFunctionOf(e)?.visible) return 'listed';
    if (e.kind === 'call' && settingReaders.has(calledName(e))) return 'configured';
    const tests = e.kind === 'for' ? e.steps.filter((step) => step.kind !== 'arrow') : isEnumFilterCall(e) ? e.args.slice(1) : [];
    if (exprsRunBy(file, tests).some(isLivenessTest)) return 'probed';
    return isRemoval(e) && runsOnMessage(file, e, 'nodedown') && 'removed';
  },
  through: (_file, e, path) => (path.length === 0 ? sizeOperandsOf(e)?.map((part): ValuePart => [part, []]) : undefined),
  stopAt: (file, e, path) => path.length === 0 && isStoredByInit(file, e),
  // A public function that is no callback may get its state from anywhere, so link a field's reads to its writes by name.
  besides(file, e, [field, ...rest]) {
    const owner = field?.startsWith('.') ? parameterAt(file, e)?.owner.def : undefined;
    return field && owner?.kind === 'def' && !owner.callback ? withPath(fieldWritesAround(file, e, field.slice(1)), rest) : [];
  },
} satisfies Flow<Shrinkage | 'configured'>;

type Shrinkage = 'listed' | 'probed' | 'removed';

const shrinkageFlow = defineFlow<Shrinkage | 'configured'>('shrinking nodes', shrinkageSpec);

/**
 * Returns the nearest reason why `total` shrinks. Ignores a node listing in another file if the value may also come from a setting, since
 * the listing is then only a fallback.
 */
export function shrinkageOf(file: FileFacts, total: Expr, code?: Code) {
  const { sources } = shrinkageFlow.into(file, total, code);
  const isConfigured = sources.some(({ found }) => found === 'configured');
  return firstFound(sources, ({ found, at, expr }) =>
    found === 'configured' || (found === 'listed' && isConfigured && !expr) ? undefined : { found, at, expr },
  );
}

const unslicedShrinkageFlow = defineFlow<Shrinkage | 'configured'>('all shrinking nodes', {
  ...shrinkageSpec,
  stopAt: (file, e, path) => /^Enum\.(?:take|take_random|slice)$/.test(calledName(e)) || shrinkageSpec.stopAt(file, e, path),
});

/** Whether a total that shrinks counts only some picked nodes, such as the replicas of a partition. */
export const countsPickedNodes = (file: FileFacts, total: Expr, code?: Code): boolean =>
  unslicedShrinkageFlow.into(file, total, code).sources.every(({ found }) => found === 'configured');

/** Returns the source expression of `shrinkageOf`, looking only within the file. */
export const shrinkingSourceOf = (file: FileFacts, total: Expr): Expr | undefined => memoizedShrinkingSource(total, file);

const memoizedShrinkingSource = onceFor((total: Expr, file: FileFacts) => shrinkageOf(file, total)?.expr);

/** Whether `e` is computed in `init/1` and stored in the state, so it does not shrink afterwards. */
const isStoredByInit = (file: FileFacts, e: Expr): boolean =>
  functionClauseOf(file, e)?.def.name === 'init' &&
  isOneOf(parentOf(file, e)?.kind, 'pair', 'tuple') &&
  !mayComeFrom(file, e, 'parameter', 'call');

const isEnumFilterCall = (e: Expr): e is Call => /^Enum\.(?:filter|reject|count)$/.test(calledName(e));
const isLivenessTest = (e: Expr): boolean => /^(?:Node\.(?:ping|connect|list)|:net_adm\.ping|:erlang\.nodes)$/.test(calledName(e));
export const isRemoval = (e: Expr): boolean =>
  /^(?:List|MapSet|Map)\.delete$|^Enum\.reject$/.test(calledName(e)) || (e.kind === 'binary' && e.operator === '--');

/** Whether `e` is in a clause that matches one of the message tags, or in a function of the file that such a clause leads to. */
export function runsOnMessage(file: FileFacts, e: Expr, ...tags: readonly string[]): boolean {
  const handles = (site: Expr) =>
    functionClauseOf(file, site)?.clause.patterns.some((pattern) => tags.some((tag) => patternHasTag(pattern, tag)));
  return someCallPath(e, { ...sameFileCallers(file), stopAt: (site) => handles(site) || undefined }).answer === 'yes';
}

/** Returns the operands that determine the size or count of `e`. Undefined leaves the step to the solver's defaults. */
function sizeOperandsOf(e: Expr): readonly Expr[] | undefined {
  // Returns the only non-literal operand. With several, returns none, since one of them may add the configured members.
  const variablePart = (parts: readonly Expr[]): readonly Expr[] => {
    const open = parts.filter((part) => part.kind !== 'integer' && (part.kind !== 'list' || part.tail));
    return open.length === 1 ? open : [];
  };
  if (e.kind === 'binary') return /^(?:\+\+?|-)$/.test(e.operator) ? variablePart([e.left, e.right]) : undefined;
  if (e.kind === 'for') return arrowValuesOf(e).slice(0, 1);
  if (e.kind !== 'call') return undefined;
  const name = calledName(e);
  if (/^(?:Kernel\.(?:\+\+?|max)|Enum\.concat)$/.test(name)) return variablePart(e.args);
  const keepsSize = /^Enum\.(?:map|into)$/.test(name) || sizeFunctions.has(name) || (conversionFunctions.has(name) && e.name !== 'then');
  return keepsSize ? e.args.slice(0, 1) : undefined;
}

/** How many voting members a list has, where that is known. */
export function votingMemberCountOf(file: FileFacts, members: Expr): number | undefined {
  const { items, open } = listOf(evaluate(file, members));
  return open ? undefined : items.filter((item) => !/non_voter|promotable/.test(textOf(lookUp(item, 'membership')) ?? '')).length;
}

/**
 * Returns the list of visible nodes, such as `[node() | Node.list()]`, that `list` equals or is mapped from. Undefined if it is filtered or
 * destructured.
 */
export function unfilteredNodeListBehind(file: FileFacts, list: Expr, hops = 4): Expr | undefined {
  const value = definitionOf(file, list);
  const isPart = (e: Expr): boolean => originsOf(file, e).some((o) => o.kind === 'this-node' || (o.kind === 'nodes' && o.at === e));
  const parts = (e: Expr): readonly Expr[] =>
    e.kind === 'list' ? children(e) : e.kind === 'binary' && e.operator === '++' ? [...parts(e.left), ...parts(e.right)] : [e];
  if (parts(value).every(isPart)) return nodeListingCallBehind(file, value) && value;
  const [step, filter] = value.kind === 'for' ? value.steps : [];
  const isMapped = value.kind === 'call' && value.module === 'Enum' && /^(?:map|sort|uniq)$/.test(value.name);
  const from = isMapped ? value.args[0] : step?.kind === 'arrow' && !filter ? step.value : undefined;
  return from && hops > 0 ? unfilteredNodeListBehind(file, from, hops - 1) : undefined;
}
