/** Turns the number that is half of a total into its majority. */

import type { HalfBased, QuorumComparison } from '../../../analysis/quorum';
import { countsNodesWithoutSelf } from '../../../analysis/visible-nodes';
import { type FileFacts, textOf } from '../../../elixir/facts';
import { children, type Expr } from '../../../elixir/ir';
import { insertAt } from '../../../lint/fix';
import { codeOf, replaceCode, suggest } from '../../../lint/rewrite';
import type { Suggestion } from '../../../lint/rule';
import { contains } from '../../../text/positions';

const title = 'Require a majority: more than half';

export function majoritySuggestions(file: FileFacts, half: HalfBased | QuorumComparison): readonly Suggestion[] {
  const { bound, total } = half;
  if (!contains(bound.range, total.range)) return [];
  // The count has to exceed the number, rather than reach it.
  const isExceeded = 'expr' in half && /^[<>]$/.test(half.operator) !== half.refuses;
  const roundsDown =
    bound.kind === 'call' ? /^(?:div|floor_div|bsr)$/.test(bound.name) : bound.kind === 'binary' && bound.operator === '>>>';
  const code = codeOf(file, bound.range);
  if (roundsDown && children(bound)[0] === total && !isExceeded) {
    if (bound.kind === 'call' && bound.piped) return suggest(title, insertAt(bound.range.end, pipedIncrement(textOf(file, bound.range))));
    return rewritten(file, bound, `${bound.kind === 'call' ? code : `(${code})`} + 1`);
  }
  const size = `${codeOf(file, total.range)}${countsNodesWithoutSelf(file, total) ? ' + 1' : ''}`;
  return rewritten(file, bound, `div(${size}, 2)${isExceeded ? '' : ' + 1'}`);
}

function rewritten(file: FileFacts, { range }: Expr, code: string): readonly Suggestion[] {
  const isCaptured = file.text[range.start - 1] === '&';
  return suggest(title, replaceCode(file, range, isCaptured ? `(${code})` : code));
}

/** One more step for a pipeline, on a line of its own where the others are. */
export const pipedIncrement = (pipeline: string): string => `${/\n[ \t]*(?=\|>[^\n]*$)/.exec(pipeline)?.[0] ?? ' '}|> Kernel.+(1)`;
