import { mayHaveHiddenClauses } from '../../analysis/processes/received-messages';
import { calledFunction, definitionOf, dependenciesInFileOf, exprsRunBy, resultsOf } from '../../analysis/values/data-flow';
import { nameInPattern } from '../../analysis/values/pattern-matching';
import { atomsIn, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Call, calledName, isVariable, tagOf, tupleItems } from '../../elixir/ir';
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
  whyNoEdit: "Netsplit cannot undo what the `:nodeup` clause does, and adds an empty clause only to a GenServer's `handle_info/2`.",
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
        message: up.every((p) => keepsState(file, p))
          ? 'Missing `:nodedown` handler: the process acts on `:nodeup` only. If that leaves anything behind, add a `:nodedown` clause that removes it.'
          : 'Missing `:nodedown` handler: state added on `:nodeup` stays after the node goes down. Add a `:nodedown` clause that removes it.',
        related: up.slice(0, 1).map((p) => ({ message: '`:nodeup` is handled here.', range: p.tuple.range })),
        suggestions: () => nodedownSuggestions(file, module, subscription),
      };
    }
  },
} satisfies Rule;

function keepsState(file: FileFacts, { tuple, clause }: EventPattern): boolean {
  const names = functionClauseOf(file, tuple)?.clause.patterns.slice(1).map(nameInPattern) ?? [];
  return resultsOf(clause.body).every((e) => names.some((name) => isVariable(tupleItems(e)[1], name)));
}

/**
 * Whether the clause leaves the state unchanged, and it and its helpers only log, query the database, call `Process`, or build and send a
 * message to another node. Nothing is then assumed to need cleanup on `:nodedown`.
 */
function storesNoNodeState(file: FileFacts, pattern: EventPattern): boolean {
  if (pattern.tuple.items[1]?.kind !== 'variable' || !keepsState(file, pattern)) return false;
  const calls = exprsRunBy(file, [pattern.clause.body]).filter((e) => e.kind === 'call');
  const greetings = calls.filter((call) => sendsToNode(file, call));
  const contents = new Set(greetings.flatMap((call) => dependenciesInFileOf(file, call)));
  const isStateless = (e: Call): boolean =>
    statelessCallPattern.test(calledName(e)) || hasAnyEffect(e, 'reads rows') || (e.module === 'Enum' && e.args.at(-1)?.kind === 'fn');
  return calls.every((e) => contents.has(e) || calledFunction(file, e) || isStateless(e));
}

function sendsToNode(file: FileFacts, call: Call): boolean {
  const [target] = call.args;
  if (call.name === 'abcast' || hasAnyEffect(call, 'runs on other nodes')) return true;
  const address = target && /^(?:send|cast|call)$/.test(call.name) ? definitionOf(file, target) : undefined;
  return tupleItems(address, 2)[1]?.kind === 'variable' && tagOf(address) !== 'global';
}

/** Matches calls that are assumed to leave no state behind. */
const statelessCallPattern = /^(?:Logger|IO|:telemetry|:logger|Process)\.|^Kernel\.(?:node|self|inspect|to_string)$|^Node\.self$/;
