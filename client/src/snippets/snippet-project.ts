/** Finds the Mix project of a document, and asks the server about its snippets. */
import { type TextDocument, type Uri, window, workspace } from 'vscode';
import { type SnippetDocument, type SnippetOffer, snippetsInDocument } from '../../../design/code/snippet-needs';
import { isConfiguration, type KnownNames, type Snippet } from '../../../design/code/snippets';
import type { ProjectFacts } from '../../../design/code/types';
import { plan } from '../design/analysis';
import { mixFolderAbove } from '../workspace/folders';
import { onlyProject } from '../workspace/projects';

export function mixFolderOf({ isUntitled, uri }: TextDocument): Promise<Uri | undefined> {
  return (isUntitled ? onlyProject() : mixFolderAbove(uri)).catch(() => undefined);
}

/** Asks the server what the snippets of a document need. Undefined if it has not read the project. */
export async function offersIn(
  snippets: readonly Snippet[],
  document: SnippetDocument,
  project: ProjectFacts,
): Promise<readonly SnippetOffer[] | undefined> {
  return project.isUnread
    ? undefined
    : plan('offers', snippetsInDocument(snippets, document), snippets.filter(isConfiguration), document, project);
}

export async function chooseApplication<Choice extends { readonly folder: string }>(all: readonly Choice[]): Promise<Choice | undefined> {
  const items = all.map((choice) => ({ label: choice.folder, choice }));
  return all.length > 1 ? (await window.showQuickPick(items, { placeHolder: 'Which application starts it?' }))?.choice : all[0];
}

/** The names that a snippet in a document with this text refers to, or must not take. */
export function knownNamesAt(root: Uri | undefined, text: string, project: ProjectFacts | undefined): Promise<KnownNames | undefined> {
  const open = workspace.textDocuments.map(({ uri }) => uri.path);
  return plan('names', root?.toString(), text, project, open);
}
