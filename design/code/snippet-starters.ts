/** The snippets that *Insert a Snippet* offers, and where in a project they go. */
import { namesOf } from './names';
import { runtimeConfigOf } from './release-config';
import { belongsIn, usualPrefixes } from './snippet-completion';
import { sampleOf } from './snippet-match';
import { pathSeenFrom, type SnippetOffer, snippetsInDocument } from './snippet-needs';
import { bodyFor, fileNameOf, isConfiguration, isTopology, type KnownNames, type Snippet } from './snippets';
import type { CodeFile, MixProjectReader, ProjectFacts } from './types';

/** The usual ones, the other topologies, and the other snippets for `:ra`. */
export function starterSnippets(snippets: readonly Snippet[]): readonly Snippet[] {
  const usual = usualPrefixes.flatMap((prefix) => snippets.filter((one) => one.prefix === prefix));
  return [...new Set([...usual, ...snippets.filter(isTopology), ...snippets.filter(({ prefix }) => prefix.startsWith('ra-'))])];
}

/** Whether the snippet has only functions, so that the user must choose their module. */
export const needsModule = (snippet: Snippet): boolean => !isConfiguration(snippet) && !snippet.body[0]?.startsWith('defmodule');

/** A file of the project, and its whole text with the snippet. */
type StarterFile = Pick<CodeFile, 'path' | 'text'>;

/** Settings go at the end of the runtime configuration, and a module gets a file of its own. Returns a line if the snippet is there already. */
export async function placeOfStarter(
  snippet: Snippet,
  snippets: readonly Snippet[],
  project: ProjectFacts,
  read: MixProjectReader['read'],
  known?: KnownNames,
): Promise<StarterFile | { readonly path: string; readonly line: number }> {
  const isSetting = isConfiguration(snippet);
  for (let number = 1; ; number++) {
    const name = `${namesOf(project).app}/${fileNameOf(snippet)}${number > 1 ? number : ''}`;
    const ownFile = belongsIn(snippet, `lib/${name}.ex`) ? `lib/${name}.ex` : `test/${name}_test.exs`;
    const path = isSetting ? runtimeConfigOf(project) : ownFile;
    const text = (await read(path)) ?? '';
    const present = snippetsInDocument(snippets, { path: undefined, text }).find((match) => match.snippet === snippet);
    if (present) return { path, line: present.line };
    // `ra-cluster` brings this topology without its DNS branch, which can be too little for a match.
    const branch = snippet.prefix === 'libcluster-topology' ? text.split('\n').indexOf('if cluster_nodes != [] do') : -1;
    if (branch >= 0 && text.includes('config :libcluster')) return { path, line: branch };
    const code = `${sampleOf({ ...snippet, body: [bodyFor(snippet, { project, path, known })] })}\n`;
    if (text.trim() === '') return { path, text: isSetting ? `import Config\n\n${code}` : code };
    if (isSetting) return { path, text: text + (text.endsWith('\n') ? '\n' : '\n\n') + code };
  }
}

/** The offers for a file that is not written yet. Each writes that file too, so that one preview has the whole change. */
export function starterOffers(file: StarterFile, offers: readonly SnippetOffer[]): readonly SnippetOffer[] {
  return (offers.length > 0 ? offers : [{ folder: '.', matches: [], files: [], notes: [] }]).map((offer) => {
    const own = { path: pathSeenFrom(offer.folder, file.path), text: file.text, what: 'Has the snippet.', edit: true } as const;
    return offer.files.some(({ path }) => path === own.path) ? offer : { ...offer, files: [own, ...offer.files] };
  });
}
