/** Adds this node to a count of the other nodes. */

import { visibleNodeCountOriginsOf } from '../../../analysis/nodes/visible-nodes';
import { isOnlyUse } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { type FileFacts, parentOf, textOf } from '../../../elixir/facts';
import type { Expr } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode, suggestFix } from '../../../lint/edits/code';
import type { Fix, Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';
import { usesOfNumber } from '../analysis/number-uses';
import { pipedIncrement } from './majority';

const countThisNodeTitle = 'Count this node too';

/** Returns a fix that adds this node to a count of the other visible nodes. `others` are further edits to include. */
export function countThisNodeFix(file: FileFacts, count: Expr, others: readonly TextEdit[]): Fix | undefined {
  const [nodes] = visibleNodeCountOriginsOf(file, count);
  const counted = count.kind === 'call' ? count : definitionOf(file, count, 1);
  if (!nodes || nodes.part || nodes.at.args.length > 0 || counted.kind !== 'call') return undefined;
  const alone = count === counted || isOnlyUse(file, count);
  const parent = parentOf(file, counted);
  const isFactor = parent?.kind === 'binary' && /^[*/]$/.test(parent.operator);
  const inList = counted.piped || isFactor || !/^(?:length|count)$/.test(counted.name);
  if (!alone || (inList && counted.args[0] !== nodes.at)) return undefined;
  const edits = [
    inList ? replace(nodes.at.range, `[node() | ${textOf(file, nodes.at.range)}]`) : insertAt(counted.range.end, ' + 1'),
    ...others,
  ];
  return { title: countThisNodeTitle, edits };
}

export const countThisNodeSuggestions = (file: FileFacts, count: Expr, others: readonly TextEdit[] = []): readonly Suggestion[] =>
  suggestFix(countThisNodeTitle, plusOne(file, count), ...others);

/** Suggests adding this node to a count with a name like `cluster_size`, unless a use may rely on it excluding this node. */
export const clusterSizePlusOneSuggestions = (file: FileFacts, size: Expr, project: ProjectFacts | undefined): readonly Suggestion[] =>
  usesOfNumber(file, size, project).every((use) => use === 'halved' || use === 'exceeded') ? countThisNodeSuggestions(file, size) : [];

function plusOne(file: FileFacts, count: Expr): TextEdit {
  const parent = parentOf(file, count);
  const isFactor = parent?.kind === 'binary' && /^[-*/]$/.test(parent.operator);
  const isPiped = (count.kind === 'call' && count.piped) || (parent?.kind === 'call' && parent.piped && parent.args[0] === count);
  if (isFactor && !isPiped) return replaceCode(file, count.range, `(${codeOf(file, count.range)} + 1)`);
  return insertAt(count.range.end, isPiped ? pipedIncrement(textOf(file, count.range)) : ' + 1');
}
