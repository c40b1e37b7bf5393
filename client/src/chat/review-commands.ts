/** The commands that ask the assistant to review a change, one file or the review's list. They fill in the chat, and send nothing. */
import { commands, Disposable, ProgressLocation, Uri, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { type FileContext, type FileParams, fileContextRequest } from '../../../core/workspace/protocol';
import { isRecord } from '../../webview/messages';
import { askToSave, unsavedDocuments } from '../edits/before-reading';
import { chooseFolder, pathWithin } from '../workspace/folders';
import { offerPrompt } from './availability';
import { changeFacts, type FindChange, fileFacts, listFacts } from './review-prompt';

export const reviewFilesCommand = '_netsplit.reviewFiles';

export const registerAssistantReviews = (client: BaseLanguageClient, findChange: FindChange | undefined): Disposable =>
  Disposable.from(
    commands.registerCommand('netsplit.reviewChange', (source?: unknown) => reviewChange(source, findChange)),
    commands.registerCommand('netsplit.reviewFile', (file?: unknown) => reviewFile(client, file)),
    commands.registerCommand(reviewFilesCommand, async (...files: string[]) => {
      const uris = files.map((file) => Uri.parse(file, true));
      if (await saveWhere((file) => uris.some((uri) => `${uri}` === `${file}`)))
        await offerPrompt('review', listFacts(uris.map((uri) => workspace.asRelativePath(uri))));
    }),
  );

/** `source` is the repository, if the command comes from the Source Control view. */
async function reviewChange(source: unknown, findChange: FindChange | undefined): Promise<void> {
  const root = await folderToReview(isRecord(source) && source.rootUri instanceof Uri ? source.rootUri : undefined);
  if (!root || !(await saveWhere((file) => pathWithin(root, file) !== undefined))) return;
  const isOnlyFolder = workspace.workspaceFolders?.every(({ uri }) => `${uri}` === `${root}`);
  const folder = isOnlyFolder ? undefined : root.fsPath;
  // A repository's configuration can make git run programs. Where Netsplit may not ask git, the assistant finds the change.
  if (!findChange || !workspace.isTrusted || root.scheme !== 'file') return offerPrompt('review', changeFacts(undefined, folder));
  const found = await findChange(root.fsPath).then(
    (change) => change ?? 'Nothing is uncommitted, and git shows no commit that the main branch lacks.',
    (error: Error & { stderr?: string }) => `Git cannot show your change: ${(error.stderr || error.message).split('\n')[0]}`,
  );
  if (typeof found !== 'string') return offerPrompt('review', changeFacts(found, folder));
  void window
    .showInformationMessage(found, 'List the Files to Read First')
    .then((choice) => choice && commands.executeCommand('netsplit.review'));
}

/** A repository may reach above the workspace. The review then covers only the open folder, since nothing else can be underlined. */
async function folderToReview(repository: Uri | undefined): Promise<Uri | undefined> {
  if (repository && workspace.getWorkspaceFolder(repository)) return repository;
  const [only, another] = workspace.workspaceFolders?.filter(({ uri }) => repository && pathWithin(repository, uri) !== undefined) ?? [];
  if (repository && !another) return only?.uri ?? repository;
  return (await chooseFolder('Folder whose change to review', 'Open the folder of your project first.'))?.uri;
}

/** `file` is a `Uri` from the context menu, or its string. */
async function reviewFile(client: BaseLanguageClient, file: unknown): Promise<void> {
  const given = typeof file === 'string' ? Uri.parse(file, true) : file;
  const document = given instanceof Uri ? (await window.showTextDocument(given)).document : window.activeTextEditor?.document;
  if (!document) return void window.showInformationMessage('Open the file to review first.');
  if (document.isUntitled) return void window.showWarningMessage('Save this file first: the assistant reads it from the disk.');
  if (!(await saveWhere((each) => `${each}` === `${document.uri}`))) return;
  const { uri } = document;
  const params: FileParams = { uri: uri.toString() };
  const context = await window.withProgress({ location: ProgressLocation.Window, title: 'Netsplit: reading the project' }, () =>
    // The method works without Netsplit's facts, so a server that is down does not stop the review.
    client.sendRequest<FileContext>(fileContextRequest, params).catch((error: unknown): FileContext => {
      client.error(`${fileContextRequest} failed.`, error);
      return {};
    }),
  );
  const facts = fileFacts(context, {
    name: workspace.asRelativePath(uri),
    nameIn: (root, path) => workspace.asRelativePath(Uri.joinPath(Uri.parse(root, true), path)),
    isInWorkspace: workspace.getWorkspaceFolder(uri) !== undefined,
  });
  await offerPrompt('review', facts);
}

/** Returns false if one of the files to review stays unsaved. */
const saveWhere = (isReviewed: (file: Uri) => boolean): Promise<boolean> =>
  askToSave('The assistant reads the saved files.', unsavedDocuments(isReviewed));
