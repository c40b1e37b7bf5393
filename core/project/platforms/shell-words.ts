/** Expands shell words, including the EEx tags of release templates, to symbolic text. */
import { filtered, trimmed } from './shell-text';
import { bounded, either, type Hole, holesIn, isEmpty, literalOf, opaque, orElse, type Text, unknownMark } from './values';

export interface Context {
  readonly release: Text;
  readonly hostname: string | Hole;
  /** Whether `/etc/hosts` has the `fly-local-6pn` line; undefined where the platform is not known. */
  readonly isOnFly: boolean | undefined;
  lookUp(name: string): Text;
  assign(name: string, value: Text): void;
}

const [nameMark, versionMark] = ['\uE001', '\uE002'];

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

export const releaseVersion: Hole = { label: '<version>', isSet: true, hasDot: true, changes: true };

const simplePart = /\uE000+|\uE001+|\uE002+|\$(?:[A-Za-z_]\w*|[\d@*#?$!])|[^\\'"`$\uE000-\uE002]+/y;

export function expandWord(word: string, context: Context, depth = 0): Text {
  if (depth > 10) return [opaque];
  const parts: (string | Hole)[] = [];
  const add = (...more: Text): void => {
    for (const part of more) {
      const last = parts.at(-1);
      if (typeof part === 'string' && typeof last === 'string') parts[parts.length - 1] = last + part;
      else parts.push(part);
    }
  };
  let quote = '';
  for (let at = 0; at < word.length; ) {
    simplePart.lastIndex = at;
    const simple = simplePart.exec(word)?.[0];
    const character = word.charAt(at);
    let end = at + (simple?.length ?? 1);
    if (character === nameMark) add(...context.release);
    else if (character === versionMark) add(releaseVersion);
    else if (character === unknownMark) add(opaque);
    else if (character === quote) quote = '';
    else if (quote === "'") add(simple ?? character);
    else if (simple !== undefined)
      add(...(character !== '$' ? [simple] : /^\$[A-Za-z_]/.test(simple) ? context.lookUp(simple.slice(1)) : [opaque]));
    else if (quote === '' && (character === '"' || character === "'")) quote = character;
    else if (character === '\\') {
      const escaped = word.startsWith('\r\n', end) ? '\r\n' : word.charAt(end);
      end += escaped.length;
      add(escaped.endsWith('\n') ? '' : escaped);
    } else if (character === '`') {
      end = (word.indexOf('`', end) + 1 || word.length) as number;
      add(substituted(word.slice(at + 1, end - 1), context, depth));
    } else if (character === '$' && /[({]/.test(word.charAt(end))) {
      end = closeOf(word, end) + 1;
      const inside = word.slice(at + 2, end - 1);
      add(...(word[at + 1] === '(' ? [substituted(inside, context, depth)] : parameter(inside, context, depth)));
    } else add(character);
    at = end;
  }
  return bounded(parts);
}

function closeOf(word: string, start: number): number {
  const [open, close] = word[start] === '(' ? '()' : '{}';
  let level = 0;
  for (let at = start; at < word.length; at++) {
    if (word[at] === open) level++;
    else if (word[at] === close && --level === 0) return at;
  }
  return word.length;
}

/** Evaluates a parameter expansion. `inside` is the text between `${` and `}`. */
function parameter(inside: string, context: Context, depth: number): Text {
  const [head, name, operator] = /^([A-Za-z_]\w*)(:?[-=?+])?/.exec(inside) ?? [];
  if (head === undefined || name === undefined) return [opaque];
  const value = context.lookUp(name);
  if (operator === undefined && head !== inside) {
    const changes = holesIn(value).some((hole) => hole.changes);
    const hole: Hole = { label: `\${${inside}}`, variable: name, ...(changes && { changes }) };
    return isEmpty(value) ? value : [derived(value, (text) => trimmed(text, inside.slice(head.length)), hole)];
  }
  if (operator === undefined || operator.endsWith('?')) return value;
  const other = expandWord(inside.slice(head.length), context, depth + 1);
  if (operator.endsWith('+')) return isEmpty(value) === undefined ? either([other, []]) : isEmpty(value) ? [] : other;
  const result = orElse(value, other);
  if (operator.endsWith('=')) context.assign(name, result);
  return result;
}

/** Applies `change` to a literal value. Otherwise returns `hole`, with `change` applied to the value's `current` text if it has one. */
function derived(value: Text, change: (text: string) => string | undefined, hole: Hole): string | Hole {
  const literal = literalOf(value);
  if (literal !== undefined) return change(literal) ?? hole;
  const parts = value.filter((part) => part !== '');
  const current = parts.length === 1 ? holesIn(parts)[0]?.current : undefined;
  const text = current && change(current.text);
  return current && text !== undefined ? { ...hole, current: { ...current, text } } : hole;
}

/** Evaluates `$(command)`. */
function substituted(command: string, context: Context, depth: number): string | Hole {
  const output = outputOf(command, context);
  const [first = '', ...filters] = command.split('|');
  const word = /^\s*echo (?:-n )?("?\$[^\s()]+)\s*$/.exec(first)?.[1];
  if (word === undefined || typeof output === 'string') return output;
  const change = (text: string) => filters.reduce<string | undefined>((rest, each) => rest && filtered(rest, each), text);
  return derived(expandWord(word, context, depth + 1), change, output);
}

/** Models the output of well-known commands, such as `hostname`, `date` and `uuidgen`. */
function outputOf(written: string, { hostname, isOnFly }: Context): string | Hole {
  const command = written.trim().replace(/^(?:\/usr)?\/bin\//, '');
  if (/^(?:hostname|uname -n|cat \/etc\/hostname)$/.test(command)) return hostname;
  if (/^hostname (?:-f|--fqdn|--long|-A|--all-fqdns)(?: ?\| ?(?:awk|head)\b[^|.]*| ?\| ?cut\b[^|.]*)?$/.test(command))
    return { label: '<FQDN>', host: 'fqdn', isName: true, isSet: true };
  if (/^hostname (?:-s|--short)$/.test(command)) return { label: '<hostname>', host: 'hostname', isName: true, isSet: true };
  if (/^hostname (?:-i|-I|--ip-address)(?: ?\| ?(?:awk|cut|head)\b[^|]*)?$/.test(command))
    return { label: '<IP address>', host: 'address', isSet: true };
  if (isOnFly && command.includes('fly-local-6pn')) return flyAddress;
  if (isOnFly === false && /fly-local-6pn/.test(command) && !/\|\||;/.test(command)) return '';
  if (/\/dev\/u?random|openssl rand|uuidgen/.test(command)) return { label: '<random>', isRandom: true, isSet: true, changes: true };
  if (/^(?:dnsdomainname|hostname -d)$/.test(command)) return { label: '<domain>' };
  if (/^date ["']?\+%s/.test(command)) return { label: '<time>', isSet: true, changes: true };
  // The command may hold a secret, so only its name is shown.
  return { label: `<output of ${/^[\w./-]{1,40}/.exec(command)?.[0] ?? 'a command'}>` };
}

export const flyAddress: Hole = { label: '<private IPv6>', variable: 'FLY_PRIVATE_IP', host: 'ipv6', isSet: true };
