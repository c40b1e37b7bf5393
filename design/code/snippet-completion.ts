/**
 * Decides which snippets complete the text before the cursor. Enter accepts a completion, so ordinary Elixir must not trigger one. A
 * hyphen, as in `oban-`, signals that a snippet is wanted: no Elixir name has one, and the formatter puts spaces around a minus.
 */
import { matchDelimiters } from '../../core/elixir/delimiters';
import { withMaskedLiterals } from '../../core/elixir/tokens';
import { createMatcher } from '../../core/text/globs';
import { isConfiguration, isListItem, type Snippet } from './snippets';
import type { ProjectFacts } from './types';

/** First words of snippet prefixes that trigger completion without a hyphen, outside functions. */
const bareTriggerWords: readonly string[] = ['ra', 'libcluster'];

/** The snippets that most users want, among those with the same first word. */
export const usualPrefixes: readonly string[] = ['ra-cluster', 'libcluster-topology'];

/** A longer snippet is a whole design, which the wizard sets up better. */
const maxUsualLines = 250;

export interface Completion {
  /** The text before the cursor that a snippet replaces. */
  readonly typed: string;
  /** The best one first. Empty while `typed` is only the start of a word that will have snippets, such as `libcl`. */
  readonly snippets: readonly Snippet[];
}

/**
 * Returns the snippets to offer at the cursor. `before` is the document up to the cursor. An untitled file has no `path`, so no file filter
 * applies.
 */
export function completionAt(snippets: readonly Snippet[], before: string, path: string | undefined): Completion | undefined {
  const line = before.slice(before.lastIndexOf('\n') + 1);
  const [, punctuation, typed] = /(?:^|([[,]))\s*([a-z][a-z0-9-]*)$/.exec(line) ?? [];
  if (typed === undefined) return undefined;
  const matching = snippets.filter((one) => one.prefix.startsWith(typed) && (!punctuation || isListItem(one)) && isOfferedIn(one, path));
  if (matching.length === 0) return undefined;
  const code = withMaskedLiterals(before);
  // Offer nothing inside a comment or string, where masking has replaced the typed text.
  if (!code.endsWith(typed)) return undefined;
  const scope = scopeAtEndOf(code.slice(0, -typed.length));
  if (scope.hasVariable(firstWord(typed))) return undefined;
  matching.sort((a, b) => rankOf(a, typed, scope) - rankOf(b, typed, scope));
  if (typed.includes('-')) return { typed, snippets: matching };

  const withoutHyphen = matching.filter(({ prefix }) =>
    prefix.includes('-') ? scope.kind !== 'expression' && bareTriggerWords.includes(firstWord(prefix)) : scope.kind === 'file',
  );
  if (withoutHyphen.length === 0) return undefined;
  return { typed, snippets: withoutHyphen.filter(({ prefix }) => firstWord(prefix) === typed) };
}

/**
 * Sort key, lowest first: an exact match, snippets that suit the scope (`defmodule` at file level, the others elsewhere), the rest, and
 * then long ones. The usual snippet leads its group.
 */
function rankOf({ prefix, body }: Snippet, typed: string, { kind }: Scope): number {
  if (prefix === typed) return 0;
  const isUsual = usualPrefixes.includes(prefix);
  if (body.length > maxUsualLines && !isUsual) return 5;
  const group = body[0]?.startsWith('defmodule') === (kind === 'file') ? 1 : 3;
  return isUsual ? group : group + 1;
}

function firstWord(prefix: string): string {
  return prefix.replace(/-.*/, '');
}

/** Whether the snippet's completion is listed in a file. */
export const isOfferedIn = (snippet: Snippet, path: string | undefined): boolean =>
  belongsIn(snippet, path) || readsBuildEnvironment(snippet, path);

/** Whether the snippet reads environment variables, and the file is configuration that a release evaluates in its build. */
export function readsBuildEnvironment(snippet: Snippet, path = '', project?: ProjectFacts): boolean {
  const runtime = project?.runtimeConfigPath;
  if (runtime && `/${path}`.endsWith(`/${runtime.replace(/^(?:\.\.\/)+/, '')}`)) return false;
  return isConfiguration(snippet) && /(?:^|\/)config\/[^/]+\.exs$/.test(path) && !belongsIn(snippet, path);
}

/** Whether the snippet works in a file. */
export function belongsIn({ include, exclude = [] }: Snippet, path: string | undefined): boolean {
  if (path === undefined) return true;
  const matches = (globs: readonly string[]): boolean => createMatcher(globs)(path.replace(/^\/+/, '')) === true;
  return (!include || matches(include)) && !matches(exclude);
}

interface Scope {
  /** `expression` means inside a function, a test, a bracket or an unfinished statement. */
  readonly kind: 'file' | 'module' | 'expression';
  hasVariable(name: string): boolean;
}

/**
 * Returns the scope at the cursor, where the masked `code` ends. Half-typed code has no reliable syntax tree, so this counts blocks and
 * brackets.
 */
function scopeAtEndOf(code: string): Scope {
  const open = matchDelimiters(code, undefined, true).open?.map(({ at }) => at) ?? [];
  const lineStart = (offset: number): number => code.lastIndexOf('\n', offset) + 1;
  const opens = (keywords: RegExp, offset: number): boolean =>
    code.startsWith('do', offset) && keywords.test(code.slice(lineStart(offset), offset));
  const isModule = (offset: number): boolean => opens(/^\s*def(?:module|impl|protocol)\b/, offset);
  const last = code.trimEnd().length - 1;
  const unfinished = /[,=:+|&>*/-]/.test(code.charAt(last)) ? last : undefined;
  const expression = open.find((offset) => !isModule(offset) && !opens(/^\s*(?:if|unless)\b/, offset)) ?? unfinished;

  const kindOutside = open.some(isModule) ? 'module' : 'file';
  return {
    kind: expression === undefined ? kindOutside : 'expression',
    hasVariable: (name) =>
      new RegExp(`^(?:[{[].*\\b)?${name}\\b[^=\\n]*= `, 'm').test(code) ||
      (expression !== undefined && new RegExp(`(?<![\\w.:@])${name}(?![\\w:?!(-])`).test(code.slice(lineStart(expression)))),
  };
}
