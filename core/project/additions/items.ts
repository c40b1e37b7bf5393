/** Finds the list that is written for a value, and adds items to it. The wizard, the snippets and the quick fixes all add through this. */

import type { FileFacts } from '../../elixir/facts';
import type { Expr, List } from '../../elixir/ir';
import { defaultWidth } from '../../elixir/tokens';
import { indentationAt, type Range, type TextEdit } from '../../text/positions';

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

/**
 * Adds items after the first `index` items, laid out as the formatter would. Comments stay with their items. Elixir allows nothing after a
 * tail, and only keywords after a keyword. So other items go before the keywords, and a keyword before a tail becomes a tuple.
 */
export function insertItems(text: string, list: WrittenList, items: readonly string[], index = list.items.length): TextEdit {
  const sourceOf = ({ range }: Ranged) => text.slice(range.start, range.end);
  const added = list.tail ? items.map((item) => item.replace(/^(\w+[?!]?): (.*)/s, '{:$1, $2}')) : items;
  const keyword = added.every(isKeyword) ? -1 : list.items.map(sourceOf).findIndex(isKeyword);
  const at = keyword < 0 ? index : Math.min(index, keyword);

  const { start, end } = list.range;
  const outer = indentationAt(text, start);
  const edit = (from: number, to: number, newText: string) => ({ range: { start: from, end: to }, newText });
  const lines = (some: readonly string[], indentation: string) => some.map((item) => `\n${indentation}${item}`).join(',');
  const [before, first] = [list.items[at - 1]?.range, list.items[0]?.range];
  if (!sourceOf(list).includes('\n')) {
    const head = text.slice(text.lastIndexOf('\n', start) + 1, start);
    const line = head + (text.slice(start).split(/\r?\n/, 1)[0] ?? '');
    if (first && [line, ...added].join(', ').length <= defaultWidth)
      return before ? edit(before.end, before.end, `, ${added.join(', ')}`) : edit(first.start, first.start, `${added.join(', ')}, `);
    const all = list.items.map(sourceOf).toSpliced(at, 0, ...added);
    const broken = (margin: string) =>
      `[${lines(all, `${margin}  `)}${list.tail ? `\n${margin}  | ${sourceOf(list.tail)}` : ''}\n${margin}]`;
    const isBody = /^\s*defp? /.test(head) && head.endsWith(', do: ');
    return isBody ? edit(start - ' do: '.length, end, `\n${outer}  do: ${broken(`${outer}  `)}`) : edit(start, end, broken(outer));
  }
  if (!first) return edit(start + text.slice(start, end - 1).trimEnd().length, end - 1, `${lines(added, `${outer}  `)}\n${outer}`);
  const inner = text.slice(start, first.start).includes('\n') ? indentationAt(text, first.start) : `${outer}  `;
  if (!before) return edit(start + 1, start + 1, `${lines(added, inner)},`);
  const [rest = '', comma = '', comment = ''] = /^([ \t]*,)?([ \t]*#[^\r\n]*)?/.exec(text.slice(before.end)) ?? [];
  return edit(before.end, before.end + rest.length, `,${comment}${lines(added, inner)}${comma}`);
}
