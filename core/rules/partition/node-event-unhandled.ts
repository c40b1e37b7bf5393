import type { FileFacts, ModuleDef } from '../../elixir/facts';
import type { Fix, Rule } from '../../lint/rule';
import { type UnhandledEvents, unhandledEventsOf } from './analysis/event-clauses';
import { eventPatternsOf } from './analysis/node-events';
import { ignoreEvents } from './edits/event-fix';
import { nodedownSuggestions } from './edits/nodedown';

export default {
  id: 'node-event-unhandled',
  summary: 'A process subscribes to node events and crashes on those that no `handle_info/2` clause matches.',
  category: 'partition-tolerance',
  severity: 'error',
  hasSuggestions: true,
  fixable: 'unsafe',
  triggers: { calls: [':net_kernel.monitor_nodes'] },

  *check(file) {
    for (const module of file.modules) {
      const unhandled = unhandledEventsOf(file, module);
      if (!unhandled) continue;
      const { subscription, events, ofOneNode } = unhandled;
      const names = events.map((event) => `\`:${event}\``).join(' or ');
      const node = ofOneNode.length > 0 ? 'any node but the matched one' : 'a node';
      const happens = events.length === 2 ? 'joins or leaves' : events[0] === 'nodeup' ? 'comes up' : 'goes down';
      const fix = addClauses(file, module, unhandled);
      yield {
        range: subscription.call.range,
        message: `Unhandled ${names}: the process crashes whenever ${node} ${happens}. Add a \`handle_info/2\` clause.`,
        related: ofOneNode.map((tuple) => ({ message: 'This clause matches the event of one node only.', range: tuple.range })),
        ...(fix ? { fix } : { suggestions: () => nodedownSuggestions(file, module, subscription, events.includes('nodeup')) }),
      };
    }
  },
} satisfies Rule;

/** Clauses after the last one of `handle_info/2`. */
function addClauses(file: FileFacts, module: ModuleDef, { subscription, handler, events, ofOneNode }: UnhandledEvents): Fix | undefined {
  const last = handler.clauses.at(-1);
  if (!last || !module.behaviours.includes('GenServer')) return undefined;
  if (events.includes('nodedown') && !eventPatternsOf(file, module).some(({ event }) => event === 'nodedown')) return undefined;
  const names = events.map((event) => `\`:${event}\``).join(' and ');
  return {
    title: `Ignore ${names}${ofOneNode.length > 0 ? ' of other nodes' : ''}`,
    edits: [ignoreEvents(file, last, events, subscription)],
  };
}
