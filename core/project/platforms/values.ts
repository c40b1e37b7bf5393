/** Symbolic text: environment variable values made of literal strings and parts known only at run time. */
import type { Place } from '../../text/positions';
import type { HostKind } from '../formation/model';

export type SymbolicText = readonly (string | UnknownPart)[];

/**
 * A hole in a symbolic text: a part that the files do not determine. Parts are compared by label, which is not reliable for a generic label
 * such as `<unknown>`, or if `unread` is set.
 */
export interface UnknownPart {
  /** The display text, such as `<pod IP>` or `${POD_IP}`. */
  readonly label: string;
  /** The environment variable that this part is read or derived from. */
  readonly variable?: string;
  /** No file sets the variable, but the platform might. */
  readonly isFree?: true;
  /** The variable is known to be unset, so this part is empty. */
  readonly isEmpty?: true;
  /** The value is known to be non-empty. */
  readonly isSet?: true;
  /** The default used if the variable is empty. */
  readonly fallback?: SymbolicText;
  /** The possible values, when an unknown condition chooses between them. */
  readonly options?: readonly SymbolicText[];
  readonly unread?: UnreadSource;
  readonly isSecret?: true;
  readonly isRandom?: true;
  readonly hasDot?: true;
  /** The value that the files specify for the next deploy, with its location. */
  readonly current?: { readonly text: string; readonly place: Place };
  readonly host?: HostKind;
  /** Whether the value is a host name, with or without a domain. */
  readonly isName?: true;
  /** Whether the value changes with each deploy. */
  readonly changes?: true;
}

/** A source that may set a value but cannot be analysed, such as a Secret or a sourced script. */
export interface UnreadSource {
  /** A phrase for messages, such as "it may come from the Secret `shop`". */
  readonly reason: string;
  readonly place: Place;
}

export interface Variable {
  readonly value: SymbolicText;
  /** The location of the whole assignment. */
  readonly place: Place;
  /** A shell variable that is not exported. */
  readonly isLocal?: true;
}

export type Variables = ReadonlyMap<string, Variable>;

/** A private-use character that marks an unknown value in a rendered template. */
export const unknownMark = '\uE000';

export const opaquePart: UnknownPart = { label: '<unknown>' };

export const unknownPartsIn = (text: SymbolicText): readonly UnknownPart[] => text.filter((part) => typeof part !== 'string');

export const displayText = (text: SymbolicText): string => text.map((part) => (typeof part === 'string' ? part : part.label)).join('');

/** Returns the text as a string, or undefined if any part is unknown. */
export const literalOf = (text: SymbolicText): string | undefined =>
  unknownPartsIn(text).every((hole) => hole.isEmpty) ? displayText(text) : undefined;

/** Replaces variables that no file sets with their fallbacks. */
export const withDefaults = (text: SymbolicText): SymbolicText =>
  text.flatMap((part) => (typeof part !== 'string' && part.fallback && !part.unread ? withDefaults(part.fallback) : [part]));

/** Whether the text is empty. Returns undefined if that depends on an unknown part. */
export function isEmpty(text: SymbolicText): boolean | undefined {
  const isFilled = (part: string | UnknownPart): boolean => (typeof part === 'string' ? part !== '' : part.isSet === true);
  if (text.some(isFilled)) return false;
  return literalOf(text) === '' ? true : undefined;
}

/** Uses the fallback if the text is empty, like `${NAME:-fallback}`. */
export function orElse(text: SymbolicText, fallback: SymbolicText): SymbolicText {
  const empty = isEmpty(text);
  if (empty !== undefined) return empty ? fallback : text;
  const [hole, ...rest] = unknownPartsIn(text);
  if (!hole?.variable || rest.length > 0) return mergeAlternatives([text, fallback]);
  if (isEmpty(fallback)) return text;
  const otherwise = hole.fallback ? orElse(hole.fallback, fallback) : fallback;
  const { host: _host, ...plain } = hole;
  const label = `\${${hole.variable}:-${displayText(otherwise)}}`;
  return limitTextSize([{ ...plain, label, fallback: otherwise, ...(isEmpty(otherwise) === false && { isSet: true }) }]);
}

