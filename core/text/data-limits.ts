/** Checks JSON and YAML against the limits before they are parsed. The parsers are recursive, and YAML's is quadratic in the number of keys. */
import { createScanner } from 'jsonc-parser';
import { CST, Lexer, Parser } from 'yaml';
import { limits } from './limits';

/** An error in a data file, with its offset. */
export interface DataError {
  readonly message: string;
  readonly offset: number;
}

export interface DataToken {
  readonly offset: number;
  /** The number of lists and mappings that are open after this token. */
  readonly depth: number;
  readonly startsEntry: boolean;
}

export function* jsonTokens(text: string): Iterable<DataToken> {
  const scanner = createScanner(text, true);
  // The parser skips a bracket that closes nothing, so only the matching one ends a level.
  const closers: string[] = [];
  for (scanner.scan(); scanner.getTokenOffset() < text.length; scanner.scan()) {
    const offset = scanner.getTokenOffset();
    const token = text.charAt(offset);
    if (token === '[' || token === '{') closers.push(token === '[' ? ']' : '}');
    else if (token === closers.at(-1)) closers.pop();
    yield { offset, depth: closers.length, startsEntry: '[{,'.includes(token) };
  }
}

/** YAML also nests without brackets, so the depth comes from the stack of the library's first pass, which is incremental. */
export function* yamlTokens(text: string): Iterable<DataToken> {
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    const { offset } = parser;
    Array.from(parser.next(token));
    const open = parser.stack.filter(CST.isCollection);
    const marks = open.at(-1)?.type === 'flow-collection' ? '[{,' : ':-?';
    yield { offset, depth: open.length, startsEntry: token.length === 1 && marks.includes(token) };
  }
}

export function limitErrorIn(tokens: Iterable<DataToken>, mostEntries: number = limits.dataEntries.most): DataError | undefined {
  const { most } = limits.dataDepth;
  let entries = 0;
  for (const { offset, depth, startsEntry } of tokens) {
    if (depth > most) return { message: `The file is nested more than ${most} levels deep. Is this the right file?`, offset };
    if (startsEntry && ++entries > mostEntries)
      return { message: `More than ${mostEntries} keys and list items. Is this the right file?`, offset };
  }
  return undefined;
}

/** For JSON that may have any number of entries. */
export const jsonDepthErrorIn = (text: string): DataError | undefined => limitErrorIn(jsonTokens(text), Number.POSITIVE_INFINITY);
