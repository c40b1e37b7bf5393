import type { Rule } from '../../lint/rule';
import { unhandledEventsOf } from './analysis/event-clauses';
import { ignoreEventsFix } from './edits/event-fix';
import { nodedownSuggestions } from './edits/nodedown';

export default {
  id: 'node-event-unhandled',
  summary: 'A process subscribes to node events and crashes on those that no `handle_info/2` clause matches.',
  category: 'partition-tolerance',
  severity: 'error',
  hasSuggestions: true,
  fixable: 'unsafe',
  whyNoEdit: 'The edit adds clauses only to the `handle_info/2` of a GenServer.',
  triggers: { calls: [':net_kernel.monitor_nodes'] },

  *check(file) {
    for (const module of file.modules) {
      const unhandled = unhandledEventsOf(file, module);
      if (!unhandled) continue;
      const { subscription, events, ofOneNode } = unhandled;
      const names = events.map((event) => `\`:${event}\``).join(' or ');
      const node = ofOneNode.length > 0 ? 'any node but the matched one' : 'a node';
      const happens = events.length === 2 ? 'joins or leaves' : events[0] === 'nodeup' ? 'comes up' : 'goes down';
      const fix = ignoreEventsFix(file, module, unhandled);
      yield {
        range: subscription.call.range,
        message: `Unhandled ${names}: the process crashes whenever ${node} ${happens}. Add a \`handle_info/2\` clause.`,
        related: ofOneNode.map((tuple) => ({ message: 'This clause matches the event of one node only.', range: tuple.range })),
        ...(fix ? { fix } : { suggestions: () => nodedownSuggestions(file, module, subscription, events.includes('nodeup')) }),
      };
    }
  },
} satisfies Rule;
