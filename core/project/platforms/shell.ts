/** Interprets a shell script such as `rel/env.sh.eex` symbolically to find the variables that it sets. Nothing is executed. */
import type { Place, Range } from '../../text/positions';
import { endOfWord } from './release';
import { type ExpansionContext, expandWord, withoutEex } from './shell-words';
import {
  isEmpty,
  literalOf,
  mergeAlternatives,
  opaquePart,
  orElse,
  type SymbolicText,
  type UnreadSource,
  type Variable,
  type Variables,
} from './values';

export interface ShellSnapshot {
  readonly variables: Variables;
  /** A sourced file or an `eval` that may have set further variables. */
  readonly unread?: UnreadSource;
}

export interface ShellEnvironment extends Omit<ExpansionContext, 'lookUp' | 'assign'> {
  /** Returns the value of a variable that neither the script nor the previously applied files set. */
  outside(name: string, unread: UnreadSource | undefined): SymbolicText;
}

interface State {
  variables: Map<string, Variable>;
  unread?: UnreadSource | undefined;
  hasExited?: boolean;
  exportsAll?: boolean;
}

/** The result of a command used as a condition. `holds` is undefined if unknown. `unset` is the variable of a `-z` test. */
interface ConditionResult {
  readonly holds?: boolean | undefined;
  readonly unset?: string | undefined;
}

interface Token extends Range {
  readonly text: string;
}

/** A pseudo-variable that collects the options of an `elixir` or `iex` command, translated to VM flags. */
export const commandFlagsVariable = 'command flags';

const tokenLimit = 5000;

