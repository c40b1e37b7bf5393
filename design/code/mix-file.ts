/** Reads a mix.exs, and makes the edits that generated code needs beside its dependencies. */
import { definitionOf } from '../../core/analysis/values/data-flow';
import { exprsAt, type FileFacts, functionsIn } from '../../core/elixir/facts';
import { type Expr, isAtom, keywordValue, tupleItems } from '../../core/elixir/ir';
import { insertItems, isWrittenList } from '../../core/project/additions/items';
import { bodyOf, listWithin, mixOptionOf } from '../../core/project/additions/mix-options';
import { isProductionDependency } from '../../core/project/environment';
import { readMix } from '../../core/project/mix';
import { testIgnoreFilter, testIgnoreFiltersOption } from '../../core/text/ignore-filter';
import { applyEdits, indentationAt, type Range } from '../../core/text/positions';
import { exprsOf, factsIn, nameCodeOf, valuesOf } from './syntax';

export { dependencyCode as dependencyText } from '../../core/project/additions/mix-options';

/** A package that a mix.exs lists. */
interface MixDependency {
  /** Absent for a Git or path dependency. `range` is absent unless it is written in the tuple. */
  readonly requirement?: { readonly text: string; readonly range: Range | undefined };
  readonly notInProduction: boolean;
}

export const mixFactsIn = (text: string): FileFacts => factsIn(text, 'mix.exs');

/** The module that starts the application: `mod:`. */
export function callbackModuleOf(text: string): string | undefined {
  const file = mixFactsIn(text);
  const [value] = valuesOf(file.exprs, 'mod');
  return value && nameCodeOf(tupleItems(definitionOf(file, value))[0]);
}

export function mixDependencyIn(text: string | undefined, name: string): MixDependency | undefined {
  const file = text === undefined ? undefined : mixFactsIn(text);
  const listed = (file && readMix(file)?.dependencies.filter((one) => one.name === name)) ?? [];
  const one = listed.find(({ only }) => isProductionDependency(only)) ?? listed[0];
  if (!file || !one) return undefined;
  const [, written] = exprsAt(file, one.range).flatMap((e) => tupleItems(e));
  return {
    ...(one.requirement && { requirement: { text: one.requirement, range: written?.kind === 'string' ? written.range : undefined } }),
    notInProduction: !isProductionDependency(one.only),
  };
}

/** Adds `mod:` to `application/0`. Returns undefined if that function does not return a list literal. */
export const withCallbackModule = (text: string, module: string): string | undefined =>
  withApplicationKey(mixFactsIn(text), `mod: {${module}, []}`);

export type ApplicationsKey = 'extra_applications' | 'included_applications';

/** Adds an OTP application under `key`, unless mix.exs lists it. Returns undefined if the list to edit is not a literal. */
export function withApplication(text: string, key: ApplicationsKey, name: string): string | undefined {
  const file = mixFactsIn(text);
  // A computed list may hold it, and a release refuses an application that is both started and included.
  if (mentionsAtom(text, name)) return text;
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
