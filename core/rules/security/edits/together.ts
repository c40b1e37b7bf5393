/** One suggestion for all places that have to agree on a secret. */

import type { FileFacts } from '../../../elixir/facts';
import { suggestionOf } from '../../../lint/edits/lists';
import type { SuggestedEdit, Suggestion } from '../../../lint/rule';
import { prepending } from '../../../project/formation/edits';
import { launchesIn } from '../../../project/formation/formation';
import { at } from '../../../project/platforms/documents';
import type { ProjectFacts } from '../../../project/project';
import { isProductionNode } from '../../../project/shutdown';

/** Reading the text makes the cache depend on all of each file. */
export const otherFiles = (project: ProjectFacts | undefined, own: string, paths: readonly string[]): readonly FileFacts[] =>
  [...new Set(paths)].flatMap((path) => (path !== own && project?.textOf(path) && project.sources.at(path)?.facts()) || []);

/** The first place is that of the finding, and gives the title. There is no suggestion unless each place has one. `variable` holds the new secret. */
export function together(
  places: readonly { readonly path: string; readonly suggestions: readonly Suggestion[] }[],
  project: ProjectFacts | undefined,
  variable: string,
): readonly Suggestion[] {
  const parts = places.flatMap(({ path, suggestions: [first] }) => (first ? { ...first, path } : []));
  const [own] = parts;
  if (!own || parts.length < places.length) return [];
  const passed = own.caveat?.includes(variable) && !own.caveat.includes('build time') ? passedToServices(project, variable) : [];
  const edits = [...parts.flatMap(({ path, edits }) => edits.map((edit) => ({ path, ...edit }))), ...passed];
  const distinct = new Map(edits.map((edit) => [`${edit.path} ${edit.range.start} ${edit.newText}`, edit]));
  const caveats = [...new Set(parts.flatMap(({ caveat }) => caveat ?? []))];
  const caveat = caveats.filter((one) => !caveats.some((other) => other !== one && other.startsWith(one.slice(0, -1)))).join(' ');
  return suggestionOf({ title: own.title, caveat }, [...distinct.values()], own.path);
}

/** Compose gives a container only the variables that its service lists. */
function passedToServices(project: ProjectFacts | undefined, variable: string): readonly SuggestedEdit[] {
  const required = `\${${variable}:?}`;
  return (project ? launchesIn(project) : []).flatMap(({ container }) => {
    if (!project || !container?.service || container.unread || container.variables.has(variable) || !isProductionNode(container)) return [];
    const listed = at(container.service, 'environment');
    const entry = listed?.items ? [`${variable}=${required}`] : { [variable]: required };
    return (listed ? prepending({ project }, listed, entry) : prepending({ project }, container.service, { environment: entry })) ?? [];
  });
}
