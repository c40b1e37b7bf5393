import { hasClauseForMessage, mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { ownRegistration, registrationsIn } from '../../project/usage/cluster-names';

/** Maps each `:global` resolver that notifies instead of killing to the size of the tuple that it sends. */
const messageSizeByResolver: Readonly<Record<string, 2 | 3>> = { random_notify_name: 2, notify_all_name: 3 };

export default {
  id: 'global-conflict-message-unhandled',
  summary: 'A process does not handle the `:global_name_conflict` message that its resolver sends.',
  category: 'partition-tolerance',
  severity: 'warning',
  triggers: { calls: [':global.register_name', ':global.re_register_name'] },

  *check(file) {
    for (const { call, resolver } of registrationsIn(file)) {
      const size = resolver && conflictMessageSizeOf(resolver);
      const module = moduleOf(file, call);
      if (!resolver || !size || !module || ownRegistration(file, module)?.at !== call || mayHaveHiddenClauses(module)) continue;
      if (hasClauseForMessage(file, module, 'global_name_conflict', size)) continue;
      const sent = size === 2 ? '`{:global_name_conflict, name}`' : '`{:global_name_conflict, name, other_pid}`';
      yield {
        range: resolver.range,
        message: `Unhandled name conflict: after a partition the loser only receives ${sent} and keeps running. Add a clause that stops it.`,
      };
    }
  },
} satisfies Rule;

function conflictMessageSizeOf(resolver: Expr): 2 | 3 | undefined {
  return resolver.kind === 'capture' && resolver.module === ':global' ? messageSizeByResolver[resolver.name] : undefined;
}
