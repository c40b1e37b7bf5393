/**
 * Templates of log lines. A template is the line in Elixir notation, and begins with literal text.
 *
 * - A line break may fall anywhere, and a space stands for any white space or none.
 * - Stray spaces, which copying leaves behind, may stand in literal text and around holes.
 * - The colon of `:atom` is optional, so Erlang notation matches too. A quote is any number of either kind.
 * - `^` and `$` are the start and the end of a line or of a string in it.
 * - `<name>` is a hole, of the kind that `holes` gives its name. `…` skips a few lines at most, and what it skips is never shown.
 *   It skips no `(EXIT)`, so a call does not get the reason of the next one.
 *
 * Every repetition is bounded, so a search takes linear time.
 */

/** No template matches more characters than this. */
export const longestMatch = 4096;

/** Keeps the pattern of all starts small enough for V8 to optimise it. */
const longestStart = 12;

const escaped = (char: string): string => char.replace(/[\\^$.*+?()[\]{}|/]/, '\\$&');

/** The lookbehind keeps it from competing with a space of the template, which would multiply the backtracking. */
const straySpaces = String.raw`(?:(?<=\S)[^\S\n]{1,4})?`;

/** Allows a line break after each character. */
const wrapped = (literal: string): string => [...literal].map((char) => `${escaped(char)}\\n?`).join('');

/** Text in quotes shows where it ends. Without them it continues on the next line only if literal text follows. */
const run = (chars: string, isLast: boolean): string => (isLast ? `[${chars}]{1,255}` : `[\\n${chars}]{1,255}?`);
const quoted = String.raw`(?:~\n?c\n?|:\s?)?["']{1,2}[^"' ]{0,255}["']{1,2}`;
const quotedNode = `["']{1,2}[^"' @]{0,255}@[^"' ]{0,255}["']{1,2}`;

type Hole = (isLast: boolean) => string;

/** Without quotes, a line break before the end of the `@` is still recognised. */
const bareNode: Hole = (isLast) => `[\\w-]{1,255}(?:\\n[\\w-]{0,255})?@\\n?${run(String.raw`\w.:%-`, isLast)}`;
const name: Hole = (isLast) => `${quoted}|:?\\n?(?:${wrapped('nonode@nohost')}|${bareNode(isLast)}|${run(String.raw`\w.@:%/-`, isLast)})`;
const word: Hole = (isLast) => `${quoted}|:?${run(String.raw`\w.-`, isLast)}`;
const number: Hole = (isLast) => run(String.raw`\d`, isLast);

const holes: Readonly<Record<string, Hole>> = {
  peer: name,
  self: name,
  /** A name that may be invalid. */
  name: (isLast) => `'[^']{0,255}'|${name(isLast)}`,
  host: name,
  service: name,
  account: word,
  /** A node name that is written as an Elixir atom: for lines whose words other programs log too. */
  node: (isLast) => `:\\n?(?: ?${quotedNode}|${wrapped('nonode@nohost')}|${bareNode(isLast)})`,
  /** The same, or as Erlang prints it. */
  erlang: (isLast) => `:?\\n?(?:${quotedNode}|${bareNode(isLast)})`,
  word,
  reason: word,
  /** An atom, and never a string: that could be a token. */
  module: (isLast) => `(?::\\n?"|')[^"' ]{0,255}["']|:?${run(String.raw`\w.`, isLast)}`,
  /** A name as Elixir prints it: for lines whose words other programs log too. */
  alias: () => String.raw`[A-Z:][\w.]{0,255}`,
  resource: word,
  namespace: word,
  number,
  port: number,
  sign: () => `["']?[-+]`,
  /** A pid or reference of another node: on its own node, the first number is 0. */
  remote: () => String.raw`(?:#[\nA-Za-z]{3,12})?<\n?[1-9][\n\d.]{4,60}>`,
  amount: number,
  version: () => String.raw`\d[\n\w.+-]{2,60}`,
};

