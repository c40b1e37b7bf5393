/** Parses the VM flags and environment variables that configure distribution, and `.tool-versions`, with source ranges. */
import type { Range } from '../../text/positions';

/** A flag of the VM (`-setcookie`, `-kernel prevent_overlapping_partitions`) or a variable (`RELEASE_NODE`) with its value. */
export interface ReleaseSetting {
  readonly name: string;
  /** The value as written, without surrounding quotes. Empty for a flag that has no value. */
  readonly value: string;
  /** The range of the name and the value together. */
  readonly range: Range;
  /** The range of the value without quotes, or of the name if there is no value. */
  readonly valueRange: Range;
  /** Whether the script assigns the variable only if it is already set, and so overwrites the supplied value. */
  readonly replaces?: true;
}

/** Whether an environment variable affects distribution. */
export function isReleaseVariable(name: string): boolean {
  return /^(?:RELEASE_(?:DISTRIBUTION|NODE|COOKIE|NAME|MODE)|DNS_CLUSTER_QUERY|ERL_[AZ]?FLAGS|ELIXIR_ERL_OPTIONS)$/.test(name);
}

/**
 * Returns the setting for a variable, followed by its individual flags if it is `ERL_FLAGS` or similar. `valueRange` locates the unquoted
 * value in `text`, where it may contain escapes, indentation and line continuations.
 */
export function variableSettings(name: string, value: string, range: Range, text: string, valueRange: Range): readonly ReleaseSetting[] {
  const own = { name, value, range, valueRange };
  if (!/FLAGS|OPTIONS/.test(name)) return [own];
  const offsets = sourceOffsetsOf(text.slice(valueRange.start, valueRange.end), value);
  const inText = ({ start, end }: Range): Range => {
    const [first, last] = [offsets[start], offsets[end - 1]];
    return first === undefined || last === undefined ? valueRange : { start: valueRange.start + first, end: valueRange.start + last + 1 };
  };
  return [own, ...readFlags(value).map((flag) => ({ ...flag, range: inText(flag.range), valueRange: inText(flag.valueRange) }))];
}

/**
 * Maps each character of the decoded `value` to its offset in the source text `written`. Stops at the first character that is not found
 * there.
 */
function sourceOffsetsOf(written: string, value: string): readonly number[] {
  const offsets: number[] = [];
  let next = 0;
  for (const character of value.split('')) {
    const isSpace = /\s/.test(character);
    const at = isSpace ? next : written.indexOf(character, next);
    if (at < 0) break;
    offsets.push(at);
    if (!isSpace) next = at + 1;
  }
  return offsets;
}

/** Scanning limits, in characters. Longer words and lines are unlikely to be hand-written settings. */
const wordLimit = 4000;
const lineLimit = 2000;

// --- vm.args

interface Token {
  readonly text: string;
  readonly range: Range;
  /** The token's range without its quotes. */
  readonly inside: Range;
}

/** Flags that take every word up to the next flag. */
const listFlags: ReadonlySet<string> = new Set(['-pa', '-pz', '-args', '-extra', '-eval', '-run', '-s']);

/** Reads a `vm.args` file or the value of `ERL_FLAGS`. */
export function readFlags(text: string): readonly ReleaseSetting[] {
  const settings: ReleaseSetting[] = [];
  let flag: Token | undefined;
  let values: Token[] = [];
  const flush = (): void => {
    if (flag) settings.push(...settingsOfFlag(flag, values));
    values = [];
  };
  for (const token of tokensOf(text)) {
    if (/^[-+][^\d\s]/.test(token.text)) {
      flush();
      flag = token;
    } else values.push(token);
  }
  flush();
  return settings;
}

function settingsOfFlag(flag: Token, values: readonly Token[]): readonly ReleaseSetting[] {
  const from = flag.range.start;
  const [first] = values;
  if (!first) return [{ name: flag.text, value: '', range: flag.range, valueRange: flag.range }];
  const last = values.at(-1) ?? first;
  if (values.length === 1 || listFlags.has(flag.text) || flag.text.startsWith('+')) {
    const valueRange = { start: first.inside.start, end: last.inside.end };
    return [{ name: flag.text, value: values.map((v) => v.text).join(' '), range: { start: from, end: last.range.end }, valueRange }];
  }
  const settings: ReleaseSetting[] = [];
  for (let i = 0; i < values.length; i += 2) {
    const [key, value] = [values[i], values[i + 1]];
    if (!key) break;
    const start = i === 0 ? from : key.range.start;
    settings.push({
      name: `${flag.text} ${key.text}`,
      value: value?.text ?? '',
      range: { start, end: (value ?? key).range.end },
      valueRange: (value ?? key).inside,
    });
  }
  return settings;
}

