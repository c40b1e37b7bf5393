/** Inserts snippets into a project in memory, and accepts what the editor then offers. */
import './parser';
import { applicationAt } from '../../core/project/application';
import { knownNamesIn } from '../../design/code/known-names';
import { projectFacts } from '../../design/code/project';
import { type SnippetDocument, type SnippetOffer, snippetOffers, snippetsInDocument } from '../../design/code/snippet-needs';
import { bodyFor, isConfiguration } from '../../design/code/snippets';
import type { Application, ProjectFacts } from '../../design/code/types';
import { projectOf } from './formation';
import { expand, snippet, snippets } from './snippets';

export type Files = Readonly<Record<string, string>>;

/** Core's outline of the application at the root of `files`. */
const applicationOf = (files: Files) =>
  applicationAt(projectOf(Object.fromEntries(Object.entries(files).filter(([path]) => /^(?!\.\.\/).*\.exs?$/.test(path)))), '');

export const sourcesOf = (files: Files) => [...(applicationOf(files)?.sources.values() ?? [])];

export const factsOf = (files: Files, now = Date.UTC(2030, 0)) =>
  projectFacts({
    now,
    application: applicationOf(files),
    read: async (path) => files[path],
    list: async (folder) => Object.keys(files).flatMap((path) => (path.startsWith(`${folder}/`) ? path.slice(folder.length + 1) : [])),
  });

export const offersOf = (document: SnippetDocument, project: ProjectFacts, applications: readonly Application[] = []) =>
  snippetOffers(snippetsInDocument(snippets, document), snippets.filter(isConfiguration), document, { ...project, applications });

export function snippetNeeds(document: SnippetDocument, project: ProjectFacts): Omit<SnippetOffer, 'folder'> {
  const [{ folder: _folder, ...needs } = { folder: '.', matches: [], files: [], notes: [] }] = offersOf(document, project);
  return needs;
}

export async function needsOf(files: Files, path: string) {
  return snippetNeeds({ path, text: files[path] ?? '' }, await factsOf(files));
}

export async function withNeeds(files: Files, path: string): Promise<Files> {
  return { ...files, ...Object.fromEntries((await needsOf(files, path)).files.map((file) => [file.path, file.text])) };
}

/** Completes a prefix at the end of a file, after an empty line. */
export async function withSnippet(files: Files, prefix: string, path: string): Promise<Files> {
  const project = await factsOf(files);
  const body = bodyFor(snippet(prefix), { project, path, known: knownNamesIn(files[path] ?? '', project, sourcesOf(files)) });
  return { ...files, [path]: (files[path] ? `${files[path]}\n` : '') + expand({ ...snippet(prefix), body: [body] }, path) };
}

/** The files of `mix new shop --sup` after `ra-cluster`, which brings `libcluster-topology`. test/e2e checks that the editor writes exactly these. */
export async function withClusterSnippets(fresh: Files): Promise<Files> {
  return withNeeds(await withSnippet(fresh, 'ra-cluster', 'lib/shop/raft.ex'), 'lib/shop/raft.ex');
}
