import { type FileFacts, moduleOf, textOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { functionsThat } from '../../libraries/functions';
import { replace } from '../../lint/edits/basic';
import type { Rule } from '../../lint/rule';
import { isEmptyRing, mentionsThisNode, othersIn, type RingFilling, ringFillingsOf } from './analysis/hash-rings';

export default {
  id: 'hash-ring-forgets-self',
  summary: 'A hash ring is built from `Node.list` without the local node, so each node computes a different ring.',
  category: 'consistency',
  severity: 'warning',
  onlyInCluster: true,
  fixable: 'unsafe',
  triggers: { calls: functionsThat('lists nodes'), pattern: /Ring|:hash_ring/ },

  *check(file) {
    const reported = new Set<Call>();
    for (const filling of ringFillingsOf(file)) {
      const others = othersIn(file, filling.nodes);
      if (!others || reported.has(others) || !lacksSelf(file, filling)) continue;
      reported.add(others);
      yield {
        range: others.range,
        message:
          'Hash ring excludes the local node: each node builds a different ring, so they disagree on who owns a key. Add `node()` to the list.',
        related: [{ message: 'The nodes are added to the ring here.', range: filling.call.callee }],
        fix: { title: 'Add the local node to the ring', edits: [replace(others.range, `[node() | ${textOf(file, others.range)}]`)] },
      };
    }
  },
} satisfies Rule;

function lacksSelf(file: FileFacts, { call, ring }: RingFilling): boolean {
  return (ring === undefined || isEmptyRing(file, ring)) && !mentionsThisNode(file, moduleOf(file, call));
}
