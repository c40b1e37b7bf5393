import { isStatementOrEachResult } from '../../analysis/values/result-branches';
import { callsTo } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import { targetsLocalNode } from '../../project/usage/remote';

export default {
  id: 'node-spawn-unmonitored',
  summary: 'A process is spawned on another node without a monitor or link.',
  category: 'availability',
  severity: 'info',
  strict: true,
  whyNoEdit: 'Only you know what must happen when the work is lost: a retry, an error or nothing.',
  triggers: { calls: ['Node.spawn'] },

  *check(file) {
    for (const call of callsTo(file, ['Node.spawn/2', 'Node.spawn/4'])) {
      if (!isStatementOrEachResult(file, call) || targetsLocalNode(file, call)) continue;
      yield {
        range: call.callee,
        message:
          'Unmonitored remote spawn: if the node is unreachable, the work is lost without an error. Use `Node.spawn_monitor`, or `:erpc.call/5` for the result.',
      };
    }
  },
} satisfies Rule;
