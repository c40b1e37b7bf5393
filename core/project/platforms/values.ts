/** Values of environment variables, of which parts are known only at run time. */
import type { Place } from '../../text/positions';
import type { HostKind } from '../formation/model';

export type Text = readonly (string | Hole)[];

/** A part of a value that the files do not spell out. Holes with the same label have the same value, unless they are `unread`. */
export interface Hole {
  /** `<pod IP>`, `${POD_IP}`. */
  readonly label: string;
  /** The variable that it stands for, or is cut from. */
  readonly variable?: string;
  /** No file sets the variable. */
  readonly isFree?: true;
  /** Nothing sets the variable, so it is empty. */
  readonly isEmpty?: true;
  /** It is never empty. */
  readonly isSet?: true;
  /** What holds if the variable is empty. */
  readonly fallback?: Text;
  /** One of these, by a condition that the files do not decide. */
  readonly options?: readonly Text[];
  readonly unread?: Unread;
  readonly isSecret?: true;
  readonly isRandom?: true;
  readonly hasDot?: true;
  /** What the files give it for the next deploy, and where. */
  readonly current?: { readonly text: string; readonly place: Place };
  readonly host?: HostKind;
  /** A host name, with or without a domain. */
  readonly isName?: true;
  /** It is different after a deploy. */
  readonly changes?: true;
}

/** Something that may hold an answer and cannot be read. */
export interface Unread {
  /** A clause: "it may come from the Secret `shop`". */
  readonly reason: string;
  readonly place: Place;
}

export interface Variable {
  readonly value: Text;
  /** The name with its value. */
  readonly place: Place;
  /** A shell variable that is not exported. */
  readonly isLocal?: true;
}

export type Variables = ReadonlyMap<string, Variable>;

/** Stands in a rendered template for a value that is not known. From Unicode's private use area. */
export const unknownMark = '\uE000';

export const opaque: Hole = { label: '<unknown>' };

export const holesIn = (text: Text): readonly Hole[] => text.filter((part) => typeof part !== 'string');

export const show = (text: Text): string => text.map((part) => (typeof part === 'string' ? part : part.label)).join('');

/** The value, if all of it is known. */
export const literalOf = (text: Text): string | undefined => (holesIn(text).every((hole) => hole.isEmpty) ? show(text) : undefined);

/** With the defaults in place of variables that no file sets. */
export const withDefaults = (text: Text): Text =>
  text.flatMap((part) => (typeof part !== 'string' && part.fallback && !part.unread ? withDefaults(part.fallback) : [part]));

/** Undefined if it may be either. */
export function isEmpty(text: Text): boolean | undefined {
  const isFilled = (part: string | Hole): boolean => (typeof part === 'string' ? part !== '' : part.isSet === true);
  if (text.some(isFilled)) return false;
  return literalOf(text) === '' ? true : undefined;
}

/** `${NAME:-fallback}`. */
export function orElse(text: Text, fallback: Text): Text {
  const empty = isEmpty(text);
  if (empty !== undefined) return empty ? fallback : text;
  const [hole, ...rest] = holesIn(text);
  if (!hole?.variable || rest.length > 0) return either([text, fallback]);
  if (isEmpty(fallback)) return text;
  const otherwise = hole.fallback ? orElse(hole.fallback, fallback) : fallback;
  const { host: _host, ...plain } = hole;
  const label = `\${${hole.variable}:-${show(otherwise)}}`;
  return bounded([{ ...plain, label, fallback: otherwise, ...(isEmpty(otherwise) === false && { isSet: true }) }]);
}

/** One of several values. What they have in common up to an `@` stays known. */
export function either(texts: readonly Text[]): Text {
  const flat = texts.flatMap((text) => (text.length === 1 && holesIn(text)[0]?.options) || [text]);
  const options = [...new Map(flat.map((text) => [show(text), text])).values()];
  const [first = []] = options;
  if (options.length <= 1) return first;
  const names = options.map(splitAtSign);
  const [name] = names;
  if (name?.host && names.every(({ base, host }) => host && show(base) === show(name.base)))
    return [...name.base, '@', ...either(names.map(({ host }) => host ?? []))];
  const isSet = options.every((option) => isEmpty(option) === false);
  return bounded([
    { label: `<${options.map((option) => show(option).replace(/[<>]/g, '') || 'empty').join(' or ')}>`, options, ...(isSet && { isSet }) },
  ]);
}

/** A node name before and after its first `@`. */
export function splitAtSign(text: Text): { readonly base: Text; readonly host?: Text } {
  const index = text.findIndex((part) => typeof part === 'string' && part.includes('@'));
  const part = text[index];
  if (typeof part !== 'string') return { base: text };
  const at = part.indexOf('@');
  const filled = (parts: Text): Text => parts.filter((each) => each !== '');
  return { base: filled([...text.slice(0, index), part.slice(0, at)]), host: filled([part.slice(at + 1), ...text.slice(index + 1)]) };
}

export const isLoopback = (host = ''): boolean => /^(?:127\.\d+\.\d+\.\d+|::1|localhost)$/.test(host);

/** A script can double a value in every line. */
export const bounded = (text: Text): Text => (text.length > 100 || show(text).length > 2000 ? [opaque] : text);

/** A string in which each match of `pattern`, which has the `g` flag, stands for something else. */
export function interpolate(written: string, pattern: RegExp, replace: (match: RegExpExecArray) => Text): Text {
  const parts: (string | Hole)[] = [];
  let at = 0;
  for (const match of written.matchAll(pattern)) {
    parts.push(written.slice(at, match.index), ...replace(match));
    at = match.index + match[0].length;
  }
  return bounded([...parts, written.slice(at)].filter((part) => part !== ''));
}

export const unreadHole = (reason: string, place: Place): Hole => ({ ...opaque, unread: { reason, place } });

/** A value from a secret store. `source` completes "it comes from". */
export const secretOf = (source: string, place: Place): Variable => ({
  value: [{ ...unreadHole(`it comes from ${source}`, place), isSecret: true, isSet: true }],
  place,
});

/** The `NAME=value` lines of an env file. */
export function readEnvFile(path: string, text: string): Variables {
  const variables = new Map<string, Variable>();
  for (const match of text.matchAll(/^(?:export )?(\w+)=(.*)$/gm)) {
    const [line, name = '', written = ''] = match;
    const place = { path, range: { start: match.index, end: match.index + line.length } };
    const value = written.trim().replace(/^(["'])(.*)\1$/, '$2');
    variables.set(name, { value: /[$#]/.test(value) ? [unreadHole('it is computed in an env file', place)] : [value], place });
  }
  return variables;
}
