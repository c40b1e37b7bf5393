/** Adds and removes an option of a child or a start. */

import { definitionOf } from '../../../analysis/values/data-flow';
import { exprsAt, type FileFacts, parentOf } from '../../../elixir/facts';
import { appendItem, replace } from '../../../lint/edits/basic';
import { losesComment } from '../../../lint/edits/code';
import type { Start } from '../../../project/sites';
import type { Range, TextEdit } from '../../../text/positions';

export function addOption(file: FileFacts, { options }: Start, option: string): TextEdit | undefined {
  const list = definitionOf(file, options);
  if (list.kind !== 'list') return undefined;
  const [beforeLast, last] = [list.items.at(-2), list.items.at(-1)];
  // A keyword list without brackets has its options on one line, or each on its own.
  const separator =
    list.bare && beforeLast && last ? /^,\s+$/.exec(file.text.slice(beforeLast.range.end, last.range.start))?.[0] : undefined;
  return separator && last ? replace({ start: last.range.end, end: last.range.end }, separator + option) : appendItem(file, list, option);
}

export function removeOption(file: FileFacts, range: Range): TextEdit | undefined {
  const pair = exprsAt(file, range).find(({ kind }) => kind === 'pair');
  const list = pair && parentOf(file, pair);
  if (!pair || list?.kind !== 'list') return undefined;
  const index = list.items.indexOf(pair);
  const [before, next] = [list.items[index - 1], list.items[index + 1]];
  const removed = before ? { start: before.range.end, end: range.end } : next && { start: range.start, end: next.range.start };
  return removed && !losesComment(file, removed) ? replace(removed, '') : undefined;
}
