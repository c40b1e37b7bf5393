/**
 * Compiles log line templates to regexes. A template is the line in Elixir notation, and starts with literal text.
 *
 * - A line break may occur anywhere, and a space matches any white space or none.
 * - Stray spaces from copy and paste may occur in literal text and around placeholders.
 * - The colon of `:atom` is optional, so Erlang notation matches too. A quote matches up to two quotes of either kind.
 * - `^` and `$` match the start and end of a line, or of a string in it.
 * - `<name>` is a placeholder (a hole), whose pattern is in `holes`.
 * - `…` skips a few lines at most, which are never shown. It stops at `(EXIT)`, so a call does not get the next call's reason.
 *
 * Every repetition is bounded, so a search takes linear time.
 */

/** The assumed upper bound on the length of a match, in characters. The scanner keeps this much lookahead between blocks. */
export const maxMatchLength = 4096;

/** The maximum prefix length per template. Keeps the combined prefix regex small enough for V8 to optimize. */
const maxPrefixLength = 12;

const escapeRegExpChar = (char: string): string => char.replace(/[\\^$.*+?()[\]{}|/]/, '\\$&');

/** Matches optional stray spaces. The lookbehind prevents overlap with a space in the template, which would multiply backtracking. */
const straySpaces = String.raw`(?:(?<=\S)[^\S\n]{1,4})?`;

/** Allows a line break after each character. */
const allowingLineBreaks = (literal: string): string => [...literal].map((char) => `${escapeRegExpChar(char)}\\n?`).join('');

/** Matches an unquoted run of `chars`. It may wrap onto the next line only if more of the template follows to mark its end. */
const unquotedRun = (chars: string, isLast: boolean): string => (isLast ? `[${chars}]{1,255}` : `[\\n${chars}]{1,255}?`);
const quotedTextPattern = String.raw`(?:~\n?c\n?|:\s?)?["']{1,2}[^"' ]{0,255}["']{1,2}`;
const quotedNode = `["']{1,2}[^"' @]{0,255}@[^"' ]{0,255}["']{1,2}`;

type Hole = (isLast: boolean) => string;

/** Matches an unquoted node name, allowing a line break before or right after the `@`. */
const bareNode: Hole = (isLast) => `[\\w-]{1,255}(?:\\n[\\w-]{0,255})?@\\n?${unquotedRun(String.raw`\w.:%-`, isLast)}`;
const nameHole: Hole = (isLast) =>
  `${quotedTextPattern}|:?\\n?(?:${allowingLineBreaks('nonode@nohost')}|${bareNode(isLast)}|${unquotedRun(String.raw`\w.@:%/-`, isLast)})`;
const wordHole: Hole = (isLast) => `${quotedTextPattern}|:?${unquotedRun(String.raw`\w.-`, isLast)}`;
const numberHole: Hole = (isLast) => unquotedRun(String.raw`\d`, isLast);

const holes: Readonly<Record<string, Hole>> = {
  peer: nameHole,
  self: nameHole,
  /** A name that may be invalid. */
  name: (isLast) => `'[^']{0,255}'|${nameHole(isLast)}`,
  host: nameHole,
  service: nameHole,
  account: wordHole,
  /** Only a node name written as an Elixir atom. Use it for wordings that other programs log too. */
  node: (isLast) => `:\\n?(?: ?${quotedNode}|${allowingLineBreaks('nonode@nohost')}|${bareNode(isLast)})`,
  /** A node name in Elixir or Erlang notation. */
  erlang: (isLast) => `:?\\n?(?:${quotedNode}|${bareNode(isLast)})`,
  word: wordHole,
  reason: wordHole,
  /** An atom but never a string, which could be a secret token. */
  module: (isLast) => `(?::\\n?"|')[^"' ]{0,255}["']|:?${unquotedRun(String.raw`\w.`, isLast)}`,
  /** Only an Elixir alias or atom. Use it for wordings that other programs log too. */
  alias: () => String.raw`[A-Z:][\w.]{0,255}`,
  resource: wordHole,
  namespace: wordHole,
  number: numberHole,
  port: numberHole,
  sign: () => `["']?[-+]`,
  /** A pid or reference of another node: on its own node, the first number is 0. */
  remote: () => String.raw`(?:#[\nA-Za-z]{3,12})?<\n?[1-9][\n\d.]{4,60}>`,
  amount: numberHole,
  version: () => String.raw`\d[\n\w.+-]{2,60}`,
};

/** Placeholders whose values differ in every occurrence. They are displayed but not captured, so the occurrences are grouped. */
const uncapturedHoles: ReadonlySet<string> = new Set(['remote', 'amount']);

export interface Template {
  /** Regex fragments that, concatenated, match the template's prefix. */
  readonly start: readonly string[];
  readonly firstChar: string;
  matchAt(text: string, offset: number): Match | undefined;
}