function tokensOf(text: string): readonly Token[] {
  const tokens: Token[] = [];
  const operator = /(?:[ \t\r]|\\\r?\n)+|#[^\n]*|(;;|&&|\|\||[\n;&|()])/y;
  let heredoc: string | undefined;
  for (let start = 0; start < text.length && tokens.length <= tokenLimit;) {
    operator.lastIndex = start;
    const match = operator.exec(text);
    let end = match ? operator.lastIndex : Math.max(start + 1, endOfWord(text, start));
    const token = { text: text.slice(start, end), start, end };
    if (!match || match[1]) tokens.push(token);
    if (!match) heredoc ??= /^<<-?["']?(\w+)/.exec(/^<<-?$/.test(tokens.at(-2)?.text ?? '') ? `<<${token.text}` : token.text)?.[1];
    if (token.text === '\n' && heredoc !== undefined) {
      const close = text.indexOf(heredoc, end);
      [end, heredoc] = [close < 0 ? text.length : close + heredoc.length, undefined];
    }
    start = end;
  }
  return tokens;
}

/**
 * Interprets the script, starting from the state `before`, and returns the resulting variables. `locate` maps a script range to its file.
 */
export function runShell(script: string, locate: (range: Range) => Place, before: ShellSnapshot, around: ShellEnvironment): ShellSnapshot {
  const tokens = tokensOf(withoutEex(script));
  let [index, depth] = [0, 0];
  let state: State = { variables: new Map(before.variables), unread: before.unread };
  const peek = (): string => tokens[index]?.text ?? '';
  const accept = (text: string): boolean => peek() === text && ++index > 0;
  const valueIn = ({ variables, unread }: State, name: string): SymbolicText => variables.get(name)?.value ?? around.outside(name, unread);

  function expand(token: Token, from = 0): SymbolicText {
    const assign = (name: string, value: SymbolicText): void => set(name, { value, place: locate(token) }, false);
    return expandWord(token.text.slice(from), { ...around, lookUp: (name) => valueIn(state, name), assign });
  }

  function set(name: string, variable: Variable, isExported: boolean): void {
    const old = state.variables.get(name);
    const isLocal = !isExported && !state.exportsAll && (old ? old.isLocal : isEmpty(valueIn(state, name)) !== false);
    state.variables.set(name, { ...variable, ...(isLocal && { isLocal }) });
  }

  /** Keeps the effects of `first` if the condition holds, and those of `second` if not. If it is unknown, merges both states. */
  function branch({ holds, unset }: ConditionResult, first: () => void, second: () => void = () => {}): void {
    const start = state;
    const [yes, no] = [first, second].map((run) => {
      state = { ...start, variables: new Map(start.variables) };
      run();
      return state;
    }) as [State, State];
    if (holds !== undefined || yes.hasExited || no.hasExited) {
      state = (holds ?? !yes.hasExited) ? yes : no;
      return;
    }
    state = { ...no, variables: new Map(no.variables), unread: yes.unread ?? no.unread };
    for (const name of new Set([...yes.variables.keys(), ...no.variables.keys()])) {
      const [a, b] = [yes.variables.get(name), no.variables.get(name)];
      const changed = a === start.variables.get(name) ? b : a;
      if (a === b || !changed) continue;
      const values = [valueIn(yes, name), valueIn(no, name)] as const;
      const value = name === unset && b === start.variables.get(name) ? orElse(values[1], values[0]) : mergeAlternatives(values);
      state.variables.set(name, { value, place: changed.place, ...(changed.isLocal && { isLocal: true }) });
    }
  }

  function list(): ConditionResult {
    let outcome: ConditionResult = {};
    if (++depth > 60) index = tokens.length;
    while (index < tokens.length && !/^(?:then|elif|else|fi|do|done|esac|;;|[})])$/.test(peek())) {
      if (/^[\n;&]$/.test(peek())) index++;
      else outcome = andOr();
    }
    depth--;
    return outcome;
  }

  function andOr(): ConditionResult {
    let left = pipeline();
    while (peek() === '&&' || peek() === '||') {
      const isAnd = tokens[index++]?.text === '&&';
      while (accept('\n'));
      let right: ConditionResult = {};
      branch(isAnd ? left : negated(left), () => void (right = pipeline()));
      const both = [left.holds, right.holds];
      left = { holds: both.includes(!isAnd) ? !isAnd : both.includes(undefined) ? undefined : isAnd };
    }
    return left;
  }

  function pipeline(): ConditionResult {
    const isNegated = accept('!');
    let outcome = command();
    while (accept('|')) {
      branch({ holds: false }, command);
      outcome = {};
    }
    return isNegated ? negated(outcome) : outcome;
  }

  function conditional(): void {
    if (++depth > 60) index = tokens.length;
    const outcome = list();
    accept('then');
    branch(outcome, list, () => (accept('elif') ? conditional() : void (accept('else') && list())));
    depth--;
  }

  function cases(subject: string | undefined): void {
    while (accept('\n') || accept(';;') || accept('('));
    if (index >= tokens.length || peek() === 'esac' || ++depth > 60) return;
    const patterns: (string | undefined)[] = [];
    for (let token = tokens[index++]; token && token.text !== ')'; token = tokens[index++])
      if (token.text !== '|') patterns.push(literalOf(expand(token)));
    const results = patterns.map((pattern) => matchesGlob(subject, pattern));
    branch({ holds: results.includes(true) || (results.includes(undefined) ? undefined : false) }, list, () => cases(subject));
    depth--;
  }

  function command(): ConditionResult {
    if (accept('if')) {
      conditional();
      accept('fi');
    } else if (accept('case')) {
      const subject = tokens[index];
      index += 2;
      cases(subject && literalOf(expand(subject)));
      accept('esac');
    } else if (accept('{')) {
      const outcome = list();
      accept('}');
      return outcome;
    } else if (accept('(')) {
      branch({ holds: false }, list);
      accept(')');
    } else if (accept('for') || accept('while') || accept('until')) {
      while (index < tokens.length && !accept('do')) index++;
      branch({}, list);
      accept('done');
    } else if (/^\w+\($/.test(peek()) || tokens[index + 1]?.text === '(' || peek() === 'function') {
      // Treat a function body as an optional branch, since the function may never be called.
      while (index < tokens.length && !accept('{')) index++;
      branch({}, list);
      accept('}');
    } else return simple();
    return {};
  }

  function simple(): ConditionResult {
    const words = readWords();
    const rest = words.filter(({ text }) => !/^\w+\+?=/.test(text));
    const [name = '', ...args] = rest.map(({ text }) => text);
    if (/^(?:\[\[?|test)$/.test(name)) return test(words.slice(1, name === 'test' ? undefined : -1));
    const inner = rest.find((_, at) => /^-[a-z]{0,5}c$/.test(rest[at - 1]?.text ?? '') && rest.slice(0, at).some(isShell));
    if (inner && /^["']/.test(inner.text)) {
      runInlineScript(words, inner);
      return {};
    }
    applyAssignments(name, words, rest);
    applyShellBuiltin(name, args, words);
    const [first] = words;
    if (!first) return {};
    const place = locate({ start: first.start, end: words.at(-1)?.end ?? first.end });
    if (loadsScript(name, args)) state.unread = { reason: `\`${place.path}\` loads another script, which may set it`, place };
    for (const arg of args) applyVariableBuiltin(name, arg, place);
    recordCommandFlags(rest, place);
    return { holds: constantConditions.get(name) };
  }

  /** Consumes the words of a simple command. Operators inside `[[ … ]]` do not end it. */
  function readWords(): readonly Token[] {
    const words: Token[] = [];
    const isDouble = peek() === '[[';
    for (let token = tokens[index]; token; token = tokens[++index]) {
      const isInside = isDouble && words.at(-1)?.text !== ']]' && token.text !== '\n';
      if (!isInside && /^(?:;;|&&|\|\||[\n;&|)])$/.test(token.text)) break;
      words.push(token);
    }
    return words;
  }

  /** Interprets `inner`, the quoted script of `sh -c`. */
  function runInlineScript(words: readonly Token[], inner: Token): void {
    for (const word of words) assign(word, true);
    const quoted = inner.text.slice(1, -1);
    const text = inner.text.startsWith('"') ? quoted.replace(/\\(["$\\`])/g, '$1') : quoted;
    const { variables, unread } = state;
    const after = runShell(text, () => locate(inner), { variables, ...(unread && { unread }) }, around);
    // Keep a subshell's variables only if its text suggests that it starts the node.
    if (/\b(?:exec|start|server|elixir|iex)\b/.test(text)) state = { ...state, ...after, variables: new Map(after.variables) };
  }

  /** Applies the `NAME=value` words if they outlast the command or reach the node. `rest` are the other words. */
  function applyAssignments(name: string, words: readonly Token[], rest: readonly Token[]): void {
    const isExport = isExportCommand(name);
    const starts = rest.some(({ text }) => /^(?:exec|start|daemon|elixir|iex)$|\/server"?$/.test(text));
    if (isExport || starts || /^(?:|readonly|local)$/.test(name)) for (const word of words) assign(word, isExport || starts);
  }

  function applyShellBuiltin(name: string, args: readonly string[], words: readonly Token[]): void {
    if (name === ':') for (const word of words) expand(word);
    if (name === 'set' && args.some((arg) => /^(?:-[a-z]{0,9}a[a-z]{0,9}|allexport)$/.test(arg))) state.exportsAll = true;
    if (name === 'exit') state.hasExited = true;
  }

  /** Applies `unset`, `read` or `export` to the variable named `arg`. */
  function applyVariableBuiltin(name: string, arg: string, place: Place): void {
    const { isLocal, ...variable } = state.variables.get(arg) ?? { value: [], place };
    if (name === 'unset' || name === 'read') state.variables.set(arg, { value: name === 'read' ? [opaquePart] : [], place });
    else if (isExportCommand(name) && isLocal) state.variables.set(arg, variable);
  }

  function recordCommandFlags(words: readonly Token[], place: Place): void {
    if (!words.some(({ text }) => text === 'elixir' || text === 'iex')) return;
    const value = words.flatMap((word, at) => {
      const option = /^--(s?name|cookie|erl)$/.exec(words[at - 1]?.text ?? '')?.[1];
      if (option === undefined) return [];
      return [option === 'erl' ? ' ' : ` -${option.replace('cookie', 'setcookie')} `, ...expand(word)];
    });
    if (value.length > 0) state.variables.set(commandFlagsVariable, { value, place });
  }

  function assign(word: Token, isExported: boolean): void {
    const [head, name, appends] = /^(\w+)(\+)?=/.exec(word.text) ?? [];
    if (head === undefined || name === undefined) return;
    const place = locate(word);
    const value = [...(appends ? valueIn(state, name) : []), ...expand(word, head.length)];
    set(name, { value: value.length > 100 ? [opaquePart] : value, place }, isExported);
  }

  function test(words: readonly Token[]): ConditionResult {
    const [first, second, third] = words;
    if (!first || words.length > 4) return {};
    if (first.text === '!') return negated(test(words.slice(1)));
    if (!second) return negated({ holds: isEmpty(expand(first)) });
    if (!third) {
      const empty = { holds: isEmpty(expand(second)), unset: /^"?\$\{?(\w+)/.exec(second.text)?.[1] };
      return first.text === '-z' ? empty : first.text === '-n' ? negated(empty) : {};
    }
    if (words.length > 3 || !/^[!=]?=$/.test(second.text)) return {};
    const [left, right] = [expand(first), literalOf(expand(third))];
    const equal = { holds: right === '' ? isEmpty(left) : matchesGlob(literalOf(left), right) };
    return second.text === '!=' ? negated(equal) : equal;
  }

  while (index < tokens.length) {
    list();
    index++;
  }
  const unread =
    tokens.length > tokenLimit ? { reason: 'the script is too long to follow', place: locate({ start: 0, end: 0 }) } : state.unread;
  return { variables: state.variables, ...(unread && { unread }) };
}

const constantConditions: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['false', false],
]);

const isExportCommand = (name: string): boolean => /^(?:export|declare|typeset)$/.test(name);

/** Whether the command may set variables that the script does not name, as `source` and `export $(cat .env)` do. */
const loadsScript = (name: string, args: readonly string[]): boolean =>
  /^(?:\.|source|eval)$/.test(name) || (isExportCommand(name) && /^"?[$`]/.test(args[0] ?? ''));

const isShell = ({ text }: Token): boolean => /(?:^|\/)(?:ba|da|a|z)?sh$/.test(text);

const negated = ({ holds }: ConditionResult): ConditionResult => ({ holds: holds === undefined ? undefined : !holds });

/** Matches a shell glob. Returns undefined for unknown inputs, and for any wildcard other than a leading or trailing `*`. */
function matchesGlob(subject: string | undefined, pattern: string | undefined): boolean | undefined {
  if (pattern === '*') return true;
  const [, before, middle, after] = /^(\*?)([^*?[]*)(\*?)$/.exec(pattern ?? '?') ?? [];
  if (subject === undefined || middle === undefined) return undefined;
  if (before) return after ? subject.includes(middle) : subject.endsWith(middle);
  return after ? subject.startsWith(middle) : subject === middle;
}
