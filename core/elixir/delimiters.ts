/**
 * Matches the quotes, brackets and `do … end` of Elixir source without parsing it. The scan is fast enough for every file, and locates an
 * unclosed delimiter better than the parser's error recovery does. Only the parser decides that a file is broken.
 */

import { getOrCreate } from '../text/collections';
import { type ReadProblem, syntaxError } from '../text/problem';

export interface DelimiterScanResult {
  readonly problem?: ReadProblem;
  /** The deepest nesting. */
  readonly depth: number;
  /** How many blocks are open at the end of the text, if nothing else is. */
  readonly missingEnds?: number;
  /** What is open at the end of the text, outermost first. */
  readonly open?: readonly OpenDelimiter[];
}

interface OpenDelimiter {
  readonly opener: string;
  readonly closer: string;
  readonly at: number;
  /** Finds the next token inside a string or sigil; absent in code. */
  readonly inside?: RegExp;
}

const codeToken =
  /#.*|"""|'''|["'()[\]{}]|~(?:[a-z]|[A-Z][A-Z\d]*)("""|'''|[/|"'([{<])|\?(?<![\w\u0080-\uffff]\?)\\?[\s\S]|\b(?<![.:@\u0080-\uffff])(?:do|fn|end)(?![\w?!:\u0080-\uffff])|^<{7} /gm;

const closers: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}', '<': '>', '#{': '}', do: 'end', fn: 'end' };

const stringTokenPatternCache = new Map<string, RegExp>();

function stringTokenPattern(closer: string, interpolates: boolean): RegExp {
  const end = closer.length === 3 ? `^[ \\t]*${closer}` : `\\${closer}`;
  const source = `\\\\.|${end}${interpolates ? '|#\\{' : ''}`;
  return getOrCreate(stringTokenPatternCache, source, () => new RegExp(source, 'gm'));
}

/** Called at the end of each comment, string or sigil, and pair of brackets or `do … end`. `depth` counts the delimiters around it. */
type SpanVisitor = (kind: 'comment' | 'literal' | 'group', start: number, end: number, depth: number) => void;

interface DelimiterScan {
  readonly text: string;
  readonly stack: OpenDelimiter[];
  /** The first plain string that runs over a line end: after a missing quote, every later quote is paired with the wrong one. */
  multiline: OpenDelimiter | undefined;
}

const unclosedError = ({ at, opener, closer }: OpenDelimiter): ReadProblem => syntaxError(at, `\`${opener}\` has no closing \`${closer}\``);

/** In a fragment, a closer that does not match ends the innermost delimiter, if there is one, and the scan goes on. */
export function matchDelimiters(text: string, visit?: SpanVisitor, isFragment = false): DelimiterScanResult {
  const stack: OpenDelimiter[] = [];
  const scan: DelimiterScan = { text, stack, multiline: undefined };
  let depth = 0;
  for (let position = 0; ;) {
    const open = stack.at(-1);
    const pattern = open?.inside ?? codeToken;
    pattern.lastIndex = position;
    const match = pattern.exec(text);
    if (!match) return resultAtEnd(scan, depth);
    position = pattern.lastIndex;
    const { length } = stack;
    if (open?.inside) readStringToken(scan, match, open);
    else {
      const problem = readCodeToken(scan, match, open);
      if (problem && !isFragment) return { depth, problem };
      if (problem) stack.pop();
    }
    if (open && stack.length < length) visit?.(open.inside ? 'literal' : 'group', open.at, position, stack.length);
    else if (visit && !open?.inside && match[0][0] === '#') visit('comment', match.index, position, length);
    depth = Math.max(depth, stack.length);
  }
}

function resultAtEnd({ stack, multiline }: DelimiterScan, depth: number): DelimiterScanResult {
  const open = stack.at(-1);
  if (!open) return { depth };
  const problem = unclosedError(open.inside ? (multiline ?? open) : open);
  return { depth, problem, open: stack, ...(stack.every(({ closer }) => closer === 'end') && { missingEnds: stack.length }) };
}

/** Handles an interpolation, an escape or the closer of the string or sigil `open`. */
function readStringToken(scan: DelimiterScan, { 0: token, index: at }: RegExpExecArray, open: OpenDelimiter): void {
  const { text, stack, multiline } = scan;
  if (token === '#{') stack.push({ opener: token, closer: '}', at });
  else if (token[0] !== '\\') {
    stack.pop();
    if (!multiline && open.opener.length === 1 && text.slice(open.at, at).includes('\n')) scan.multiline = open;
  }
}

function readCodeToken(scan: DelimiterScan, match: RegExpExecArray, open: OpenDelimiter | undefined): ReadProblem | undefined {
  const { stack } = scan;
  const { 0: token, 1: sigilDelimiter, index: at } = match;
  if (sigilDelimiter || token[0] === '"' || token[0] === "'") {
    const closer = closers[sigilDelimiter ?? token] ?? sigilDelimiter ?? token;
    stack.push({ opener: token, closer, at, inside: stringTokenPattern(closer, !/^~[A-Z]/.test(token)) });
  } else if (token[0] === '<') return syntaxError(at, 'unresolved merge conflict');
  else if (token[0] === '#' || token[0] === '?') return undefined;
  else if (closers[token]) stack.push({ opener: token, closer: closers[token], at });
  else if (token === open?.closer) stack.pop();
  else return mismatchedCloser(scan, token, at);
  return undefined;
}

/** Reports the likeliest cause of a closer that does not match the innermost opener. */
function mismatchedCloser({ stack, multiline }: DelimiterScan, token: string, at: number): ReadProblem {
  if (multiline) return unclosedError(multiline);
  const open = stack.at(-1);
  return open && stack.some(({ closer }) => closer === token) ? unclosedError(open) : syntaxError(at, `unexpected \`${token}\``);
}
