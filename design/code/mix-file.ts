/** A mix.exs: what it says of the application and its packages, and the edits that generated code needs in it. */
import { applyEdits, difference, indentationAt, lineEnding, type Range, type TextEdit } from '../../core/text/positions';
import { closing, keywordIn, type List, listAt, masked, slice, withItems } from './source';
import type { Code } from './types';

/** What has to be done to a mix.exs. */
export interface DependenciesEdit {
  /** Adds the packages that are missing; absent when none is. */
  readonly edit?: TextEdit;
  /** Names of the packages that it lists already, in whatever version. */
  readonly present: readonly string[];
}

/** A package that a mix.exs lists. */
export interface Listed {
  readonly name: string;
  /** Absent for one from Git or a path. */
  readonly requirement?: { readonly text: string; readonly range: Range };
  /** It has `only:` without `:prod`. */
  readonly notInProduction: boolean;
}

/** The OTP application that a mix.exs names; undefined where it says none, as an umbrella's does. */
export function applicationOf(text: string): string | undefined {
  const code = masked(text);
  const [, name, attribute] = /(?:^|\[|,)[ \t]*app:\s*(?::([a-z]\w*)|@(\w+))/m.exec(code.replace(/\{[^{}]*\}/g, '')) ?? [];
  return attribute === undefined ? name : new RegExp(`@${attribute}\\s+:([a-z]\\w*)`).exec(code)?.[1];
}

/** The module that starts the application: `mod:`. */
export function callbackModuleOf(text: string): string | undefined {
  return /\bmod:\s*\{\s*([A-Z][\w.]*)/.exec(masked(text))?.[1];
}

/** The packages that a mix.exs lists: in `deps`, and in the functions and attributes that are named like `test_deps`. */
export function listedIn(text: string): readonly Listed[] {
  const code = masked(text);
  const starts = [...code.matchAll(/\bdefp?\s+\w*deps\w*\s*(?:\([^)]*\)\s*)?do\b(?!:)|(?:\bdeps:|@\w*deps|deps\w*(?:\(\))?,\s*do:)\s*\[/g)];
  const tuples = starts.flatMap(({ index, 0: head }) => {
    const from = index + head.length;
    return [...code.slice(from, closing(code, from) ?? from).matchAll(/\{\s*:(\w+)\s*,/g)].map((found) => ({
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

/** Adds packages at the end of the list that the function `deps` returns, or that stands under `deps:`. Undefined when there is no such list. */
export function dependenciesEdit(text: string, dependencies: Code['dependencies']): DependenciesEdit | undefined {
  const plain = lineEnding(text) === '\r\n' ? text.replaceAll('\r\n', '\n') : text;
  const list = returnedList(plain, 'deps') ?? listAfter(masked(plain), /(?:\bdeps:|@deps)\s*\[/);
  if (!list) return undefined;
  const listed = listedIn(text).map(({ name }) => name);
  const present = dependencies.map(({ name }) => name).filter((name) => listed.includes(name));
  const missing = dependencies.filter(({ name }) => !listed.includes(name)).map(dependencyText);
  if (missing.length === 0) return { present };
  return { edit: difference(text, withItems(plain, list, missing).replaceAll('\n', lineEnding(text))), present };
}

/** `{:ra, "~> 3.1"}`. */
export function dependencyText({ name, requirement }: Code['dependencies'][number]): string {
  return `{:${name}, ${JSON.stringify(requirement)}}`;
}

/** The text with `mod:` for a module; undefined when `application/0` does not return a list. */
export function withCallbackModule(text: string, module: string): string | undefined {
  return withApplicationKey(text, `mod: {${module}, []}`);
}

/** The text with an application of OTP in `extra_applications`; undefined when that is not a list. */
export function withExtraApplication(text: string, name: string): string | undefined {
  const code = masked(text);
  if (new RegExp(`applications:\\s*\\[[^\\]]*(?::${name}\\b|\\b${name}:)`).test(code)) return text;
  if (!/\bextra_applications:/.test(code)) return withApplicationKey(text, `extra_applications: [:logger, :${name}]`);
  const list = listAfter(code, /\bextra_applications:\s*\[/);
  // Keywords such as `wx: :optional` must stay last.
  return list && withItems(text, list, [`:${name}`], list.items.filter(({ start }) => !/\w/.test(code.charAt(start))).length);
}

function withApplicationKey(text: string, entry: string): string | undefined {
  const code = masked(text);
  if (/\bdef\s+application\b/.test(code)) {
    const list = returnedList(text, 'application');
    return list && withItems(text, list, [entry]);
  }
  const at = /\bdef\s+project\b/.exec(code)?.index;
  if (at === undefined) return undefined;
  const lines = ['def application do', `  [${entry}]`, 'end\n', ''];
  return applyEdits(text, [{ range: { start: at, end: at }, newText: lines.join(`\n${indentationAt(text, at)}`) }]);
}

/** The list that a function without arguments begins with. */
function returnedList(text: string, name: string): List | undefined {
  return listAfter(masked(text), new RegExp(`\\bdefp?\\s+${name}\\b\\s*(?:\\(\\s*\\)\\s*)?(?:do\\b|,\\s*do:)\\s*\\[`));
}

function listAfter(code: string, head: RegExp): List | undefined {
  const found = head.exec(code);
  return found ? listAt(code, found.index + found[0].length - 1) : undefined;
}
