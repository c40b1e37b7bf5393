/**
 * Matches the quotes, brackets and `do … end` of Elixir source without parsing it. It is fast enough for every file, and it locates an unclosed
 * delimiter better than the parser's error recovery does. Only the parser decides that a file is broken.
 */
import type { ReadProblem } from '../text/problem';

export interface Delimiters {
  readonly problem?: ReadProblem;
  /** The deepest nesting. */
  readonly depth: number;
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

const stringTokens = new Map<string, RegExp>();

function stringToken(closer: string, interpolates: boolean): RegExp {
  const end = closer.length === 3 ? `^[ \\t]*${closer}` : `\\${closer}`;
  const source = `\\\\.|${end}${interpolates ? '|#\\{' : ''}`;
  const token = stringTokens.get(source) ?? new RegExp(source, 'gm');
  stringTokens.set(source, token);
  return token;
}

export function matchDelimiters(text: string): Delimiters {
  const stack: OpenDelimiter[] = [];
  let depth = 0;
  /** The first plain string that runs over a line end: after a missing quote, every later quote is paired with the wrong one. */
  let multiline: OpenDelimiter | undefined;
  const failed = (at: number, what: string): Delimiters => ({ depth, problem: { kind: 'syntax', at, cause: `syntax error: ${what}` } });
  const unclosed = ({ at, opener, closer }: OpenDelimiter): Delimiters => failed(at, `\`${opener}\` has no closing \`${closer}\``);

  for (let position = 0; ; ) {
    const open = stack.at(-1);
    const pattern = open?.inside ?? codeToken;
    pattern.lastIndex = position;
    const match = pattern.exec(text);
    if (!match) return open ? unclosed(open.inside ? (multiline ?? open) : open) : { depth };
    const { 0: token, 1: sigilDelimiter, index: at } = match;
    position = pattern.lastIndex;
    if (open?.inside) {
      if (token === '#{') stack.push({ opener: token, closer: '}', at });
      else if (token[0] !== '\\') {
        stack.pop();
        if (!multiline && open.opener.length === 1 && text.slice(open.at, at).includes('\n')) multiline = open;
      }
    } else if (sigilDelimiter || token[0] === '"' || token[0] === "'") {
      const closer = closers[sigilDelimiter ?? token] ?? sigilDelimiter ?? token;
      stack.push({ opener: token, closer, at, inside: stringToken(closer, !/^~[A-Z]/.test(token)) });
    } else if (token[0] === '<') return failed(at, 'unresolved merge conflict');
    else if (token[0] === '#' || token[0] === '?') continue;
    else if (closers[token]) stack.push({ opener: token, closer: closers[token], at });
    else if (token === open?.closer) stack.pop();
    else if (multiline) return unclosed(multiline);
    else return open && stack.some(({ closer }) => closer === token) ? unclosed(open) : failed(at, `unexpected \`${token}\``);
    depth = Math.max(depth, stack.length);
  }
}
