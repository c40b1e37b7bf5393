/** *Insert a Snippet*: previews the user's choice with what it needs. Without a project, or with a prefix as argument, it uses an untitled file. */

import { Range, SnippetString, Uri, ViewColumn, window, workspace } from 'vscode';
import { unreadProjectText } from '../../../design/code/code';
import { withDevelopmentFirst } from '../../../design/code/snippet-discovery';
import { needsModule, placeOfStarter, starterOffers, starterSnippets } from '../../../design/code/snippet-starters';
import { bodyFor, isConfiguration, type Snippet } from '../../../design/code/snippets';
import { projectOf, textOf } from '../design/project';
import { showOutcome } from '../ui/outcome';
import { pathWithin } from '../workspace/folders';
import { chooseProject } from '../workspace/projects';
import { previewOffer } from './snippet-needs';
import { chooseApplication, knownNamesAt, mixFolderOf, offersIn } from './snippet-project';

export async function trySnippet(snippets: readonly Snippet[], prefix: unknown): Promise<void> {
  if (prefix !== undefined) {
    const snippet = snippets.find((each) => each.prefix === prefix);
    return snippet ? insertUntitled(snippet) : void window.showErrorMessage(`Netsplit has no snippet named ${prefix}.`);
  }
  const editor = window.activeTextEditor;
  const active = editor?.document;
  const isOwn = active && workspace.getWorkspaceFolder(active.uri) && !/(?:^|\/)deps\//.test(workspace.asRelativePath(active.uri));
  const root = (isOwn && (await mixFolderOf(active))) || (await chooseProject());
  if (root === 'cancelled') return;
  const project = root && (await projectOf(root));
  const items = withDevelopmentFirst(starterSnippets(snippets), project).map(({ snippet, reason }) => ({
    label: snippet.prefix,
    description: snippet.title,
    ...(reason && { detail: reason }),
    snippet,
  }));
  const choice = await window.showQuickPick(items, { placeHolder: 'Choose a snippet to insert', matchOnDescription: true });
  if (!choice) return;
  const { snippet } = choice;
  if (!root) return insertUntitled(snippet);
  if (!needsModule(snippet)) return previewInProject(snippet, snippets, root);
  if (!editor || !isOwn || !active.uri.path.endsWith('.ex'))
    return void window.showInformationMessage(`${snippet.prefix} adds functions to a module. Put the cursor in one, and insert it again.`);
  await editor.insertSnippet(new SnippetString(bodyFor(snippet, { project, path: pathWithin(root, active.uri) })));
}

async function insertUntitled({ body }: Snippet): Promise<void> {
  const editor = await window.showTextDocument(await workspace.openTextDocument({ language: 'elixir' }), ViewColumn.Beside);
  await editor.insertSnippet(new SnippetString(body.join('\n')));
}

/** Changes nothing before *Apply*. */
export async function previewInProject(snippet: Snippet, snippets: readonly Snippet[], root: Uri): Promise<void> {
  const project = await projectOf(root);
  if (project.isUnread) return showOutcome({ done: false, text: unreadProjectText });
  const fitsRoot = project.appsPath === undefined || isConfiguration(snippet);
  const targets = fitsRoot ? [{ folder: '.', project }] : (project.applications ?? []);
  if (targets.length === 0) return void window.showErrorMessage(`Create an application in ${project.appsPath} first: mix new NAME --sup`);
  const target = await chooseApplication(targets);
  if (!target) return;
  const read = (path: string) => textOf(Uri.joinPath(root, target.folder, path));
  const place = await placeOfStarter(snippet, snippets, target.project, read, await knownNamesAt(root, '', target.project));
  const file = Uri.joinPath(root, target.folder, place.path);
  if ('line' in place) {
    await window.showTextDocument(file, { selection: new Range(place.line, 0, place.line, 0) });
    return void window.showInformationMessage(`${workspace.asRelativePath(file)} already has ${snippet.prefix}.`);
  }
  const offers = await offersIn(snippets, place, target.project);
  if (!offers) return showOutcome({ done: false, text: unreadProjectText });
  const offer = await chooseApplication(starterOffers(place, offers));
  const placed = offer && { ...offer, uri: file, root: Uri.joinPath(root, target.folder) };
  if (placed) await showOutcome(await previewOffer(placed, 'Insert a Snippet', `Insert ${snippet.prefix}`));
}
