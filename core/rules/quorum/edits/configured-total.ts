/** Replaces the visible nodes in a quorum, or their number, with those of the configuration. */

import { halfBased } from '../../../analysis/nodes/quorum';
import { shrinkingSourceOf, visibleListBehind } from '../../../analysis/nodes/visible-nodes';
import { bindingOf, isOnlyUse, parameterBehind, usesOf } from '../../../analysis/values/bindings';
import { argumentsPassedTo, calledFunction, definitionOf, onlyCallOf } from '../../../analysis/values/data-flow';
import { operationOf } from '../../../analysis/values/evaluation/functions';
import { type FileFacts, isInGuard, moduleOf, parentOf } from '../../../elixir/facts';
import { type Expr, keywordValue } from '../../../elixir/ir';
import { codeOf, replaceCode, suggest } from '../../../lint/edits/code';
import { withoutLeftovers } from '../../../lint/edits/leftovers';
import { configuredNodes, nodesSetting, withSetting } from '../../../lint/edits/settings';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { Range, TextEdit } from '../../../text/positions';
import { clusterSizeAt, suggestWith, titleWith } from './cluster-size';

export function configuredTotalSuggestions(file: FileFacts, total: Expr, project: ProjectFacts | undefined): readonly Suggestion[] {
  const counts = countsBehind(file, total, 4);
  const sizes = counts.flatMap((count) => clusterSizeAt(file, count, project, codeOf(file, count.range)) ?? []);
  // A guard cannot read the configuration.
  if (counts.length === 0 || sizes.length < counts.length || counts.some((count) => isInGuard(file, count))) return [];
  const dropped = counts.filter((_, index) => !sizes[index]?.hasFallback);
  return suggestWith(
    sizes[0],
    { title: 'Compute the quorum from the configured cluster size' },
    ...counts.map((count, index) => replaceCode(file, withParentheses(file, count), sizes[index]?.code ?? '')),
    ...withoutLeftovers(file, dropped).filter(({ newText }) => newText === '' || !sizes.some(({ isLocal }) => isLocal)),
  );
}

/** Parentheses that only group the count are not needed around the size. */
function withParentheses(file: FileFacts, e: Expr): Range {
  const { start, end } = e.range;
  const isGrouped = /[^\w?!.&]\($/.test(file.text.slice(start - 2, start)) && file.text[end] === ')';
  return isGrouped ? { start: start - 1, end: end + 1 } : e.range;
}

/** Where the number is counted, through the names that only quorums use. */
function countsBehind(file: FileFacts, number: Expr, hops: number): readonly Expr[] {
  const e = withThisNode(file, number);
  const def = e.kind === 'call' ? calledFunction(file, e) : undefined;
  if (hops === 0 || !(def ? onlyCallOf(file, def) : isOnlyUse(file, e) || isOnlyHalved(file, e))) return [e];
  const source = parameterBehind(file, e);
  if (source) {
    const args = argumentsPassedTo(file, source.clause.def, source.index);
    return args.filter((arg) => shrinkingSourceOf(file, arg)).flatMap((arg) => countsBehind(file, arg, hops - 1));
  }
  const definition = def?.arity ? e : definitionOf(file, e, 1);
  return definition === e ? [e] : countsBehind(file, definition, hops - 1);
}

function isOnlyHalved(file: FileFacts, e: Expr): boolean {
  const binding = bindingOf(file, e);
  return binding !== undefined && usesOf(file, binding).every((use) => halfBased(file, parentOf(file, use) ?? use) !== undefined);
}

/** `others + 1` for `others`. */
function withThisNode(file: FileFacts, e: Expr): Expr {
  const parent = parentOf(file, e);
  const sum = parent && operationOf(parent);
  return parent && sum?.name === '+' && sum.operands.some((operand) => operand.kind === 'integer' && operand.value === 1) ? parent : e;
}

export function configuredMembers(file: FileFacts, members: Expr, name: string | undefined, project: ProjectFacts | undefined) {
  const title = titleWith('Take the members from the configuration', 'List all nodes there.');
  const setting = nodesSetting('cluster_nodes');
  const nodes = configuredNodes(file, project, setting.key);
  const hasNoConfig = project?.config.length === 0 && ['config', 'runtime'].every((each) => !project.textOf(`config/${each}.exs`));
  if (!nodes || hasNoConfig) return [];
  const offer = (...edits: readonly TextEdit[]) => withSetting(file, project, setting, suggest(title, ...edits));
  const visible = visibleListBehind(file, members);
  if (visible && members.kind !== 'variable') return offer(replaceCode(file, visible.range, nodes), ...withoutLeftovers(file, [visible]));
  if (name === undefined) return [];
  return offer(replaceCode(file, members.range, `Enum.map(${nodes}, &{${name}, &1})`), ...withoutLeftovers(file, [members]));
}

/** The name of the supervisor whose option this is. */
export function nameBeside(file: FileFacts, option: Expr, callback: string | undefined): string | undefined {
  const name = keywordValue(parentOf(file, option), 'name');
  return name ? codeOf(file, name.range) : callback !== undefined && callback === moduleOf(file, option)?.name ? '__MODULE__' : undefined;
}
