/** Finds the list that is written for a value, and adds items to it. The wizard, the snippets and the quick fixes all add through this. */

import type { FileFacts } from '../../elixir/facts';
import { type Call, calledName, descendants, type Expr, type List } from '../../elixir/ir';
import { indentationAt, lineEnding, type Range, type TextEdit } from '../../text/positions';

interface Ranged {
  readonly range: Range;
}

export interface WrittenList extends Ranged {
  readonly items: readonly Ranged[];
  readonly tail?: Ranged | undefined;
}

/** Why the place of an addition is only likely, and the code to check. */
export interface Doubt extends Ranged {
  readonly message: string;
}

/** Whether `e` is a list in brackets, unlike `~w(…)` and the last keywords of a call. */
export const isWrittenList = ({ text }: FileFacts, e: Expr | undefined): e is List => e?.kind === 'list' && text[e.range.start] === '[';

export const syntaxDoubtIn = ({ broken, errorAt = 0 }: FileFacts): Doubt | undefined =>
  broken
    ? { message: 'This file has a syntax error. Correct it, and check the edit.', range: { start: errorAt, end: errorAt } }
    : undefined;

const isKeyword = (item: string): boolean => /^(?:\w+[?!]?|"[^"]*"):\s/.test(item);

export const startsLine = (text: string, offset: number): boolean =>
  text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset).trim() === '';

const onOwnLines = (text: string, items: readonly string[], indentation: string): string =>
  `\n${items.join(',\n')}`.replace(/\r?\n/g, lineEnding(text) + indentation);

/** Adds items after one of a list or of a call's keywords, on lines of their own if it has one. Its comment stays with it. */
export function insertAfter(text: string, { range: { start, end } }: Ranged, ...items: readonly string[]): TextEdit {
  const [rest = '', comma = '', comment = '', next] = /^([ \t]*,)?([ \t]*#[^\r\n]*)?(?=(.*))/.exec(text.slice(end)) ?? [];
  if (!startsLine(text, start) || (comma && next?.trim())) return { range: { start: end, end }, newText: `, ${items.join(', ')}` };
  const lines = onOwnLines(text, items, indentationAt(text, start));
  return { range: { start: end, end: end + rest.length }, newText: `,${comment}${lines}${comma}` };
}

/** An item of a list with the parentheses around it, which its range leaves out. */
function withParentheses(text: string, list: Ranged, { range }: Ranged): Ranged {
  const closing = /^(?:\s*\))*/.exec(text.slice(range.end, list.range.end))?.[0] ?? '';
  let { start } = range;
  while (text.slice(list.range.start, start).trimEnd().endsWith('(')) start = text.lastIndexOf('(', start - 1);
  return { range: { start, end: range.end + closing.length } };
}

/**
 * Adds items after the first `index` items. It leaves long lines to `core/elixir/layout`. Elixir allows nothing after a tail, and only
 * keywords after a keyword. So other items go before the keywords, and a keyword before a tail becomes a tuple.
 */
export function insertItems(text: string, list: WrittenList, items: readonly string[], index = list.items.length): TextEdit {
  const added = list.tail ? items.map((item) => item.replace(/^(\w+[?!]?): (.*)/s, '{:$1, $2}')) : items;
  const keyword = added.every(isKeyword) ? -1 : list.items.findIndex(({ range }) => isKeyword(text.slice(range.start, range.end)));
  const before = list.items[(keyword < 0 ? index : Math.min(index, keyword)) - 1];
  if (before) return insertAfter(text, withParentheses(text, list, before), ...added);

  const [open, close] = [list.range.start + 1, list.range.end - 1];
  const first = list.items[0] && withParentheses(text, list, list.items[0]).range.start;
  const edit = (start: number, end: number, newText: string) => ({ range: { start, end }, newText });
  if (first !== undefined && !startsLine(text, first)) return edit(first, first, `${added.join(', ')}, `);
  if (first !== undefined) return edit(open, open, `${onOwnLines(text, added, indentationAt(text, first))},`);
  if (text.endsWith(': []', close + 1)) return edit(open, close, added.join(', '));
  const outer = indentationAt(text, open);
  return edit(text.slice(0, close).trimEnd().length, close, `${onOwnLines(text, added, `${outer}  `)}${lineEnding(text)}${outer}`);
}

/** Whether a filter looks only at whether an item is `nil`, `false` or `[]`. */
function testsPresence(test: Expr): boolean {
  const parts = [...descendants(test)];
  const variables = new Set(parts.flatMap((e) => (e.kind === 'variable' ? e.name : [])));
  const isPlain = (e: Expr) => {
    if (e.kind === 'call' || e.kind === 'capture') return e.name === 'is_nil';
    if (e.kind === 'binary') return /^(?:[!=]==?|in|not in|and|or)$/.test(e.operator);
    return e.kind === 'atom' ? e.value === 'nil' || e.value === 'false' : /^(?:fn|clause|block|list|unary|variable)$/.test(e.kind);
  };
  return test.kind !== 'variable' && variables.size <= 1 && parts.every(isPlain);
}

export const dropsOnlyBlanks = (call: Call): boolean =>
  /^Enum\.(?:filter|reject)$/.test(calledName(call)) && call.args.slice(1).every(testsPresence);
