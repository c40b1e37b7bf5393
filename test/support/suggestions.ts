/** Applies the edits of a finding in an example, as an editor without snippet edits does. All of them go through the gate. */

import assert from 'node:assert/strict';
import { noSources } from '../../core/analysis/sources/project-sources';
import { createExtractor } from '../../core/elixir/extract';
import { defaultWidth, loadLayout } from '../../core/elixir/layout/layout';
import type { Refusal } from '../../core/lint/gate/change';
import { refusalOf } from '../../core/lint/gate/gate';
import type { Example } from '../../core/lint/pages/page';
import type { Finding, Fix, Rule, Suggestion } from '../../core/lint/rule';
import { type OfferContext, offerOf } from '../../core/lint/suggestion';
import { buildProject } from '../../core/project/build';
import { isElixir, isProjectFile } from '../../core/project/manifests';
import { rules } from '../../core/rules';
import { applyEdits, dedent } from '../../core/text/positions';

const layout = await loadLayout();
const extract = await createExtractor();

type Place = Partial<Pick<Example, 'path' | 'project'>>;

/** An edit's title, and the new text of each file that it changes, by path. */
export interface Edited {
  readonly title: string;
  readonly files: Readonly<Record<string, string>>;
}

/** Builds the context for preparing and gating edits to `text`, as `netsplit check` would with default settings. */
export function offerContextOf({ path = 'lib/example.ex', project: others }: Place, text: string): OfferContext {
  const texts = new Map(Object.entries(others ?? {}).map(([name, other]) => [name, dedent(other)])).set(path, text);
  const sources = noSources(extract).with(new Map([...texts].filter(([name]) => isElixir(name))));
  const project = others && buildProject({ root: '', texts: new Map([...texts].filter(([name]) => isProjectFile(name))), sources });
  const levelOf = ({ strict, severity }: Rule) => (strict ? 'off' : severity);
  const options = { rules, context: { rpcWrappers: [], ...(project && { project }) }, levelOf };
  return { layout, width: defaultWidth, path, textOf: (name) => texts.get(name), isElixir, sources, options };
}

export function outcomeOfFix({ title, edits }: Fix, context: OfferContext): Edited | Refusal {
  const { path } = context;
  const before = context.textOf(path) ?? '';
  const after = applyEdits(before, edits);
  return refusalOf({ title }, [{ path, isElixir: isElixir(path), before, after }], context) ?? { title, files: { [path]: after } };
}

export function outcomeOfSuggestion(suggestion: Suggestion, context: OfferContext): Edited | Refusal {
  const offer = offerOf(suggestion, context);
  if ('reason' in offer) return offer;
  const editsIn = (file: string) => offer.edits.filter(({ path = context.path }) => path === file);
  const changed = offer.edits.map(({ path = context.path }) => [path, applyEdits(context.textOf(path) ?? '', editsIn(path))]);
  return { title: offer.title, files: Object.fromEntries(changed) };
}

export const refusalText = ({ title, reason }: Refusal): string => `the gate refuses “${title}”: it ${reason}.`;

/** Applies each suggestion separately, and returns the results. Fails the test if the gate rejects one. */
export function resultsOfSuggestions(
  { suggestions, rule }: Finding & { readonly rule?: Rule },
  place: Place,
  text: string,
): readonly Edited[] {
  const context = { ...offerContextOf(place, text), curing: rule ? [rule] : [] };
  return (suggestions?.() ?? []).map((suggestion) => {
    const outcome = outcomeOfSuggestion(suggestion, context);
    return 'files' in outcome ? outcome : assert.fail(`${refusalText(outcome)}\n${text}`);
  });
}