function* tokensOf(text: string): Generator<Token> {
  const word = /#[^\r\n]*|(?:"[^"\r\n]*"|'[^'\r\n]*'|<%(?:[^%]|%(?!>)){0,400}%>|\$\{[^}\r\n]{0,200}\}|[^\s"'#]|(?<=\S)#)+|["']/g;
  for (const match of text.matchAll(word)) {
    if (match[0].startsWith('#')) continue;
    const start = match.index;
    const written = unquoted(match[0]);
    const end = start + match[0].length;
    const quote = written === match[0] ? 0 : 1;
    yield { text: written, range: { start, end }, inside: { start: start + quote, end: end - quote } };
  }
}

function unquoted(text: string): string {
  const quote = text[0];
  return text.length > 1 && (quote === '"' || quote === "'") && text.indexOf(quote, 1) === text.length - 1 ? text.slice(1, -1) : text;
}

// --- shell

/** Reads the distribution variables assigned in a script such as `rel/env.sh.eex`, and the custom variables that they are set from. */
export function readShell(text: string): readonly ReleaseSetting[] {
  const settings: ReleaseSetting[] = [];
  const own = new Set(
    [...text.matchAll(/(?<![\w$-])RELEASE_(?:NODE|DISTRIBUTION|COOKIE)="?\$\{?([A-Z][A-Z_]*)\b/g)].map(([, name]) => name),
  );
  for (const match of text.matchAll(/(?<![\w$-])([A-Z][A-Z_]*)=/g)) {
    const name = match[1] ?? '';
    if (!(isReleaseVariable(name) || own.has(name)) || isCommented(text, match.index)) continue;
    const start = match.index + match[0].length;
    const end = endOfWord(text, start);
    const raw = text.slice(start, end);
    const quote = unquoted(raw) === raw ? 0 : 1;
    const written = unquoted(raw).replace(/\\\r?\n/g, '');
    const value = isAssignedIf('-z', text, match.index, name) ? `\${${name}:-${written}}` : written;
    const replaces =
      !raw.includes(name) && (isAssignedIf('-n', text, match.index, name) || isAssignedIf('!\\s+-z', text, match.index, name));
    const found = variableSettings(name, value, { start: match.index, end }, text, { start: start + quote, end: end - quote });
    settings.push(...(replaces ? found.map((setting) => ({ ...setting, replaces })) : found));
  }
  return settings;
}

/**
 * Whether the assignment at offset `at` is guarded by the shell `test` of the same variable, through `&&` or `if`: `[ -z "$RELEASE_COOKIE"
 * ] && export RELEASE_COOKIE=…`.
 */
function isAssignedIf(test: string, text: string, at: number, name: string): boolean {
  const before = text.slice(Math.max(0, at - 300), at).replace(/(?<=^|\s)#[^\n]*/g, '');
  return (
    new RegExp(`(?<!!\\s*)${test}\\s+"?\\$\\{?${name}\\b(?![\\s\\S]*(?:^|\\s)(?:fi|else|elif)\\b)`).test(before) &&
    /(?:&&|then)\s*(?:export\s+)?$/.test(before)
  );
}

function isCommented(text: string, at: number): boolean {
  const before = text.slice(Math.max(0, at - lineLimit), at);
  const line = before.slice(before.lastIndexOf('\n') + 1);
  return line.length === lineLimit || /(?:^|\s)#/.test(line);
}

/** Returns the end offset of a shell word: the first whitespace, `;`, `&`, `|` or `)` outside quotes, `$(…)`, `${…}` and backticks. */
export function endOfWord(text: string, start: number): number {
  const closers: string[] = [];
  const limit = Math.min(text.length, start + wordLimit);
  for (let i = start; i < limit; i++) {
    const c = text[i] as string;
    const inside = closers.at(-1);
    if (c === '\\' && inside !== "'") i += text.startsWith('\r\n', i + 1) ? 2 : 1;
    else if (c === inside) closers.pop();
    else if (inside === "'") continue;
    else if (c === '$' && (text[i + 1] === '(' || text[i + 1] === '{')) closers.push(text[++i] === '(' ? ')' : '}');
    else if (c === '`' || c === '"') closers.push(c);
    else if (c === "'" && inside !== '"') closers.push(c);
    else if (inside === undefined && /[\s;&|)]/.test(c)) return i;
  }
  return limit;
}

// --- .tool-versions

/** Parses the `.tool-versions` file of asdf and mise. Returns the first numeric version of each tool. */
export function readToolVersions(text: string): ReadonlyMap<string, { readonly version: string; readonly range: Range }> {
  const versions = new Map<string, { version: string; range: Range }>();
  for (const match of text.matchAll(/^[ \t]*([\w-]+)[ \t]+(\d\S*)/gm)) {
    const [whole, tool = '', version = ''] = match;
    const end = match.index + whole.length;
    if (!versions.has(tool)) versions.set(tool, { version, range: { start: end - version.length, end } });
  }
  return versions;
}
