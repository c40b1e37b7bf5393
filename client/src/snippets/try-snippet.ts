/** *Insert a Snippet*: inserts the user's choice in the project. Without a project, or with a prefix as argument, it uses an untitled file. */
import { commands, Range, SnippetString, Uri, ViewColumn, window, workspace } from 'vscode';
import { withDevelopmentFirst } from '../../../design/code/snippet-discovery';
import { placeOfStarter, starterSnippets } from '../../../design/code/snippet-starters';
import { isConfiguration, type Snippet } from '../../../design/code/snippets';
import { mixFolder, textOf } from '../design/project';
import { exists } from '../workspace/folders';
import { snippetNeedsCommand } from './snippet-needs';
import { applicationsIn, chooseApplication, mixFolderOf, projectIn, withApplications } from './snippet-project';

export async function trySnippet(snippets: readonly Snippet[], prefix: unknown): Promise<void> {
  if (prefix !== undefined) {
    const snippet = snippets.find((each) => each.prefix === prefix);
    return snippet ? insertUntitled(snippet) : void window.showErrorMessage(`Netsplit has no snippet named ${prefix}.`);
  }
  const active = window.activeTextEditor?.document;
  const isOwn = active && workspace.getWorkspaceFolder(active.uri) && !/(?:^|\/)deps\//.test(workspace.asRelativePath(active.uri));
  const root = (isOwn && (await mixFolderOf(active))) || (await mixFolder());
  const projects = root ? await withApplications(root, await projectIn(root)) : [];
  const items = withDevelopmentFirst(starterSnippets(snippets), projects).map(({ snippet, reason }) => ({
    label: snippet.prefix,
    description: snippet.title,
    ...(reason && { detail: reason }),
    snippet,
  }));
  const choice = await window.showQuickPick(items, { placeHolder: 'Choose a snippet to insert', matchOnDescription: true });
  if (!choice) return;
  await (root ? insertInProject(choice.snippet, snippets, root) : insertUntitled(choice.snippet));
}

async function insertUntitled({ body }: Snippet): Promise<void> {
  const editor = await window.showTextDocument(await workspace.openTextDocument({ language: 'elixir' }), ViewColumn.Beside);
  await editor.insertSnippet(new SnippetString(body.join('\n')));
}

async function insertInProject(snippet: Snippet, snippets: readonly Snippet[], root: Uri): Promise<void> {
  const project = await projectIn(root);
  const fitsRoot = project.appsPath === undefined || isConfiguration(snippet);
  const targets = fitsRoot ? [{ folder: '.', project }] : await applicationsIn(root, project);
  if (targets.length === 0) return void window.showErrorMessage(`Create an application in ${project.appsPath} first: mix new NAME --sup`);
  const target = await chooseApplication(targets);
  if (!target) return;
  const place = await placeOfStarter(snippet, snippets, target.project, (path) => textOf(Uri.joinPath(root, target.folder, path)));
  const file = Uri.joinPath(root, target.folder, place.path);
  if ('line' in place) {
    await window.showTextDocument(file, { selection: new Range(place.line, 0, place.line, 0) });
    return void window.showInformationMessage(`${workspace.asRelativePath(file)} already has ${snippet.prefix}.`);
  }
  if (!(await exists(file))) await workspace.fs.writeFile(file, new Uint8Array());
  const editor = await window.showTextDocument(file, { preview: false });
  await editor.insertSnippet(new SnippetString(place.body), editor.document.lineAt(editor.document.lineCount - 1).range.end);
  await commands.executeCommand(snippetNeedsCommand, file);
}
