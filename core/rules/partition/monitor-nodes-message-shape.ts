import { type FileFacts, textOf } from '../../elixir/facts';
import { children, type Expr, isUnderscored } from '../../elixir/ir';
import { insertAt, replace } from '../../lint/fix';
import type { Finding, Fix, Rule, Suggestion } from '../../lint/rule';
import { type EventPattern, eventPatternsOf, monitorsNodesOtherwise, type Subscription, subscriptionsOf } from './analysis/node-events';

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
      for (const pattern of patterns) {
        const info = pattern.tuple.items[2];
        if (first.info === 'list' && info?.kind === 'map' && pattern.size === 3)
          yield { ...wrongInfo(info, first, 'a keyword list', 'a map'), suggestions };
        if (first.info === 'map' && info?.kind === 'list' && pattern.size === 3)
          yield { ...wrongInfo(info, first, 'a map', 'a list'), suggestions };
      }
    }
  },
} satisfies Rule;

function wrongSize({ tuple, event }: EventPattern, subscription: Subscription, suggestions: () => readonly Suggestion[]): Finding {
  const sent = subscription.size === 3 ? `{:${event}, node, info}` : `{:${event}, node}`;
  const fix = resize(tuple, subscription.size);
  return {
    range: tuple.range,
    message: `Wrong tuple size for a node event: this subscription sends \`${sent}\`, so the clause never matches. Change the pattern to that shape.`,
    related: [{ message: 'The process subscribes here.', range: subscription.call.range }],
    ...(fix ? { fix } : { suggestions }),
  };
}

function resize(tuple: EventPattern['tuple'], size: 2 | 3): Fix | undefined {
  const [, node, info] = tuple.items;
  if (!node) return undefined;
  if (size === 3) return { title: 'Match the third element', edits: [insertAt(node.range.end, ', _info')] };
  // What the body uses of the third element cannot be had from the pair.
  if (info?.kind !== 'variable' || !info.name.startsWith('_')) return undefined;
  return { title: 'Match the 2-tuple', edits: [replace({ start: node.range.end, end: info.range.end }, '')] };
}

/** Subscribes to the 3-tuples that the clauses match, if they agree. */
function subscribeAsMatched(file: FileFacts, { call, info }: Subscription, patterns: readonly EventPattern[]): readonly Suggestion[] {
  const [on, options] = call.args;
  const thirds = patterns.map(({ tuple }) => tuple.items[2]);
  const kinds = new Set(thirds.flatMap((e) => (isUnderscored(e) ? [] : (e?.kind ?? 'none'))));
  const wanted = kinds.has('map') ? 'map' : 'list';
  // A variable is used as what the subscription sends today.
  if (!on || kinds.has('none') || wanted === info || (kinds.size > 1 && (info !== undefined || wanted === 'map'))) return [];
  const written = options && info ? children(options).map((option) => textOf(file, option.range)) : [':nodedown_reason'];
  const entries = written.map((option) =>
    option.replace(/^:nodedown_reason$/, 'nodedown_reason: true').replace(/^\{:(\w+), (.*)\}$/, '$1: $2'),
  );
  const isReason = (entry: string): boolean => entry === 'nodedown_reason: true';
  const list = [...entries.filter(isReason).map(() => ':nodedown_reason'), ...entries.filter((entry) => !isReason(entry))];
  const code = wanted === 'map' ? `%{${entries.join(', ')}}` : `[${list.join(', ')}]`;
  const edit = options ? replace(options.range, code) : insertAt(on.range.end, `, ${code}`);
  return [{ title: `Subscribe with a ${wanted} of options${wanted === 'map' ? ' (needs OTP 25.1)' : ''}`, edits: [edit] }];
}

function wrongInfo(info: Expr, subscription: Subscription, sent: string, matched: string): Finding {
  return {
    range: info.range,
    message: `Node event pattern never matches: the third element is ${sent}, not ${matched}. Match ${sent}, or pass the \`monitor_nodes\` options as ${matched}.`,
    related: [{ message: 'The process subscribes here.', range: subscription.call.range }],
  };
}
