import { usesOfPattern } from '../../analysis/values/bindings';
import { onlyCallOf } from '../../analysis/values/data-flow';
import { statementOf } from '../../analysis/values/result-branches';
import { enclosing, type FileFacts, functionClauseOf, moduleOf, textOf } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { functionsWithEffect } from '../../libraries/functions';
import { replace } from '../../lint/edits/basic';
import type { Rule } from '../../lint/rule';
import { contains } from '../../text/positions';
import { isRingCreatedEmpty, mentionsThisNode, otherNodesCallBehind, type RingInsertion, ringInsertionsIn } from './analysis/hash-rings';

export default {
  id: 'hash-ring-forgets-self',
  summary: 'A hash ring is built from `Node.list` without the local node, so each node computes a different ring.',
  category: 'consistency',
  severity: 'warning',
  onlyInCluster: true,
  fixable: 'unsafe',
  whyNoEdit: 'This list has other uses, which would get the local node too.',
  triggers: { calls: functionsWithEffect('lists nodes'), pattern: /Ring|:hash_ring/ },

  *check(file) {
    const reported = new Set<Call>();
    for (const filling of ringInsertionsIn(file)) {
      const others = otherNodesCallBehind(file, filling.nodes);
      if (!others || reported.has(others) || !lacksSelf(file, filling)) continue;
      reported.add(others);
      yield {
        range: others.range,
        message:
          'Hash ring excludes the local node: each node builds a different ring, so they disagree on who owns a key. Add `node()` to the list.',
        related: [{ message: 'The nodes are added to the ring here.', range: filling.call.callee }],
        ...(feedsOnlyRing(file, others, filling.call) && {
          fix: { title: 'Add the local node to the ring', edits: [replace(others.range, `[node() | ${textOf(file, others.range)}]`)] },
        }),
      };
    }
  },
} satisfies Rule;

function lacksSelf(file: FileFacts, { call, ring }: RingInsertion): boolean {
  return (ring === undefined || isRingCreatedEmpty(file, ring)) && !mentionsThisNode(file, moduleOf(file, call));
}

/**
 * Whether the node list is used only to fill the ring. Otherwise adding the local node would also affect another use, such as a broadcast
 * to the peers.
 */
function feedsOnlyRing(file: FileFacts, list: Expr, fill: Call, steps = 6): boolean {
  if (contains(statementOf(file, list).range, fill.range)) return true;
  const [match, def] = [enclosing(file, list, 'match'), functionClauseOf(file, list)?.def];
  const [use, other] = match ? usesOfPattern(file, match.pattern) : [def && onlyCallOf(file, def)];
  return use !== undefined && !other && steps > 0 && feedsOnlyRing(file, use, fill, steps - 1);
}
