import { isOwnNodeCall } from '../../analysis/values/known-functions';
import { isMatchedOrOperand } from '../../analysis/values/result-branches';
import { functionClauseOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { diffCallbacks } from './analysis/tracker';
import { localBroadcastEdit, localBroadcastSuggestions } from './edits/local-broadcast';

export default {
  id: 'tracker-diff-cluster-broadcast',
  summary: 'A callback that runs on every node broadcasts cluster-wide, so each event arrives once per node.',
  category: 'correctness',
  severity: 'info',
  fixable: 'unsafe',
  hasSuggestions: true,
  reportsAtOrigin: true,
  triggers: { words: ['handle_diff', 'handle_metas'] },

  *check(file) {
    for (const { def, calls: all } of diffCallbacks(file)) {
      const calls = all.filter((call) => call.kind === 'call');
      const filter = calls.find((call) => isOwnNodeCall(call) && isMatchedOrOperand(file, call));
      const broadcasts = calls.filter((call) => hasAnyEffect(call, 'tells all nodes'));
      const isInCallback = (call: Call): boolean => functionClauseOf(file, call)?.def === def;
      for (const call of broadcasts.slice(0, 1)) {
        const isOwn = isInCallback(call);
        // Fix only broadcasts in the callback itself: a helper's other callers may need to reach every node.
        const edits = broadcasts.filter(isInCallback).flatMap((each) => localBroadcastEdit(file, each) ?? []);
        const fix = edits.length === broadcasts.length && { title: 'Broadcast to this node only', edits };
        yield {
          range: call.callee,
          message: `Duplicate broadcasts: \`${def.name}/${def.arity}\` runs on every node, so subscribers receive each event once per node. Use \`local_broadcast\`.`,
          silencedBy: filter && { message: 'Only the changes of this node are picked.', range: filter.range },
          ...(!isOwn && { related: [{ message: 'Called for each change on every node.', range: def.nameRange }] }),
          ...(fix ? { fix } : { suggestions: () => localBroadcastSuggestions(file, def, broadcasts) }),
        };
      }
    }
  },
} satisfies Rule;
