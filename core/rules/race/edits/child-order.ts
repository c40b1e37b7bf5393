/** Starts a child after the sibling that it uses. */

import { lastPart } from '../../../analysis/sources/project-sources';
import { ancestorsOf, exprsAt, type FileFacts, textOf } from '../../../elixir/facts';
import { replace } from '../../../lint/edits/basic';
import { losesComment, suggest } from '../../../lint/edits/code';
import type { Suggestion } from '../../../lint/rule';
import type { Child } from '../../../project/children';
import { contains, type Range } from '../../../text/positions';

/** Rotates the items of the list that holds both. Comments between them would end up at another child. */
export function startAfter(file: FileFacts, child: Range, other: Child): readonly Suggestion[] {
  const list = exprsAt(file, child)
    .flatMap((e) => [...ancestorsOf(file, e)])
    .find((e) => e.kind === 'list' && contains(e.range, other.range));
  const items = list?.kind === 'list' ? list.items : [];
  const [from = -1, to = -1] = [child, other.range].map((range) => items.findIndex((item) => contains(item.range, range)));
  const moved = from < 0 ? [] : items.slice(from, to + 1).map(({ range }) => range);
  const span = { start: (items[from - 1] ?? { range: { end: list?.range.start ?? 0 } }).range.end, end: moved.at(-1)?.end ?? 0 };
  if (moved.length < 2 || losesComment(file, span, moved)) return [];
  const edits = moved.map((range, at) => replace(range, textOf(file, moved[(at + 1) % moved.length] as Range)));
  return suggest(`Start it after \`${lastPart(other.module)}\``, ...edits);
}
