/** The pieces of a file that `--why` removes, one at a time, to find the one that silences a rule. */

import type { FileFacts } from '../../../core/elixir/facts';
import type { Expr } from '../../../core/elixir/ir';
import type { Range } from '../../../core/text/positions';

/** Statements, clauses, pipeline steps, list items and options. The nearest to the line come first, and of those the shortest. */
export function removableParts(file: FileFacts, line: Range): readonly Range[] {
  const distanceOf = ({ start, end }: Range): number => Math.max(0, start - line.end, line.start - end);
  return file.exprs
    .flatMap((e) => partsOf(e, file.text))
    .sort((a, b) => distanceOf(a) - distanceOf(b) || a.end - a.start - (b.end - b.start));
}

function partsOf(e: Expr, text: string): readonly Range[] {
  switch (e.kind) {
    case 'clause':
      return [e.range];
    case 'block':
      // Removing a binding leaves its variable undefined, which explains nothing.
      return e.body.flatMap(({ kind, range }) => (kind === 'call' && e.body.length > 1 ? range : []));
    case 'list':
      return e.items.map(({ range }) => range);
    case 'call':
      return e.piped ? [{ start: text.lastIndexOf('|>', e.callee.start), end: e.range.end }] : [];
    default:
      return [];
  }
}

/** Replaces a part and its separating comma by spaces, so that all offsets stay valid. */
export function blanked(text: string, part: Range): string {
  let { start, end } = part;
  const before = text.slice(0, start).trimEnd();
  if (text[end] === ',' && !text.startsWith('|>', start)) end++;
  else if (before.endsWith(',')) start = before.length - 1;
  return text.slice(0, start) + text.slice(start, end).replace(/[^\r\n]/g, ' ') + text.slice(end);
}
