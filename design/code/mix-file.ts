/** Reads the application and dependencies from a mix.exs, and makes the edits that generated code needs. */
import { testIgnoreFilter, testIgnoreFiltersOption } from '../../core/text/ignore-filter';
import { applyEdits, indentationAt, type Range } from '../../core/text/positions';
import { asList, closingOffset, keywordIn, type List, listAt, maskLiterals, slice, withItems } from './source';
import type { GeneratedCode } from './types';

/** A package that a mix.exs lists. */
export interface MixDependency {
  readonly name: string;
  /** Absent for a Git or path dependency. */
  readonly requirement?: { readonly text: string; readonly range: Range };
  /** Whether the dependency has `only:` without `:prod`. */
  readonly notInProduction: boolean;
}

/** Returns the `app:` name of a mix.exs, or undefined if it has none, as at an umbrella root. */
export function applicationOf(text: string): string | undefined {
  const code = maskLiterals(text);
  const [, name, attribute] = /(?:^|\[|,)[ \t]*app:\s*(?::([a-z]\w*)|@(\w+))/m.exec(code.replace(/\{[^{}]*\}/g, '')) ?? [];
  return attribute === undefined ? name : new RegExp(`@${attribute}\\s+:([a-z]\\w*)`).exec(code)?.[1];
}

/** The module that starts the application: `mod:`. */
export function callbackModuleOf(text: string): string | undefined {
  return /\bmod:\s*\{\s*([A-Z][\w.]*)/.exec(maskLiterals(text))?.[1];
}

/** The packages that a mix.exs lists: in `deps`, and in the functions and attributes that are named like `test_deps`. */
export function mixDependenciesIn(text: string): readonly MixDependency[] {
  const code = maskLiterals(text);
  const starts = [...code.matchAll(/\bdefp?\s+\w*deps\w*\s*(?:\([^)]*\)\s*)?do\b(?!:)|(?:\bdeps:|@\w*deps|deps\w*(?:\(\))?,\s*do:)\s*\[/g)];
  const tuples = starts.flatMap(({ index, 0: head }) => {
    const from = index + head.length;
    return [...code.slice(from, closingOffset(code, from) ?? from).matchAll(/\{\s*:(\w+)\s*,/g)].map((found) => ({
      name: found[1] ?? '',
      items: listAt(code, from + found.index)?.items ?? [],
    }));
  });
  return tuples.map(({ name, items }) => {
    const [, range] = items;
    const only = keywordIn(code, items, 'only');
    return {
      name,
      ...(range && text[range.start] === '"' && { requirement: { text: slice(text, range).slice(1, -1), range } }),
      notInProduction: only !== undefined && /^[:[]/.test(slice(code, only)) && !slice(code, only).includes(':prod'),
    };
  });
}

/** Appends packages to the list literal in `deps/0`, `deps:` or `@deps`. Returns undefined if there is no such list. */
export function withDependencies(text: string, dependencies: GeneratedCode['dependencies']): string | undefined {
  const list = returnedList(text, 'deps') ?? listAfter(maskLiterals(text), /(?:\bdeps:|@deps)\s*\[/);
  const listed = mixDependenciesIn(text).map(({ name }) => name);
  const missing = dependencies.filter(({ name }) => !listed.includes(name)).map(dependencyText);
  return list && (missing.length > 0 ? withItems(text, list, missing) : text);
}

/** Formats a dependency, such as `{:ra, "~> 3.1"}`. */
export function dependencyText({ name, requirement }: GeneratedCode['dependencies'][number]): string {
  return `{:${name}, ${JSON.stringify(requirement)}}`;
}

/** Adds `mod:` to `application/0`. Returns undefined if that function does not return a list literal. */
export function withCallbackModule(text: string, module: string): string | undefined {
  return withApplicationKey(text, `mod: {${module}, []}`);
}

export type ApplicationsKey = 'extra_applications' | 'included_applications';

/** Adds an OTP application under `key`, unless mix.exs lists it. Returns undefined if the list to edit is not a literal. */
export function withApplication(text: string, key: ApplicationsKey, name: string): string | undefined {
  const code = maskLiterals(text);
  // A computed list may hold it, and a release refuses an application that is both started and included.
  if (new RegExp(`:${name}\\b(?!\\.)|\\b${name}:`).test(code)) return text;
  if (/\bextra_applications:\s*~/.test(text)) return undefined;
  if (!code.includes(`${key}:`)) return withApplicationKey(text, `${key}: [${key === 'extra_applications' ? ':logger, ' : ''}:${name}]`);
  const list = listAfter(code, new RegExp(`\\b${key}:\\s*\\[`));
  return list && withItems(text, list, [`:${name}`]);
}

/**
 * Adds the filter for race and drill files to `project/0`, after the filters that it has. Returns undefined unless the function returns
 * only a list literal, and any filters are one too: a computed part may set the option, and Mix reads only its first value.
 */
export function withTestIgnoreFilter(text: string): string | undefined {
  const code = maskLiterals(text);
  const project = returnedList(text, 'project');
  if (!project || project.tail || !/^\s*(?:end|defp?)\b|^\s*@/.test(code.slice(project.end))) return undefined;
  if (!code.includes('test_ignore_filters')) return withItems(text, project, [testIgnoreFiltersOption]);
  const value = keywordIn(code, project.items, 'test_ignore_filters');
  const filters = value && asList(code, value);
  return filters && !filters.tail ? withItems(text, filters, [testIgnoreFilter]) : undefined;
}

function withApplicationKey(text: string, entry: string): string | undefined {
  const code = maskLiterals(text);
  if (/\bdef\s+application\b/.test(code)) {
    const list = returnedList(text, 'application');
    // A tail may have the key, and Mix reads only its first value.
    return list && !list.tail ? withItems(text, list, [entry]) : undefined;
  }
  const at = /\bdef\s+project\b/.exec(code)?.index;
  if (at === undefined) return undefined;
  const lines = ['def application do', `  [${entry}]`, 'end\n', ''];
  return applyEdits(text, [{ range: { start: at, end: at }, newText: lines.join(`\n${indentationAt(text, at)}`) }]);
}

/** Returns the list literal that starts the body of the zero-arity function `name`. */
function returnedList(text: string, name: string): List | undefined {
  return listAfter(maskLiterals(text), new RegExp(`\\bdefp?\\s+${name}\\b\\s*(?:\\(\\s*\\)\\s*)?(?:do\\b|,\\s*do:)\\s*\\[`));
}

function listAfter(code: string, head: RegExp): List | undefined {
  const found = head.exec(code);
  return found ? listAt(code, found.index + found[0].length - 1) : undefined;
}
