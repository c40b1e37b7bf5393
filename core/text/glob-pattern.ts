/**
 * The globs of `.netsplit.json`: `*`, `?`, `**`, `[a-z]`, `{a,b}`, `{1..3}`, `(a|b)` and the extglobs `@()`, `?()`, `*()`, `+()` and `!()`.
 * Libraries compile these to regular expressions that backtrack exponentially. Here each part of a glob maps the offsets at which it may
 * start to those at which it may end, so matching takes polynomial time.
 */
import { expand } from 'brace-expansion';
import { getOrCreate } from './collections';

type Offsets = ReadonlySet<number>;
type MatchStep = (starts: Offsets, subject: MatchInput) => Offsets;

interface MatchInput {
  readonly path: string;
  /** A cache: for each group and start offset, the offsets at which a match can end. */
  readonly known: Map<MatchStep, Map<number, Offsets>>;
}

/** Returns a test of whether the glob matches a path, or a folder that contains it. */
export function compileGlob(glob: string): (path: string) => boolean {
  const text = glob
    .replace(/^\.\//, '')
    .replace(/\/{2,}/g, '/')
    .replace(/(?:\/\*\*)?\/?$/, '');
  if (text === '.') return () => true;
  const step = anyOf([literal(text), ...splitAt('|', text).map(parse)]);
  return (path) => [...step(new Set([0]), { path, known: new Map() })].some((end) => end === path.length || path[end] === '/');
}

function parse(text: string): MatchStep {
  const steps: MatchStep[] = [];
  for (let at = 0; at < text.length;) {
    const [step, length] =
      parseGroup(text, at) ?? parseBraces(text, at) ?? parseCharacterClass(text, at) ?? parseWildcardOrLiteral(text, at);
    steps.push(step);
    at += length;
  }
  return (starts, subject) => steps.reduce((offsets, step) => (offsets.size === 0 ? offsets : step(offsets, subject)), starts);
}

type ParsedStep = readonly [step: MatchStep, length: number];

function parseWildcardOrLiteral(text: string, at: number): ParsedStep {
  const [token = ''] = /^(?:\*\*\/|\*+(?!\()|[^*?@+!([{]+|.)/s.exec(text.slice(at)) ?? [];
  if (token === '?') return [characterStep(() => true), 1];
  if (!token.startsWith('*')) return [literal(token), token.length];
  const startsName = at === 0 || text[at - 1] === '/';
  if (token === '**/') return startsName ? [anyFolders, 3] : [starStep, 2];
  // A glob such as `**.exs` matches in every folder.
  const crossesFolders = token === '**' && ((startsName && at + 2 === text.length) || /^\*\*\.\w+$/.test(text));
  return [crossesFolders ? anyCharactersStep : starStep, token.length];
}

function parseGroup(text: string, at: number): ParsedStep | undefined {
  const [opening, operator] = /^([@?*+!]?)\(/.exec(text.slice(at, at + 2)) ?? [];
  const end = opening === undefined ? undefined : closingOffset(text, at + opening.length - 1);
  if (opening === undefined || end === undefined) return undefined;
  const inner = text.slice(at + opening.length, end);
  const step = cachedStep(anyOf(splitAt('|', inner.replace(/^\?:/, '')).map(parse)));
  const length = end + 1 - at;
  if (operator === '!') return [cachedStep(negatedStep(step, inner.includes('*'))), length];
  if (operator) return [quantifiedStep(step, operator), length];
  const suffix = /^[?+](?!\()/.exec(text.slice(end + 1, end + 3))?.[0];
  // Also match the parentheses literally, since a file name may contain them.
  return suffix ? [quantifiedStep(step, suffix), length + 1] : [anyOf([step, literal(`(${inner})`)]), length];
}

function quantifiedStep(step: MatchStep, operator: string): MatchStep {
  const some = operator === '*' || operator === '+' ? repeatedStep(step) : step;
  return operator === '*' || operator === '?' ? anyOf([literal(''), some]) : some;
}

const maxBraceExpansions = 1000;

function parseBraces(text: string, at: number): ParsedStep | undefined {
  const end = text[at] === '{' ? closingOffset(text, at) : undefined;
  if (end === undefined) return undefined;
  const inner = text.slice(at + 1, end);
  const isRange = /^-?\w+\.\.-?\w+(?:\.\.-?\d+)?$/.test(inner);
  const alternatives = splitAt(',', inner);
  if (!isRange && alternatives.length < 2) return undefined;
  return [anyOf(isRange ? expand(`{${inner}}`, { max: maxBraceExpansions }).map(literal) : alternatives.map(parse)), end + 1 - at];
}

const posixClasses: Readonly<Record<string, string>> = {
  alnum: 'a-zA-Z0-9',
  alpha: 'a-zA-Z',
  ascii: '\0-\x7f',
  blank: ' \t',
  cntrl: '\0-\x1f\x7f',
  digit: '0-9',
  graph: '!-~',
  lower: 'a-z',
  print: ' -~',
  punct: '!-/:-@[-`{-~',
  space: ' \t-\r',
  upper: 'A-Z',
  word: 'a-zA-Z0-9_',
  xdigit: 'a-fA-F0-9',
};

function parseCharacterClass(text: string, at: number): ParsedStep | undefined {
  const [whole, negation, members] = /^\[([!^]?)(\]?(?:\[:\w+:\]|(?!\[:\w+:\])[^\]/])*)\]/.exec(text.slice(at)) ?? [];
  if (!whole || !members) return undefined;
  const listed = members.replace(/\[:(\w+):\]/g, (all, name: string) =>
    Object.hasOwn(posixClasses, name) ? (posixClasses[name] ?? all) : all,
  );
  const ranges = [...listed.matchAll(/(.)(?:-(.))?/gs)].map(([, first = '', last = first]) => ({ first, last }));
  const step = characterStep((one) => ranges.some(({ first, last }) => first <= one && one <= last) === !negation);
  // Also match the brackets literally, since a file name may contain them.
  const one = anyOf([step, literal(whole)]);
  return /^\+(?!\()/.test(text.slice(at + whole.length)) ? [repeatedStep(one), whole.length + 1] : [one, whole.length];
}

/** The offset of the parenthesis or brace that closes the one at `open`. */
function closingOffset(text: string, open: number): number | undefined {
  const close = text[open] === '(' ? ')' : '}';
  for (let at = open, depth = 0; at < text.length; at++) {
    if (text[at] === text[open]) depth++;
    else if (text[at] === close && --depth === 0) return at;
  }
  return undefined;
}

/** Splits at the separators outside parentheses and braces. */
function splitAt(separator: string, text: string): readonly string[] {
  const parts: string[] = [];
  let start = 0;
  for (let at = 0; at < text.length; at++) {
    if (text[at] === '(' || text[at] === '{') at = closingOffset(text, at) ?? at;
    else if (text[at] === separator) {
      parts.push(text.slice(start, at));
      start = at + 1;
    }
  }
  return [...parts, text.slice(start)];
}

function literal(text: string): MatchStep {
  return (starts, { path }) => new Set([...starts].filter((at) => path.startsWith(text, at)).map((at) => at + text.length));
}

function characterStep(accepts: (character: string) => boolean): MatchStep {
  return (starts, { path }) =>
    new Set([...starts].filter((at) => at < path.length && path[at] !== '/' && accepts(path.charAt(at))).map((at) => at + 1));
}

/** Matches any number of characters other than `stop`. */
function anyCharactersExcept(stop?: string): MatchStep {
  return (starts, { path }) => {
    const ends = new Set(starts);
    for (const at of ends) if (at < path.length && path[at] !== stop) ends.add(at + 1);
    return ends;
  };
}

const starStep = anyCharactersExcept('/');
const anyCharactersStep = anyCharactersExcept();
const anyFolders: MatchStep = (starts, subject) => new Set([...starts, ...literal('/')(anyCharactersStep(starts, subject), subject)]);

function anyOf(steps: readonly MatchStep[]): MatchStep {
  return (starts, subject) => new Set(steps.flatMap((step) => [...step(starts, subject)]));
}

function repeatedStep(step: MatchStep): MatchStep {
  return (starts, subject) => {
    const ends = new Set(step(starts, subject));
    for (const at of ends) for (const end of step(new Set([at]), subject)) ends.add(end);
    return ends;
  };
}

/**
 * Implements `!(…)`: matches text within one path segment, unless `step` matches at its start. With `whole`, rejects only text that `step`
 * matches entirely. Must be called with a single start offset.
 */
function negatedStep(step: MatchStep, whole: boolean): MatchStep {
  return (start, subject) => {
    const matched = step(start, subject);
    return new Set([...starStep(start, subject)].filter((end) => (whole ? !matched.has(end) : matched.size === 0)));
  };
}

/** Caches the step's result for each start offset, which keeps nested groups polynomial. */
function cachedStep(step: MatchStep): MatchStep {
  return (starts, subject) => {
    const known = getOrCreate(subject.known, step, () => new Map<number, Offsets>());
    const ends = new Set<number>();
    for (const start of starts) {
      const found = getOrCreate(known, start, () => step(new Set([start]), subject));
      for (const end of found) ends.add(end);
    }
    return ends;
  };
}
