/** Wraps the paragraphs and list items of a Markdown page that have a long line. Code, tables and headings stay as they are. */
import { blocksOf } from '../../core/text/markdown-blocks';

const width = 120;

/** Matches a word. Code spans and links count as one word, so that wrapping does not hide them from a text search. */
const wordPattern = /(?:(`+).+?(?<!`)\1(?!`)|\[[^[\]]*\]\(|[^ ])+/g;
const itemMarker = /^ *(?:[-*+]|\d+\.) +/;
/** Matches a word that would start a new Markdown block if it began a line. */
const blockMarker = /^(?:[-+*=_#]+$|\d+[.)]$|[>|]|<(?!http)|```|~~~)/;
/** Matches layout that rewrapping would destroy: a hard line break, a blank line, or a nested quote, table or code block. */
const fixedLayoutPattern = /(?: {2}|\\)\n|\n *(?:\n|[>|]|```|~~~)/;

export function wrapMarkdown(page: string): string {
  return blocksOf(page).reduceRight((text, { token, start, end }) => {
    const block = page.slice(start, end);
    if ((token.type !== 'paragraph' && token.type !== 'list') || fixedLayoutPattern.test(block)) return text;
    const paragraphs = token.type === 'list' ? block.split(/\n(?= *(?:[-*+]|\d+\.) )/) : [block];
    return text.slice(0, start) + paragraphs.map(wrapParagraph).join('\n') + text.slice(end);
  }, page);
}

function wrapParagraph(paragraph: string): string {
  if (paragraph.split('\n').every((line) => line.length <= width)) return paragraph;
  const marker = itemMarker.exec(paragraph)?.[0] ?? '';
  const words = paragraph.slice(marker.length).replace(/\n */g, ' ').match(wordPattern) ?? [];
  const pieces = joinAdjacent(words, (_, next) => blockMarker.test(next));
  const lines = joinAdjacent(pieces, (line, next) => `${marker}${line} ${next}`.length <= width);
  return marker + lines.join(`\n${' '.repeat(marker.length)}`);
}

function joinAdjacent(parts: readonly string[], belongTogether: (last: string, next: string) => boolean): readonly string[] {
  const result: string[] = [];
  for (const part of parts) {
    const last = result.at(-1);
    result.push(last !== undefined && belongTogether(last, part) ? `${result.pop()} ${part}` : part);
  }
  return result;
}
