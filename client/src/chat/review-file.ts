/** *Review This File with the Assistant*: fills in the chat with the prompt for one file. It sends nothing. */
import { commands, type Disposable, ProgressLocation, type TextDocument, Uri, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { type FileContext, type FileParams, fileContextRequest } from '../../../core/workspace/protocol';
import { hasChat, offerPrompt } from './availability';
import { filePromptFor } from './file-prompt';

/** The command's argument is the file: a `Uri` from the context menu, or a string from the review's page. */
export const registerFileReview = (client: BaseLanguageClient): Disposable =>
  commands.registerCommand('netsplit.reviewFile', async (file?: unknown) => {
    const uri = typeof file === 'string' ? Uri.parse(file, true) : file;
    const document = uri instanceof Uri ? (await window.showTextDocument(uri)).document : window.activeTextEditor?.document;
    if (!document) return void window.showInformationMessage('Open the file to review first.');
    if (document.isUntitled || (document.isDirty && !(await document.save())))
      return void window.showWarningMessage('Save this file first: the assistant reads it from the disk.');
    await offerPrompt(await promptOf(client, document));
  });

async function promptOf(client: BaseLanguageClient, { uri }: TextDocument): Promise<string> {
  const params: FileParams = { uri: uri.toString() };
  const context = await window.withProgress({ location: ProgressLocation.Window, title: 'Netsplit: reading the project' }, () =>
    // The method works without Netsplit's facts, so a server that is down does not stop the review.
    client.sendRequest<FileContext>(fileContextRequest, params).catch((error: unknown): FileContext => {
      client.error(`${fileContextRequest} failed.`, error);
      return {};
    }),
  );
  return filePromptFor(context, {
    name: workspace.asRelativePath(uri),
    nameIn: (root, path) => workspace.asRelativePath(Uri.joinPath(Uri.parse(root, true), path)),
    canMark: hasChat() && workspace.getWorkspaceFolder(uri) !== undefined,
  });
}
