import type { Expr } from '../../elixir/ir';
import { tupleItems } from '../../elixir/ir';
import type { Finding, Rule, Suggestion } from '../../lint/rule';
import { type EventPattern, eventPatternsOf, monitorsNodesOtherwise, type Subscription, subscriptionsOf } from './analysis/node-events';
import { resizeFix, subscribeAsMatched } from './edits/event-fix';

export default {
  id: 'monitor-nodes-message-shape',
  summary: 'A clause for node events does not match the message format of the subscription.',
  category: 'partition-tolerance',
  severity: 'error',
  hasSuggestions: true,
  fixable: 'safe',
  triggers: { calls: [':net_kernel.monitor_nodes'] },

  *check(file) {
    for (const module of file.modules) {
      const subscriptions = subscriptionsOf(file, module);
      const [first, ...others] = subscriptions;
      if (!first || others.some((s) => s?.size !== first.size || s.info !== first.info)) continue;
      const patterns = eventPatternsOf(file, module);
      const suggestions = () => (others.length === 0 ? subscribeAsMatched(file, first, patterns) : []);
      if (first.size === 3 && monitorsNodesOtherwise(file, module)) continue;
      for (const event of ['nodeup', 'nodedown'] as const) {
        const ofEvent = patterns.filter((p) => p.event === event);
        if (ofEvent.some((p) => p.size === first.size)) continue;
        yield* ofEvent.filter((p) => p.size === 2 || p.size === 3).map((p) => wrongSize(p, first, suggestions));
      }
      for (const info of patterns.map(({ tuple }) => tupleItems(tuple, 3)[2])) {
        if (first.info === 'list' && info?.kind === 'map') yield { ...wrongInfo(info, first, 'a keyword list', 'a map'), suggestions };
        if (first.info === 'map' && info?.kind === 'list') yield { ...wrongInfo(info, first, 'a map', 'a list'), suggestions };
      }
    }
  },
} satisfies Rule;

function wrongSize({ tuple, event }: EventPattern, subscription: Subscription, suggestions: () => readonly Suggestion[]): Finding {
  const sent = subscription.size === 3 ? `{:${event}, node, info}` : `{:${event}, node}`;
  const fix = resizeFix(tuple, subscription.size);
  return {
    range: tuple.range,
    message: `Wrong tuple size for a node event: this subscription sends \`${sent}\`, so the clause never matches. Change the pattern to that shape.`,
    related: [{ message: 'The process subscribes here.', range: subscription.call.range }],
    ...(fix ? { fix } : { suggestions }),
  };
}

function wrongInfo(info: Expr, subscription: Subscription, sent: string, matched: string): Finding {
  return {
    range: info.range,
    message: `Node event pattern never matches: the third element is ${sent}, not ${matched}. Match ${sent}, or pass the \`monitor_nodes\` options as ${matched}.`,
    related: [{ message: 'The process subscribes here.', range: subscription.call.range }],
  };
}