export interface Match {
  readonly end: number;
  readonly values: Readonly<Record<string, string>>;
  /** The matched text on one line, without what was skipped. */
  shown(): string;
}

interface Part {
  readonly pattern: string;
  readonly hole?: string;
  /** For literal text, the pattern of each character. */
  readonly chars?: readonly string[];
  show(matched: string): string;
}

const withoutLineBreaks = (text: string): string => text.replaceAll('\n', '');

function literal(token: string): Part {
  const chars = [...token].map((char, index, all) => {
    const gap = /\w\w/.test(`${all[index - 1]}${char}`) ? '\\s?' : '\\s{0,4}';
    return `${index === 0 ? '' : gap}${escapeRegExpChar(char)}${index === all.length - 1 ? '\\n?' : ''}`;
  });
  return { pattern: chars.join(''), chars, show: () => token };
}

function partOf(token: string, isLast: boolean): Part {
  if (token === ' ') return { pattern: String.raw`\s{0,120}`, show: (matched) => matched && ' ' };
  if (token === '…')
    return { pattern: String.raw`(?:(?!\(EXIT\))[^]){0,600}?`, show: (matched) => (matched.trim() === '' ? matched && ' ' : ' … ') };
  if (token === '"' || token === "'") return { pattern: `["']{0,2}\\n?`, show: withoutLineBreaks };
  if (token === '^') return { pattern: '(?<![^\\n"])', show: () => '' };
  if (token === '$') return { pattern: '(?:(?<=\\n)|(?![^\\n"]))', show: () => '' };
  if (token === ':') return { pattern: ':?\\n?', show: withoutLineBreaks };
  const hole = /^<([a-z]+)>$/.exec(token)?.[1];
  if (hole === undefined) return literal(token);
  const pattern = holes[hole]?.(isLast);
  if (pattern === undefined) throw new Error(`Unknown hole \`${token}\`.`);
  return { pattern: `(?:${pattern})${isLast ? '' : '\\n?'}`, hole, show: withoutLineBreaks };
}

function unquoted(text: string): string {
  const inQuotes = /^(?:~c|: ?)?["']{1,2}([^"']*)/.exec(text)?.[1];
  return inQuotes ?? text.replace(/^:(?!:)/, '');
}

/**
 * Returns the pattern for stray spaces between two tokens. Next to an optional quote they match only if the quote is present; otherwise the
 * JSON key `node":` would match `node :"a@b"`.
 */
function gapBetween(before: string, after: string): string {
  if (/[ \u2026^]/.test(before + after)) return '';
  if (/["']/.test(before)) return `(?:(?<=["'])${straySpaces})?`;
  return /["']/.test(after) ? `(?:${straySpaces}(?=["']))?` : straySpaces;
}

export function compileTemplate(template: string): Template {
  const tokens = template.split(/(<[a-z]+>|[ \u2026"'^$]|(?<=[ {[(]):(?=[a-z]))/).filter((token) => token !== '');
  const parts = tokens.map((token, index) =>
    // After a quote, a colon ends a key of JSON and begins no atom.
    token === ':' && tokens[index - 1] === '"' ? literal(token) : partOf(token, index === tokens.length - 1),
  );
  const gaps = tokens.map((token, index) => gapBetween(tokens[index - 1] ?? ' ', token));
  const regex = new RegExp(parts.map(({ pattern }, index) => `${gaps[index]}(${pattern})`).join(''), 'y');
  const firstVariable = tokens.findIndex((token, index) => token === '…' || parts[index]?.hole !== undefined);
  const leading = parts.slice(0, Math.min(firstVariable < 0 ? parts.length : firstVariable, 5));
  return {
    start: leading
      .flatMap(({ pattern, chars = [pattern] }, index) => [`${gaps[index]}${chars[0]}`, ...chars.slice(1)])
      .slice(0, maxPrefixLength),
    firstChar: template.replace('^', '').charAt(0),
    matchAt(text, offset) {
      regex.lastIndex = offset;
      const match = regex.exec(text);
      if (!match) return undefined;
      const values: Record<string, string> = {};
      parts.forEach(({ hole }, index) => {
        if (hole !== undefined && !uncapturedHoles.has(hole)) values[hole] = unquoted(withoutLineBreaks(match[index + 1] ?? ''));
      });
      const shown = () => {
        // Include a preceding `{`, `'` or `:` that opens the template's first atom or tuple.
        const opening = /['{]?:?$/.exec(text.slice(Math.max(0, offset - 2), offset))?.[0] ?? '';
        // A line break in place of a space was consumed by the preceding part, so restore the space.
        const pieces = parts.map(({ show }, index) =>
          show(match[index + 1] || (tokens[index] === ' ' && match[index]?.endsWith('\n') ? ' ' : '')),
        );
        return opening + pieces.join('').replace(/ {2,}/g, ' ');
      };
      return { end: regex.lastIndex, values, shown };
    },
  };
}