/** They differ each time, so they are shown, and make no new sighting. */
const unkept: ReadonlySet<string> = new Set(['remote', 'amount']);

export interface Template {
  /** In sequence, they match where the template may begin. */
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
  /** Of literal text: the pattern of each character. */
  readonly chars?: readonly string[];
  show(matched: string): string;
}

const unwrapped = (text: string): string => text.replaceAll('\n', '');

function literal(token: string): Part {
  const chars = [...token].map((char, index, all) => {
    const gap = /\w\w/.test(`${all[index - 1]}${char}`) ? '\\s?' : '\\s{0,4}';
    return `${index === 0 ? '' : gap}${escaped(char)}${index === all.length - 1 ? '\\n?' : ''}`;
  });
  return { pattern: chars.join(''), chars, show: () => token };
}

function partOf(token: string, isLast: boolean): Part {
  if (token === ' ') return { pattern: String.raw`\s{0,120}`, show: (matched) => matched && ' ' };
  if (token === '…')
    return { pattern: String.raw`(?:(?!\(EXIT\))[^]){0,600}?`, show: (matched) => (matched.trim() === '' ? matched && ' ' : ' … ') };
  if (token === '"' || token === "'") return { pattern: `["']{0,2}\\n?`, show: unwrapped };
  if (token === '^') return { pattern: '(?<![^\\n"])', show: () => '' };
  if (token === '$') return { pattern: '(?:(?<=\\n)|(?![^\\n"]))', show: () => '' };
  if (token === ':') return { pattern: ':?\\n?', show: unwrapped };
  const hole = /^<([a-z]+)>$/.exec(token)?.[1];
  if (hole === undefined) return literal(token);
  const pattern = holes[hole]?.(isLast);
  if (pattern === undefined) throw new Error(`Unknown hole \`${token}\`.`);
  return { pattern: `(?:${pattern})${isLast ? '' : '\\n?'}`, hole, show: unwrapped };
}

function unquoted(text: string): string {
  const inQuotes = /^(?:~c|: ?)?["']{1,2}([^"']*)/.exec(text)?.[1];
  return inQuotes ?? text.replace(/^:(?!:)/, '');
}

/** A quote is optional, but spaces beside it require it. Otherwise the JSON key `node":` would match the words `node :"a@b"`. */
function gapBetween(before: string, after: string): string {
  if (/[ …^]/.test(before + after)) return '';
  if (/["']/.test(before)) return `(?:(?<=["'])${straySpaces})?`;
  return /["']/.test(after) ? `(?:${straySpaces}(?=["']))?` : straySpaces;
}

export function compileTemplate(template: string): Template {
  const tokens = template.split(/(<[a-z]+>|[ …"'^$]|(?<=[ {[(]):(?=[a-z]))/).filter((token) => token !== '');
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
      .slice(0, longestStart),
    firstChar: template.replace('^', '').charAt(0),
    matchAt(text, offset) {
      regex.lastIndex = offset;
      const match = regex.exec(text);
      if (!match) return undefined;
      const values: Record<string, string> = {};
      parts.forEach(({ hole }, index) => {
        if (hole !== undefined && !unkept.has(hole)) values[hole] = unquoted(unwrapped(match[index + 1] ?? ''));
      });
      const shown = () => {
        // What opens the atom or tuple that the template begins with.
        const opening = /['{]?:?$/.exec(text.slice(Math.max(0, offset - 2), offset))?.[0] ?? '';
        // A line break where a space belongs is matched by the part before the space.
        const pieces = parts.map(({ show }, index) =>
          show(match[index + 1] || (tokens[index] === ' ' && match[index]?.endsWith('\n') ? ' ' : '')),
        );
        return opening + pieces.join('').replace(/ {2,}/g, ' ');
      };
      return { end: regex.lastIndex, values, shown };
    },
  };
}
