/** Splits Markdown into blocks and sections. Only the build and the tests use this, so the product needs no Markdown parser. */
import { lexer, type Token, type Tokens } from 'marked';
import type { Range } from './positions';

export type ListItem = Tokens.ListItem;

export interface Block extends Range {
  readonly token: Token;
  readonly line: number;
}

/** A heading, and the blocks up to the next heading of the same or a higher level. */
export interface Section {
  readonly title: string;
  readonly heading: Block;
  readonly blocks: Block[];
}

/** Removes a byte order mark and normalizes line endings. The ranges of blocks refer to the result. */
export const withLineFeeds = (source: string): string => source.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');

export function blocksOf(text: string): readonly Block[] {
  let [start, line] = [0, 1];
  return lexer(text).flatMap((token) => {
    const block = { token, line, start, end: start + token.raw.trimEnd().length };
    start += token.raw.length;
    line += token.raw.split('\n').length - 1;
    return token.type === 'space' ? [] : [block];
  });
}

export function sectionsOf(blocks: readonly Block[], depth: number): readonly Section[] {
  const sections: Section[] = [];
  for (const block of blocks) {
    if (block.token.type === 'heading' && block.token.depth <= depth)
      sections.push({ title: block.token.text, heading: block, blocks: [] });
    else sections.at(-1)?.blocks.push(block);
  }
  return sections;
}
