import { tupleItems } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { buildsEvent, eventPatternsOf, matchesMessage, monitorsNodesOtherwise, subscriptionsOf } from './analysis/node-events';
import { eventTupleSizeFix, suggestSubscriptionOptions } from './edits/event-fix';

export default {
  id: 'monitor-nodes-message-shape',
  summary: 'A clause for node events does not match the message format of the subscription.',
  category: 'partition-tolerance',
  severity: 'error',
  hasSuggestions: true,
  fixable: 'unsafe',
  whyNoEdit: "The module's clauses and subscriptions expect different formats, so only you know which one is meant.",
  triggers: { calls: [':net_kernel.monitor_nodes'] },

  *check(file) {
    for (const module of file.modules) {
      const subscriptions = subscriptionsOf(file, module);
      const [first, ...others] = subscriptions;
      if (!first || others.some((s) => s?.size !== first.size || s.info !== first.info)) continue;
      const patterns = eventPatternsOf(file, module).filter((pattern) => matchesMessage(file, pattern));
      const suggestions = () => (others.length === 0 ? suggestSubscriptionOptions(file, first, patterns) : []);
      if (first.size === 3 && monitorsNodesOtherwise(file, module)) continue;
      const related = [{ message: 'The process subscribes here.', range: first.call.range }];
      const matched = new Set(patterns.flatMap(({ event, size }) => (size === first.size ? event : [])));
      for (const pattern of patterns) {
        const { tuple, event, size } = pattern;
        if (matched.has(event) || (size !== 2 && size !== 3)) continue;
        const sent = first.size === 3 ? `{:${event}, node, info}` : `{:${event}, node}`;
        const isOwn = buildsEvent(file, module, pattern);
        const fix = isOwn ? undefined : eventTupleSizeFix(tuple, first.size);
        const rest = isOwn ? 'misses it. Add a clause for that shape' : 'never matches. Change the pattern to that shape';
        yield {
          range: tuple.range,
          message: `Wrong tuple size for a node event: this subscription sends \`${sent}\`, so the clause ${rest}.`,
          related,
          ...(fix ? { fix } : { suggestions }),
        };
      }
      for (const info of patterns.map(({ tuple }) => tupleItems(tuple, 3)[2])) {
        if (!first.info || info?.kind !== (first.info === 'list' ? 'map' : 'list')) continue;
        const [sent, written] = first.info === 'list' ? ['a keyword list', 'a map'] : ['a map', 'a list'];
        yield {
          range: info.range,
          message: `Node event pattern never matches: the third element is ${sent}, not ${written}. Match ${sent}, or pass the \`monitor_nodes\` options as ${written}.`,
          related,
          suggestions,
        };
      }
    }
  },
} satisfies Rule;
