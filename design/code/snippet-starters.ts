/** The snippets that *Insert a Snippet* offers, and where in a project they go. */
import { namesOf } from './names';
import { runtimeConfigOf } from './release-config';
import { usualPrefixes } from './snippet-completion';
import { snippetsInDocument } from './snippet-needs';
import { bodyFor, isConfiguration, isTopology, type Snippet } from './snippets';
import type { MixProjectReader, ProjectFacts } from './types';

/** The `:ra` cluster and the topologies, the usual ones first. */
export function starterSnippets(snippets: readonly Snippet[]): readonly Snippet[] {
  const usual = usualPrefixes.flatMap((prefix) => snippets.filter((one) => one.prefix === prefix));
  return [...new Set([...usual, ...snippets.filter(isTopology)])];
}

/** A file of the project, with the snippet text to append to it, or else the line on which it has the snippet already. */
export type StarterPlace = { readonly path: string } & ({ readonly body: string } | { readonly line: number });

/** A topology goes at the end of the runtime configuration. The cluster gets a file of its own. */
export async function placeOfStarter(
  snippet: Snippet,
  snippets: readonly Snippet[],
  project: ProjectFacts,
  read: MixProjectReader['read'],
): Promise<StarterPlace> {
  const isSetting = isConfiguration(snippet);
  for (let number = 1; ; number++) {
    const path = isSetting ? runtimeConfigOf(project) : `lib/${namesOf(project).app}/raft${number > 1 ? number : ''}.ex`;
    const text = (await read(path)) ?? '';
    const present = snippetsInDocument(snippets, { path: undefined, text }).find((match) => match.snippet === snippet);
    if (present) return { path, line: present.line };
    const body = `${bodyFor(snippet, { project, path })}\n`;
    if (text.trim() === '') return { path, body: isSetting ? `import Config\n\n${body}` : body };
    if (isSetting) return { path, body: (text.endsWith('\n') ? '\n' : '\n\n') + body };
  }
}
