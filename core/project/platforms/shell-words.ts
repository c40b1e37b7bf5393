/** Expands shell words, including the EEx tags of release templates, to symbolic text. */
import { applyTextFilter, trimByGlob } from './shell-text';
import {
  isEmpty,
  limitTextSize,
  literalOf,
  mergeAlternatives,
  opaquePart,
  orElse,
  type SymbolicText,
  type UnknownPart,
  unknownMark,
  unknownPartsIn,
} from './values';

export interface ExpansionContext {
  readonly release: SymbolicText;
  readonly hostname: string | UnknownPart;
  /** Whether the node runs on Fly.io, where `/etc/hosts` has a `fly-local-6pn` line. Undefined if the platform is unknown. */
  readonly isOnFly: boolean | undefined;
  /** The value of a `markedReference`. */
  readonly referenced?: (name: string) => SymbolicText | undefined;
  lookUp(name: string): SymbolicText;
  assign(name: string, value: SymbolicText): void;
}

const [nameMark, versionMark, referenceMark] = ['\uE001', '\uE002', '\uE003'];

/** Stands for a variable that the platform puts into a command before the shell runs, and so also within single quotes. */
export const markedReference = (name: string): string => referenceMark + name + referenceMark;

/** Replaces EEx output tags with marker characters, and EEx conditionals with shell `if`s whose condition is unknown. Preserves offsets. */
export function withoutEex(text: string): string {
  return text.replace(/<%(?:[^%]|%(?!>)){0,400}%>/g, (tag) => {
    const code = tag.slice(2, -2).replace(/^=/, '').trim();
    const shell =
      code === 'end' ? ';fi;' : code === 'else' ? ';else;' : code.endsWith('->') ? ';elif;then;' : code.endsWith(' do') ? ';if;then;' : '';
    if (shell !== '' || tag[2] !== '=') return shell.padEnd(tag.length).slice(0, tag.length);
    const mark = /^@?release[._]name$/.test(code) ? nameMark : /^@?release[._]version$/.test(code) ? versionMark : unknownMark;
    return mark.repeat(tag.length);
  });
}

export const releaseVersion: UnknownPart = { label: '<version>', isSet: true, hasDot: true, changes: true };

