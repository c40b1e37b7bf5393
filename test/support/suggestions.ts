/** Applies the suggestions of a finding in an example, as an editor without snippet edits does. */

import { defaultWidth, loadLayout } from '../../core/elixir/layout/layout';
import type { Example } from '../../core/lint/pages/page';
import type { Finding } from '../../core/lint/rule';
import { offerOf } from '../../core/lint/suggestion';
import { applyEdits, dedent } from '../../core/text/positions';

const layout = await loadLayout();

/** For each suggestion the files that it changes, by path; no `files` if it cannot be offered. */
export function resultsOfSuggestions(
  { suggestions }: Finding,
  { path: own = 'lib/example.ex', project = {} }: Partial<Pick<Example, 'path' | 'project'>>,
  text: string,
): readonly { readonly title: string; readonly files?: Readonly<Record<string, string>> }[] {
  const textOf = (path = own) => (path === own ? text : project[path] && dedent(project[path]));
  const context = { layout, width: defaultWidth, textOf, isElixir: (path = own) => /\.exs?$/.test(path) };
  return (suggestions?.() ?? []).map((suggestion) => {
    const { title } = suggestion;
    const edits = offerOf(suggestion, context)?.edits;
    if (!edits) return { title };
    const editsIn = (file: string) => edits.filter(({ path = own }) => path === file);
    const changed = edits.map(({ path = own }) => [path, applyEdits(textOf(path) ?? '', editsIn(path))]);
    return { title, files: Object.fromEntries(changed) };
  });
}
