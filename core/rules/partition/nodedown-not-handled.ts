import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { resultsOf } from '../../analysis/values/data-flow';
import { atomsIn, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Call, calledName, callsBelow, type Expr, isVariable, tupleItems } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import { raftFunctions } from '../../libraries/ra';
import type { Rule } from '../../lint/rule';
import { unhandledEventsOf } from './analysis/event-clauses';
import { type EventPattern, eventPatternsOf, subscriptionsOf } from './analysis/node-events';
import { nodedownSuggestions } from './edits/nodedown';

export default {
  id: 'nodedown-not-handled',
  summary: 'A process subscribes to node events but never reacts to `:nodedown`.',
  category: 'partition-tolerance',
  severity: 'info',
  hasSuggestions: true,
  triggers: { calls: [':net_kernel.monitor_nodes'] },

  *check(file) {
    if ([...file.calls.keys()].some((name) => raftFunctions.test(name))) return;
    for (const module of file.modules) {
      const [subscription] = subscriptionsOf(file, module);
      const up = eventPatternsOf(file, module).filter((p) => p.event === 'nodeup' && !storesNoNodeState(file, p));
      if (!subscription || up.length === 0 || atomsIn(module, file).has('nodedown') || mayHaveHiddenClauses(module)) continue;
      if (unhandledEventsOf(file, module)?.events.includes('nodedown')) continue;
      yield {
        range: subscription.call.range,
        message:
          'Missing `:nodedown` handler: state added on `:nodeup` stays after the node goes down. Add a `:nodedown` clause that removes it.',
        related: up.slice(0, 1).map((p) => ({ message: '`:nodeup` is handled here.', range: p.tuple.range })),
        suggestions: () => nodedownSuggestions(file, module, subscription),
      };
    }
  },
} satisfies Rule;

/**
 * Whether the clause leaves the state unchanged, and only logs, queries the database, calls `Process` or messages the new node. Nothing is
 * then assumed to need cleanup on `:nodedown`.
 */
function storesNoNodeState(file: FileFacts, { tuple, clause }: EventPattern): boolean {
  const states = functionClauseOf(file, tuple)?.clause.patterns.slice(1) ?? [];
  const node = tuple.items[1];
  if (node?.kind !== 'variable') return false;
  const isState = (e: Expr | undefined): boolean => e?.kind === 'variable' && states.some((state) => isVariable(state, e.name));
  const isUnchanged = resultsOf(clause.body).every((e) => isState(tupleItems(e, 2)[1]));
  const greets = ({ name, args: [to] }: Call): boolean => /^(?:send|cast)$/.test(name) && isVariable(tupleItems(to)[1], node.name);
  return (
    isUnchanged &&
    callsBelow(clause.body).every((e) => statelessCallPattern.test(calledName(e)) || hasAnyEffect(e, 'reads rows') || greets(e))
  );
}

/** Matches calls that are assumed to leave no state behind. */
const statelessCallPattern = /^(?:Logger|IO|:telemetry|:logger|Process)\.|^Kernel\.(?:node|self|inspect|to_string)$|^Node\.self$/;
