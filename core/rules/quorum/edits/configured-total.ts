/** Replaces the number of visible nodes in a quorum with the configured size of the cluster. */

import { shrinkingSourceOf } from '../../../analysis/nodes/visible-nodes';
import { bindingOf, usesOf } from '../../../analysis/values/bindings';
import { calledFunction, callSitesOf, definitionOf, everyCallSeen } from '../../../analysis/values/data-flow';
import { operationOf } from '../../../analysis/values/evaluation/functions';
import { ancestorsOf, type FileFacts, parentOf } from '../../../elixir/facts';
import type { Expr } from '../../../elixir/ir';
import { replaceCode, suggest } from '../../../lint/edits/code';
import { withoutLeftovers } from '../../../lint/edits/leftovers';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { Range } from '../../../text/positions';
import { clusterSizeAt, titleWith } from './cluster-size';

export function configuredTotalSuggestions(file: FileFacts, total: Expr, project: ProjectFacts | undefined): readonly Suggestion[] {
  const counts = countsBehind(file, total, 4);
  const sizes = counts.map((count) => clusterSizeAt(file, count, project));
  // A guard cannot read the configuration.
  const isInGuard = (e: Expr) =>
    [e, ...ancestorsOf(file, e)].some((part, i, all) => part.kind === 'clause' && part.guard !== undefined && part.guard === all[i - 1]);
  if (counts.length === 0 || counts.some(isInGuard)) return [];
  return suggest(
    titleWith('Compute the quorum from the configured cluster size', sizes[0]?.request),
    ...counts.map((count, index) => replaceCode(file, withParentheses(file, count), sizes[index]?.code ?? '')),
    ...withoutLeftovers(file, counts).filter(({ newText }) => newText === '' || !sizes.some(({ isLocal }) => isLocal)),
  );
}

/** Parentheses that only group the count are not needed around the size. */
function withParentheses(file: FileFacts, e: Expr): Range {
  const { start, end } = e.range;
  const isGrouped = /[^\w?!.&]\($/.test(file.text.slice(start - 2, start)) && file.text[end] === ')';
  return isGrouped ? { start: start - 1, end: end + 1 } : e.range;
}

/** Where the number is counted, through the names that only this quorum uses. */
function countsBehind(file: FileFacts, number: Expr, hops: number): readonly Expr[] {
  const e = withThisNode(file, number);
  const binding = e.kind === 'variable' ? bindingOf(file, e) : undefined;
  const def = e.kind === 'call' ? calledFunction(file, e) : undefined;
  const isOnlyUse = binding ? usesOf(file, binding).length === 1 : def && everyCallSeen(file, def) && callSitesOf(file, def).length === 1;
  if (hops === 0 || !isOnlyUse) return [e];
  const source = binding?.source;
  if (source?.from === 'parameter' && source.path.length === 0) {
    const args = callSitesOf(file, source.clause.def).flatMap((call) => call.args[source.index] ?? []);
    return args.filter((arg) => shrinkingSourceOf(file, arg)).flatMap((arg) => countsBehind(file, arg, hops - 1));
  }
  const definition = def?.arity ? e : definitionOf(file, e, 1);
  return definition === e ? [e] : countsBehind(file, definition, hops - 1);
}

/** `others + 1` for `others`. */
function withThisNode(file: FileFacts, e: Expr): Expr {
  const parent = parentOf(file, e);
  const sum = parent && operationOf(parent);
  return parent && sum?.name === '+' && sum.operands.some((operand) => operand.kind === 'integer' && operand.value === 1) ? parent : e;
}
