import { isOwnNodeCall } from '../../analysis/values/known-functions';
import { isMatchedOrOperand } from '../../analysis/values/result-branches';
import { functionClauseOf } from '../../elixir/facts';
import { hasAnyEffect } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { diffCallbacks } from './analysis/tracker';

export default {
  id: 'tracker-diff-cluster-broadcast',
  summary: 'A callback that runs on every node broadcasts cluster-wide, so each event arrives once per node.',
  category: 'correctness',
  severity: 'info',
  reportsAtOrigin: true,
  whyNoEdit: 'The code does not show whether every node finds the same recipients, and a local broadcast drops messages if they differ.',
  triggers: { words: ['handle_diff', 'handle_metas'] },

  *check(file) {
    for (const { def, calls: all } of diffCallbacks(file)) {
      const calls = all.filter((call) => call.kind === 'call');
      const filter = calls.find((call) => isOwnNodeCall(call) && isMatchedOrOperand(file, call));
      const broadcast = calls.find((call) => hasAnyEffect(call, 'tells all nodes'));
      if (!broadcast) continue;
      const isOwn = functionClauseOf(file, broadcast)?.def === def;
      yield {
        range: broadcast.callee,
        message: `Duplicate broadcasts: \`${def.name}/${def.arity}\` runs on every node, so an event can arrive once per node. Use \`local_broadcast\` only if every node knows the recipients.`,
        silencedBy: filter && { message: 'Only the changes of this node are picked.', range: filter.range },
        ...(!isOwn && { related: [{ message: 'Called for each change on every node.', range: def.nameRange }] }),
      };
    }
  },
} satisfies Rule;