const simpleWordPartPattern = /\uE000+|\uE001+|\uE002+|\uE003[\w.-]+\uE003|\$(?:[A-Za-z_]\w*|[\d@*#?$!])|[^\\'"`$\uE000-\uE003]+/y;

export function expandWord(word: string, context: ExpansionContext, depth = 0): SymbolicText {
  if (depth > 10) return [opaquePart];
  const expansion: Expansion = { word, context, depth, parts: [], quote: '' };
  for (let at = 0; at < word.length;) at = expandPartAt(expansion, at);
  return limitTextSize(expansion.parts);
}

interface Expansion {
  readonly word: string;
  readonly context: ExpansionContext;
  readonly depth: number;
  readonly parts: (string | UnknownPart)[];
  /** The open quotation mark, or the empty string. */
  quote: string;
}

/** Appends to `parts`, and joins adjacent literals. */
function append(parts: Expansion['parts'], ...more: SymbolicText): void {
  for (const part of more) {
    const last = parts.at(-1);
    if (typeof part === 'string' && typeof last === 'string') parts[parts.length - 1] = last + part;
    else parts.push(part);
  }
}

/** Expands the part of the word that starts at `at`, and returns its end. */
function expandPartAt(expansion: Expansion, at: number): number {
  const { word, context, parts, quote } = expansion;
  simpleWordPartPattern.lastIndex = at;
  const simple = simpleWordPartPattern.exec(word)?.[0];
  const character = word.charAt(at);
  if (character === nameMark) append(parts, ...context.release);
  else if (character === versionMark) append(parts, releaseVersion);
  else if (character === unknownMark) append(parts, opaquePart);
  else if (character === referenceMark) append(parts, ...(context.referenced?.(simple?.slice(1, -1) ?? '') ?? [opaquePart]));
  else if (character === quote) expansion.quote = '';
  else if (quote === "'") append(parts, simple ?? character);
  else if (simple !== undefined) append(parts, ...expandTextOrVariable(simple, context));
  else if (quote === '' && (character === '"' || character === "'")) expansion.quote = character;
  else return expandEscapeOrSubstitution(expansion, at);
  return at + (simple?.length ?? 1);
}

function expandTextOrVariable(text: string, context: ExpansionContext): SymbolicText {
  if (!text.startsWith('$')) return [text];
  return /^\$[A-Za-z_]/.test(text) ? context.lookUp(text.slice(1)) : [opaquePart];
}

/** Expands a backslash escape, backticks, `$(…)` or `${…}`, and returns its end. Any other character is literal. */
function expandEscapeOrSubstitution({ word, context, depth, parts }: Expansion, at: number): number {
  const character = word.charAt(at);
  let end = at + 1;
  if (character === '\\') {
    const escaped = word.startsWith('\r\n', end) ? '\r\n' : word.charAt(end);
    end += escaped.length;
    append(parts, escaped.endsWith('\n') ? '' : escaped);
  } else if (character === '`') {
    end = (word.indexOf('`', end) + 1 || word.length) as number;
    append(parts, substituteCommand(word.slice(at + 1, end - 1), context, depth));
  } else if (character === '$' && /[({]/.test(word.charAt(end))) {
    end = closingBracketIndex(word, end) + 1;
    const inside = word.slice(at + 2, end - 1);
    append(parts, ...(word[at + 1] === '(' ? [substituteCommand(inside, context, depth)] : expandParameter(inside, context, depth)));
  } else append(parts, character);
  return end;
}

function closingBracketIndex(word: string, start: number): number {
  const [open, close] = word[start] === '(' ? '()' : '{}';
  let level = 0;
  for (let at = start; at < word.length; at++) {
    if (word[at] === open) level++;
    else if (word[at] === close && --level === 0) return at;
  }
  return word.length;
}

/** Evaluates a parameter expansion. `inside` is the text between `${` and `}`. */
function expandParameter(inside: string, context: ExpansionContext, depth: number): SymbolicText {
  const [head, name, operator] = /^([A-Za-z_]\w*)(:?[-=?+])?/.exec(inside) ?? [];
  if (head === undefined || name === undefined) return [opaquePart];
  const value = context.lookUp(name);
  if (operator === undefined && head !== inside) {
    const changes = unknownPartsIn(value).some((hole) => hole.changes);
    const hole: UnknownPart = { label: `\${${inside}}`, variable: name, ...(changes && { changes }) };
    return isEmpty(value) ? value : [transformIfKnown(value, (text) => trimByGlob(text, inside.slice(head.length)), hole)];
  }
  if (operator === undefined || operator.endsWith('?')) return value;
  const other = expandWord(inside.slice(head.length), context, depth + 1);
  if (operator.endsWith('+')) return isEmpty(value) === undefined ? mergeAlternatives([other, []]) : isEmpty(value) ? [] : other;
  const result = orElse(value, other);
  if (operator.endsWith('=')) context.assign(name, result);
  return result;
}

/** Applies `change` to a literal value. Otherwise returns `hole`, with `change` applied to the value's `current` text if it has one. */
function transformIfKnown(value: SymbolicText, change: (text: string) => string | undefined, hole: UnknownPart): string | UnknownPart {
  const literal = literalOf(value);
  if (literal !== undefined) return change(literal) ?? hole;
  const parts = value.filter((part) => part !== '');
  const current = parts.length === 1 ? unknownPartsIn(parts)[0]?.current : undefined;
  const text = current && change(current.text);
  return current && text !== undefined ? { ...hole, current: { ...current, text } } : hole;
}

/** Evaluates `$(command)`. */
function substituteCommand(command: string, context: ExpansionContext, depth: number): string | UnknownPart {
  const output = outputOf(command, context);
  const [first = '', ...filters] = command.split('|');
  const word = /^\s*echo (?:-n )?("?\$[^\s()]+)\s*$/.exec(first)?.[1];
  if (word === undefined || typeof output === 'string') return output;
  const change = (text: string) => filters.reduce<string | undefined>((rest, each) => rest && applyTextFilter(rest, each), text);
  return transformIfKnown(expandWord(word, context, depth + 1), change, output);
}

/** Models the output of well-known commands, such as `hostname`, `date` and `uuidgen`. */
function outputOf(written: string, { hostname, isOnFly }: ExpansionContext): string | UnknownPart {
  const command = written
    .replace(/ 2> ?\/dev\/null/g, '')
    .trim()
    .replace(/^(?:\/usr)?\/bin\//, '');
  if (/^(?:hostname|uname -n|cat \/etc\/hostname)$/.test(command)) return hostname;
  if (/^hostname (?:-f|--fqdn|--long|-A|--all-fqdns)(?: ?\| ?(?:awk|head)\b[^|.]*| ?\| ?cut\b[^|.]*)?$/.test(command))
    return { label: '<FQDN>', host: 'fqdn', isName: true, isSet: true };
  if (/^hostname (?:-s|--short)$/.test(command)) return { label: '<hostname>', host: 'hostname', isName: true, isSet: true };
  if (command.split('||').every((each) => /^hostname (?:-i|-I|--ip-address)(?: ?\| ?(?:awk|cut|head)\b[^|]*)?$/.test(each.trim())))
    return { label: '<IP address>', host: 'address', isSet: true };
  if (isOnFly && command.includes('fly-local-6pn')) return flyAddress;
  if (isOnFly === false && /fly-local-6pn/.test(command) && !/\|\||;/.test(command)) return '';
  if (/\/dev\/u?random|openssl rand|uuidgen/.test(command)) return { label: '<random>', isRandom: true, isSet: true, changes: true };
  if (/^(?:dnsdomainname|hostname -d)$/.test(command)) return { label: '<domain>' };
  if (/^date ["']?\+%s/.test(command)) return { label: '<time>', isSet: true, changes: true };
  // The command may hold a secret, so only its name is shown.
  return { label: `<output of ${/^[\w./-]{1,40}/.exec(command)?.[0] ?? 'a command'}>` };
}

export const flyAddress: UnknownPart = { label: '<private IPv6>', variable: 'FLY_PRIVATE_IP', host: 'ipv6', isSet: true };
