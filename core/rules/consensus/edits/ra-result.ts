/** Makes a pattern match what a call of `:ra` returns. */

import { type Expr, isUnderscored, tupleItems } from '../../../elixir/ir';
import { insertAt } from '../../../lint/edits/basic';
import type { Fix, Suggestion } from '../../../lint/rule';

export function addLeader(reply: Expr, isIndexed: boolean): Fix | undefined {
  const title = 'Match the leader too';
  if (!isIndexed) return { title, edits: [insertAt(reply.range.end, ', _leader')] };
  if (reply.kind !== 'variable') return undefined;
  return { title, edits: [insertAt(reply.range.start, '{_index_and_term, '), insertAt(reply.range.end, '}, _leader')] };
}

/** A pair that begins with a pair or an ignored variable is taken to match `{{index, term}, reply}` already. */
export function matchQueryResult(reply: Expr): Suggestion {
  const [{ range }, [first]] = [reply, tupleItems(reply, 2)];
  const isWrapped = first?.kind === 'tuple' || isUnderscored(first);
  const edits = isWrapped
    ? [insertAt(range.end, ', _leader')]
    : [insertAt(range.start, '{_index_and_term, '), insertAt(range.end, '}, _leader')];
  return { title: 'Match {:ok, {{index, term}, reply}, leader}', edits };
}
