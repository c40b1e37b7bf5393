/** Makes the clauses of a process fit the node events that it subscribes to. */

import { type FileFacts, type FunctionClause, type ModuleDef, textOf } from '../../../elixir/facts';
import { children, type Expr, isAtom, isUnderscored, tupleItems } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { suggestFix } from '../../../lint/edits/code';
import type { Fix, Suggestion } from '../../../lint/rule';
import { indentationAt, lineEnding, type TextEdit } from '../../../text/positions';
import type { UnhandledEvents } from '../analysis/event-clauses';
import { type EventPattern, eventPatternsOf, type NodeEvent, type Subscription } from '../analysis/node-events';

/** Adds a no-op `handle_info/2` clause per event after the given clause, with a blank line between if that clause spans several lines. */
function ignoreEvents(file: FileFacts, { clause }: FunctionClause, events: readonly NodeEvent[], { size }: Subscription): TextEdit {
  const { start, end } = clause.range;
  const newline = lineEnding(file.text);
  const info = size === 3 ? ', _info' : '';
  const indentation = indentationAt(file.text, start);
  const clauses = events.map((event) => `${indentation}def handle_info({:${event}, _node${info}}, state), do: {:noreply, state}`);
  const gap = file.text.slice(start, end).includes('\n') ? newline + newline : newline;
  return insertAt(end, gap + clauses.join(newline));
}

/** Returns a fix that appends no-op `handle_info/2` clauses to a GenServer. Undefined if the module would then ignore every `:nodedown`. */
export function ignoreEventsFix(
  file: FileFacts,
  module: ModuleDef,
  { subscription, handler, events, ofOneNode }: UnhandledEvents,
): Fix | undefined {
  const last = handler.clauses.at(-1);
  if (!last || !module.behaviours.includes('GenServer')) return undefined;
  if (events.includes('nodedown') && !eventPatternsOf(file, module).some(({ event }) => event === 'nodedown')) return undefined;
  const names = events.map((event) => `:${event}`).join(' and ');
  return {
    title: `Ignore ${names}${ofOneNode.length > 0 ? ' of other nodes' : ''}`,
    edits: [ignoreEvents(file, last, events, subscription)],
  };
}

export function eventTupleSizeFix(tuple: EventPattern['tuple'], size: 2 | 3): Fix | undefined {
  const [, node, info] = tuple.items;
  if (!node) return undefined;
  if (size === 3) return { title: 'Match the third element', edits: [insertAt(node.range.end, ', _info')] };
  // The third element can be dropped only if it is unused.
  if (!info || !isUnderscored(info)) return undefined;
  return { title: 'Match the 2-tuple', edits: [replace({ start: node.range.end, end: info.range.end }, '')] };
}

/** Suggests changing the subscription's options to get the 3-tuples that the clauses match, if all expect the same format. */
export function suggestSubscriptionOptions(
  file: FileFacts,
  { call, info }: Subscription,
  patterns: readonly EventPattern[],
): readonly Suggestion[] {
  const [on, options] = call.args;
  const thirds = patterns.map(({ tuple }) => tuple.items[2]);
  const kinds = new Set(thirds.flatMap((e) => (isUnderscored(e) ? [] : (e?.kind ?? 'none'))));
  const wanted = kinds.has('map') ? 'map' : 'list';
  // A clause that binds the third element to a variable is assumed to rely on its current format.
  if (!on || kinds.has('none') || wanted === info || (kinds.size > 1 && (info !== undefined || wanted === 'map'))) return [];
  const entryOf = (option: Expr): string => {
    if (isAtom(option, 'nodedown_reason')) return 'nodedown_reason: true';
    const [key, value] = option.kind === 'pair' ? children(option) : tupleItems(option, 2);
    return key?.kind === 'atom' && value ? `${key.value}: ${textOf(file, value.range)}` : textOf(file, option.range);
  };
  const entries = options && info ? children(options).map(entryOf) : ['nodedown_reason: true'];
  const isReason = (entry: string): boolean => entry === 'nodedown_reason: true';
  const list = [...entries.filter(isReason).map(() => ':nodedown_reason'), ...entries.filter((entry) => !isReason(entry))];
  const code = wanted === 'map' ? `%{${entries.join(', ')}}` : `[${list.join(', ')}]`;
  const edit = options ? replace(options.range, code) : insertAt(on.range.end, `, ${code}`);
  return suggestFix({ title: `Subscribe with a ${wanted} of options`, caveat: wanted === 'map' ? 'Needs OTP 25.1.' : undefined }, edit);
}
