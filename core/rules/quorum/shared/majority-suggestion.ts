/** Turns the number that is half of a total into its majority. */

import { type HalfBased, isWhole, type QuorumComparison } from '../../../analysis/quorum';
import { countsNodesWithoutSelf } from '../../../analysis/visible-nodes';
import { type FileFacts, textOf } from '../../../elixir/facts';
import { insertAt } from '../../../lint/fix';
import { codeOf, replaceCode } from '../../../lint/rewrite';
import type { Suggestion } from '../../../lint/rule';
import { contains } from '../../../text/positions';

const title = 'Require a majority: more than half';

export function majoritySuggestions(file: FileFacts, half: HalfBased | QuorumComparison): readonly Suggestion[] {
  const { bound, total } = half;
  if (!contains(bound.range, total.range)) return [];
  // The count has to exceed the number, rather than reach it.
  const isExceeded = 'expr' in half && /^[<>]$/.test(half.expr.operator) !== half.refuses;
  const halvesTotal = bound.kind === 'call' && /div$/.test(bound.name) && bound.name !== 'ceil_div' && bound.args[0] === total;
  if (halvesTotal && !isExceeded) {
    return [{ title, edits: [insertAt(bound.range.end, isWhole(bound) ? ' + 1' : pipedIncrement(textOf(file, bound.range)))] }];
  }
  const size = `${codeOf(file, total.range)}${countsNodesWithoutSelf(file, total) ? ' + 1' : ''}`;
  return [{ title, edits: [replaceCode(file, bound.range, `div(${size}, 2)${isExceeded ? '' : ' + 1'}`)] }];
}

/** One more step for a pipeline, on a line of its own where the others are. */
const pipedIncrement = (pipeline: string): string => `${/\n[ \t]*(?=\|>[^\n]*$)/.exec(pipeline)?.[0] ?? ' '}|> Kernel.+(1)`;
