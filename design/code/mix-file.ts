/** Reads a mix.exs, and makes the edits that generated code needs beside its dependencies. */

import { definitionOf, dependenciesInFileOf } from '../../core/analysis/values/data-flow';
import { type FileFacts, functionsIn } from '../../core/elixir/facts';
import { type Expr, isAtom, keywordValue } from '../../core/elixir/ir';
import { insertItems, isWrittenList } from '../../core/project/additions/items';
import { bodyOf, listWithin, mixOptionOf } from '../../core/project/additions/mix-options';
import { isProductionDependency } from '../../core/project/environment';
import { callbackModulesIn, type MixDependency, readMix } from '../../core/project/mix';
import { testIgnoreFilter, testIgnoreFiltersOption } from '../../core/text/ignore-filter';
import { applyEdits, indentationAt } from '../../core/text/positions';
import type { Draft } from './draft';
import { exprsOf, factsIn } from './syntax';
import type { StepKind } from './types';

export { dependencyCode as dependencyText } from '../../core/project/additions/mix-options';

export const mixFactsIn = (text: string): FileFacts => factsIn(text, 'mix.exs');

/** The module that starts the application: `mod:`. */
export const callbackModuleOf = (text: string): string | undefined => callbackModulesIn(mixFactsIn(text))[0];

/** The package's entry in `deps`. Of several, the one for production. */
export function mixDependencyIn(draft: Draft, name: string): MixDependency | undefined {
  const file = draft.factsOf('mix.exs');
  const listed = (file && readMix(file)?.dependencies.filter((one) => one.name === name)) ?? [];
  return listed.find(({ only }) => isProductionDependency(only)) ?? listed[0];
}

/** Makes an edit of mix.exs, or leaves the step `byHand` if `change` finds no place for it. */
export function editMix(
  draft: Draft,
  change: (mix: string) => string | undefined,
  what: string,
  byHand: string,
  kind: StepKind = 'code',
): void {
  const mix = draft.read('mix.exs');
  const edited = mix && change(mix);
  if (edited) draft.edit('mix.exs', edited, what);
  else draft.note(kind, byHand);
}

/** Adds `mod:` to `application/0`. Returns undefined if that function does not return a list literal. */
export const withCallbackModule = (text: string, module: string): string | undefined =>
  withApplicationKey(mixFactsIn(text), `mod: {${module}, []}`);

export type ApplicationsKey = 'extra_applications' | 'included_applications';

/** Adds an OTP application under `key`, unless mix.exs lists it. Returns undefined if the list to edit is not a literal. */
export function withApplication(text: string, key: ApplicationsKey, name: string): string | undefined {
  const file = mixFactsIn(text);
  // A computed list may hold it, and a release refuses an application that is both started and included.
  const places = [bodyOf(file, 'application'), mixOptionOf(file, 'project', 'releases')];
  if (places.some((place) => place && dependenciesInFileOf(file, place).some((e) => isAtom(e, name)))) return text;
  const value = mixOptionOf(file, 'application', key);
  if (!value) return withApplicationKey(file, `${key}: [${key === 'extra_applications' ? ':logger, ' : ''}:${name}]`);
  return withItem(file, listWithin(file, value), `:${name}`, true);
}

export const mentionsAtom = (mix: string, name: string): boolean => exprsOf(mixFactsIn(mix)).some((e) => isAtom(e, name));

/**
 * Adds the filter for race and drill files to `project/0`, after the filters that it has. Returns undefined unless the function returns
 * only a list literal, and any filters are one too: a computed part may set the option, and Mix reads only its first value.
 */
export function withTestIgnoreFilter(text: string): string | undefined {
  const file = mixFactsIn(text);
  const body = bodyOf(file, 'project');
  const options = body && definitionOf(file, body);
  return mentionsAtom(text, 'test_ignore_filters')
    ? withItem(file, keywordValue(options, 'test_ignore_filters'), testIgnoreFilter)
    : withItem(file, options, testIgnoreFiltersOption);
}

/** A tail may have a key already, and Mix reads only its first value. */
const withItem = (file: FileFacts, list: Expr | undefined, item: string, allowsTail = false): string | undefined =>
  isWrittenList(file, list) && (allowsTail || !list.tail) ? applyEdits(file.text, [insertItems(file.text, list, [item])]) : undefined;

function withApplicationKey(file: FileFacts, entry: string): string | undefined {
  const body = bodyOf(file, 'application');
  if (body) return withItem(file, listWithin(file, body), entry);
  const at = functionsIn(file).find(({ name }) => name === 'project')?.clauses[0]?.clause.range.start;
  if (at === undefined) return undefined;
  const lines = ['def application do', `  [${entry}]`, 'end\n', ''];
  return applyEdits(file.text, [{ range: { start: at, end: at }, newText: lines.join(`\n${indentationAt(file.text, at)}`) }]);
}
