/** Replaces the number of visible nodes in a quorum with the configured size, and that of the replies with the number asked. */

import { halfThresholdOf } from '../../../analysis/nodes/quorum';
import { askedNodesOf } from '../../../analysis/nodes/quorum-replies';
import { shrinkageOf, shrinkingSourceOf } from '../../../analysis/nodes/visible-nodes';
import { codeAround } from '../../../analysis/summaries/project-code';
import { bindingCreatedBy, bindingOf, bindingsUsedIn, isOnlyUse, parameterBehind, usesOf } from '../../../analysis/values/bindings';
import { argumentsPassedTo, calledFunction, definitionOf, onlyCallOf } from '../../../analysis/values/data-flow';
import { arithmeticOperationOf } from '../../../analysis/values/evaluation/functions';
import { exprsIn, type FileFacts, functionClauseOf, isInGuard, parentOf } from '../../../elixir/facts';
import { containsKind, type Expr } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { codeOf, replaceCode, suggestFix } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { removeUnusedCode, withRemovedEffects } from '../../../lint/edits/leftovers';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { Range } from '../../../text/positions';
import { clusterSizeAt, noFixedSize, privateFunction, suggestWithClusterSize } from './cluster-size';

export function configuredTotalSuggestions(file: FileFacts, total: Expr, project: ProjectFacts | undefined): Attempt {
  const counts = traceToNodeCounts(file, total, 4);
  const sizes = counts.flatMap((count) => clusterSizeAt(file, count, project) ?? []);
  if (counts.length === 0) return noEdit('A caller supplies this number, so the configured size has to be passed there.', total);
  if (sizes.length < counts.length) return noFixedSize;
  const guarded = counts.find((count) => isInGuard(file, count));
  if (guarded) return noEdit('A guard cannot read the configured cluster size.', guarded);
  const open = sizes.find(({ needsVariable }) => needsVariable);
  const name = freshName(file, total, 'configured_size');
  const branches = `Node.alive?(), do: ${open?.code}, else: 1`;
  const reader =
    open && addFunction(file, total, `# Only a node without distribution is alone.\n${privateFunction(name, `if ${branches}`)}`);
  const codes = sizes.map(({ code, needsVariable }) => (!needsVariable ? code : reader ? `${name}()` : `if(${branches})`));
  const suggestions = suggestWithClusterSize(
    open ?? sizes[0],
    { title: 'Compute the quorum from the configured cluster size' },
    ...counts.map((count, index) => replaceCode(file, withParentheses(file, count), codes[index] ?? '')),
    ...removeUnusedCode(file, counts).filter(({ newText }) => newText === '' || !sizes.some(({ isLocal }) => isLocal)),
    ...(reader ? [reader] : []),
  );
  return withRemovedEffects(codeAround(file, project), file, suggestions);
}

/** Counts the nodes that the multicall `replies` is given, if they are a fixed list that is in scope at `total`. */
export function askedTotalSuggestions(
  file: FileFacts,
  total: Expr,
  replies: Expr,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const [nodes, clause] = [askedNodesOf(replies), functionClauseOf(file, total)];
  if (!nodes || !clause || clause !== functionClauseOf(file, replies) || containsKind(nodes, 'call')) return [];
  const names = bindingsUsedIn(file, nodes).map(({ name }) => name);
  const isRebound = exprsIn(file, clause).filter((e) => names.includes(bindingCreatedBy(file, e)?.name ?? '')).length > names.length;
  if (isRebound || shrinkageOf(file, nodes, project?.code)) return [];
  const count = isOnlyUse(file, total) ? definitionOf(file, total, 1) : total;
  const suggestions = suggestFix(
    { title: 'Compute the quorum from the nodes that were asked', caveat: 'That list must include the members that are down.' },
    replaceCode(file, count.range, `length(${codeOf(file, nodes.range)})`),
  );
  return withRemovedEffects(codeAround(file, project), file, suggestions);
}

/** Returns the range of `e` including any grouping parentheses, which the replacement does not need. */
function withParentheses(file: FileFacts, e: Expr): Range {
  const { start, end } = e.range;
  const isGrouped = /[^\w?!.&]\($/.test(file.text.slice(start - 2, start)) && file.text[end] === ')';
  return isGrouped ? { start: start - 1, end: end + 1 } : e.range;
}

/** Traces the number back to where the nodes are counted, through variables and functions that only the quorum uses. */
function traceToNodeCounts(file: FileFacts, number: Expr, hops: number): readonly Expr[] {
  const e = widenToPlusOne(file, number);
  const def = e.kind === 'call' ? calledFunction(file, e) : undefined;
  if (hops === 0 || !(def ? onlyCallOf(file, def) : isOnlyUse(file, e) || isOnlyHalved(file, e))) return [e];
  const source = parameterBehind(file, e);
  if (source) {
    const args = argumentsPassedTo(file, source.clause.def, source.index);
    return args.filter((arg) => shrinkingSourceOf(file, arg)).flatMap((arg) => traceToNodeCounts(file, arg, hops - 1));
  }
  const definition = def?.arity ? e : definitionOf(file, e, 1);
  return definition === e ? [e] : traceToNodeCounts(file, definition, hops - 1);
}

function isOnlyHalved(file: FileFacts, e: Expr): boolean {
  const binding = bindingOf(file, e);
  return binding !== undefined && usesOf(file, binding).every((use) => halfThresholdOf(file, parentOf(file, use) ?? use) !== undefined);
}

/** Widens `others` to an enclosing `others + 1`, where the 1 counts this node. */
function widenToPlusOne(file: FileFacts, e: Expr): Expr {
  const parent = parentOf(file, e);
  const sum = parent && arithmeticOperationOf(parent);
  return parent && sum?.name === '+' && sum.operands.some((operand) => operand.kind === 'integer' && operand.value === 1) ? parent : e;
}
