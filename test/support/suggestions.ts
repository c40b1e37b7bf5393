/** Applies the edits of a finding in an example, as an editor without snippet edits does. All of them go through the gate. */

import assert from 'node:assert/strict';
import { emptySources } from '../../core/analysis/sources/project-sources';
import { createExtractor } from '../../core/elixir/extract';
import { defaultWidth, loadLayout } from '../../core/elixir/layout/layout';
import type { Refusal } from '../../core/lint/gate/change';
import { refusalOf } from '../../core/lint/gate/gate';
import type { Example } from '../../core/lint/pages/page';
import type { Finding, Fix, Rule, Suggestion } from '../../core/lint/rule';
import { prepareSuggestion, type SuggestionContext, wrapLongLines } from '../../core/lint/suggestion';
import { buildProject } from '../../core/project/build';
import { isElixir, isProjectFile } from '../../core/project/manifests';
import { rules } from '../../core/rules';
import { applyEdits, dedent } from '../../core/text/positions';

const layout = await loadLayout();
const extract = await createExtractor();

type ExampleLocation = Partial<Pick<Example, 'path' | 'project'>>;

/** An edit's title, and the new text of each file that it changes, by path. */
export interface AppliedEdit {
  readonly title: string;
  readonly files: Readonly<Record<string, string>>;
}

/** Builds the context for preparing and gating edits to `text`, as `netsplit check` would with default settings. */
export function suggestionContextOf({ path = 'lib/example.ex', project: others }: ExampleLocation, text: string): SuggestionContext {
  const texts = new Map(Object.entries(others ?? {}).map(([name, other]) => [name, dedent(other)])).set(path, text);
  const sources = emptySources(extract).with(new Map([...texts].filter(([name]) => isElixir(name))));
  const project = others && buildProject({ root: '', texts: new Map([...texts].filter(([name]) => isProjectFile(name))), sources });
  const levelOf = ({ strict, severity }: Rule) => (strict ? 'off' : severity);
  const options = { rules, context: { rpcWrappers: [], ...(project && { project }) }, levelOf };
  return { layout, width: defaultWidth, path, textOf: (name) => texts.get(name), isElixir, sources, options };
}

export function outcomeOfFix({ title, edits }: Fix, context: SuggestionContext): AppliedEdit | Refusal {
  const { path } = context;
  const before = context.textOf(path) ?? '';
  const after = applyEdits(before, isElixir(path) ? wrapLongLines(before, edits, context) : edits);
  return refusalOf({ title }, [{ path, isElixir: isElixir(path), before, after }], context) ?? { title, files: { [path]: after } };
}

export function outcomeOfSuggestion(suggestion: Suggestion, context: SuggestionContext): AppliedEdit | Refusal {
  const prepared = prepareSuggestion(suggestion, context);
  if ('reason' in prepared) return prepared;
  const editsIn = (file: string) => prepared.edits.filter(({ path = context.path }) => path === file);
  const changed = prepared.edits.map(({ path = context.path }) => [path, applyEdits(context.textOf(path) ?? '', editsIn(path))]);
  return { title: prepared.title, files: Object.fromEntries(changed) };
}

export const refusalText = ({ title, reason }: Refusal): string => `the gate refuses “${title}”: it ${reason}.`;

/** Applies each suggestion separately, and returns the results. Fails the test if the gate rejects one. */
export function resultsOfSuggestions(
  { suggestions, rule }: Finding & { readonly rule?: Rule },
  place: ExampleLocation,
  text: string,
): readonly AppliedEdit[] {
  const context = { ...suggestionContextOf(place, text), targetRules: rule ? [rule] : [] };
  return (suggestions?.() ?? []).map((suggestion) => {
    const outcome = outcomeOfSuggestion(suggestion, context);
    return 'files' in outcome ? outcome : assert.fail(`${refusalText(outcome)}\n${text}`);
  });
}