/** Merges alternative values into one text. If all are node names with the same basename, the basename stays known. */
export function mergeAlternatives(texts: readonly SymbolicText[]): SymbolicText {
  const flat = texts.flatMap((text) => (text.length === 1 && unknownPartsIn(text)[0]?.options) || [text]);
  const options = [...new Map(flat.map((text) => [displayText(text), text])).values()];
  const [first = []] = options;
  if (options.length <= 1) return first;
  const names = options.map(splitAtSign);
  const [name] = names;
  if (name?.host && names.every(({ base, host }) => host && displayText(base) === displayText(name.base)))
    return [...name.base, '@', ...mergeAlternatives(names.map(({ host }) => host ?? []))];
  const isSet = options.every((option) => isEmpty(option) === false);
  return limitTextSize([
    {
      label: `<${options.map((option) => displayText(option).replace(/[<>]/g, '') || 'empty').join(' or ')}>`,
      options,
      ...(isSet && { isSet }),
    },
  ]);
}

/** Splits a node name at its first literal `@`. */
export function splitAtSign(text: SymbolicText): { readonly base: SymbolicText; readonly host?: SymbolicText } {
  const index = text.findIndex((part) => typeof part === 'string' && part.includes('@'));
  const part = text[index];
  if (typeof part !== 'string') return { base: text };
  const at = part.indexOf('@');
  const filled = (parts: SymbolicText): SymbolicText => parts.filter((each) => each !== '');
  return { base: filled([...text.slice(0, index), part.slice(0, at)]), host: filled([part.slice(at + 1), ...text.slice(index + 1)]) };
}

export const isLoopback = (host = ''): boolean => /^(?:127\.\d+\.\d+\.\d+|::1|localhost)$/.test(host);

/** Replaces an oversized text with an unknown part, since a script can double a value on every line. */
export const limitTextSize = (text: SymbolicText): SymbolicText =>
  text.length > 100 || displayText(text).length > 2000 ? [opaquePart] : text;

/** Converts a string to symbolic text, calling `replace` for each match of `pattern`, which must have the `g` flag. */
export function interpolate(written: string, pattern: RegExp, replace: (match: RegExpExecArray) => SymbolicText): SymbolicText {
  const parts: (string | UnknownPart)[] = [];
  let at = 0;
  for (const match of written.matchAll(pattern)) {
    parts.push(written.slice(at, match.index), ...replace(match));
    at = match.index + match[0].length;
  }
  return limitTextSize([...parts, written.slice(at)].filter((part) => part !== ''));
}

export const unreadPart = (reason: string, place: Place): UnknownPart => ({ ...opaquePart, unread: { reason, place } });

/** Returns a variable whose value is in a secret store. `source` is a phrase such as "the Secret `shop`". */
export const secretOf = (source: string, place: Place): Variable => ({
  value: [{ ...unreadPart(`it comes from ${source}`, place), isSecret: true, isSet: true }],
  place,
});

/** Parses the `NAME=value` lines of a Kustomize env file. A value that contains `$` or `#` is treated as unknown. */
export function readEnvFile(path: string, text: string): Variables {
  const variables = new Map<string, Variable>();
  for (const match of text.matchAll(/^(?:export )?(\w+)=(.*)$/gm)) {
    const [line, name = '', written = ''] = match;
    const place = { path, range: { start: match.index, end: match.index + line.length } };
    const value = written.trim().replace(/^(["'])(.*)\1$/, '$2');
    variables.set(name, { value: /[$#]/.test(value) ? [unreadPart('it is computed in an env file', place)] : [value], place });
  }
  return variables;
}
