import { hasClauseForMessage, mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { codeAround } from '../../analysis/summaries/project-code';
import { mayComeFrom } from '../../analysis/values/origins';
import { callsTo, exprsIn, type FileFacts, type ModuleDef, moduleOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { RelatedPlace, Rule } from '../../lint/rule';
import { lookupFunctions, ownRegistration, registrationsIn } from '../../project/usage/cluster-names';
import { onlyChoosesWinner } from './analysis/resolvers';

/** Maps each `:global` resolver that notifies instead of killing to the size of the tuple that it sends. */
const messageSizeByResolver: Readonly<Record<string, 2 | 3>> = { random_notify_name: 2, notify_all_name: 3 };

export default {
  id: 'global-conflict-message-unhandled',
  summary: 'The loser of a `:global` name conflict keeps running: it does not handle the message of its resolver, or gets none.',
  category: 'partition-tolerance',
  severity: 'warning',
  triggers: { calls: [':global.register_name', ':global.re_register_name'] },

  *check(file, { project }) {
    for (const { call, resolver } of registrationsIn(file)) {
      const module = moduleOf(file, call);
      if (!resolver || !module || ownRegistration(file, module)?.at !== call || mayHaveHiddenClauses(module)) continue;
      if (onlyChoosesWinner(file, codeAround(file, project), resolver)) {
        yield {
          range: resolver.range,
          silencedBy: ownershipCheckOf(file, module),
          message:
            '`:global` resolver never stops the losing process: after a partition it only loses the name, so both keep running. Stop or notify the loser in the resolver.',
        };
      }
      const size = conflictMessageSizeOf(resolver);
      if (!size || hasClauseForMessage(file, module, 'global_name_conflict', size)) continue;
      const sent = size === 2 ? '`{:global_name_conflict, name}`' : '`{:global_name_conflict, name, other_pid}`';
      yield {
        range: resolver.range,
        message: `Unhandled name conflict: after a partition the loser only receives ${sent} and keeps running. Add a clause that stops it.`,
      };
    }
  },
} satisfies Rule;

/** Returns the module's lookup of a name if the module also compares a value with its own pid or node, and so can notice the loss. */
function ownershipCheckOf(file: FileFacts, module: ModuleDef): RelatedPlace | undefined {
  const comparedIn = (e: Expr): readonly Expr[] => {
    if (e.kind === 'binary') return /^[=!]==?$/.test(e.operator) ? [e.left, e.right] : [];
    return e.kind === 'unary' && e.operator === '^' ? [e.operand] : [];
  };
  const [lookup] = callsTo(file, lookupFunctions, module);
  const isChecked =
    lookup &&
    exprsIn(file, module)
      .flatMap(comparedIn)
      .some((e) => mayComeFrom(file, e, 'self', 'this-node'));
  return isChecked ? { message: 'The process checks whether it still has the name.', range: lookup.callee } : undefined;
}

function conflictMessageSizeOf(resolver: Expr): 2 | 3 | undefined {
  return resolver.kind === 'capture' && resolver.module === ':global' ? messageSizeByResolver[resolver.name] : undefined;
}
