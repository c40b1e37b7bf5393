/**
 * Edits and saves `.netsplit.json` for code actions and *Write a Baseline*. The server cannot send this edit: VS Code would leave it
 * unsaved, and the server reads only the saved text.
 */
import { Range, type Uri, WorkspaceEdit, window, workspace } from 'vscode';
import { type BaseLanguageClient, DidChangeWatchedFilesNotification, FileChangeType } from 'vscode-languageclient';
import { configurationEdits } from '../../../core/workspace/configuration-edit';
import type { ConfigurationChange, ConfigureArguments } from '../../../core/workspace/protocol';
import { checkDecoded } from '../workspace/files';
import { exists } from '../workspace/folders';

export async function configure(client: BaseLanguageClient, { uri, change }: ConfigureArguments): Promise<void> {
  const file = client.protocol2CodeConverter.asUri(uri);
  const name = workspace.asRelativePath(file);
  try {
    await ((await exists(file)) ? editAndSave(file, change) : createConfigurationFile(file, change));
  } catch (error) {
    return void window.showErrorMessage(`Netsplit could not change ${name}: ${error instanceof Error ? error.message : error}`);
  }
  // Notify the server explicitly: no watcher covers a file above the open folder.
  await client.sendNotification(DidChangeWatchedFilesNotification.type, { changes: [{ uri, type: FileChangeType.Changed }] });
  window.setStatusBarMessage(`Netsplit: saved ${name}`, 5000);
}

async function createConfigurationFile(file: Uri, change: ConfigurationChange): Promise<void> {
  await workspace.fs.writeFile(file, new TextEncoder().encode(configurationEdits('', change)?.[0]?.newText));
}

async function editAndSave(file: Uri, change: ConfigurationChange): Promise<void> {
  const document = await workspace.openTextDocument(file);
  await checkDecoded(document);
  const edits = configurationEdits(document.getText(), change);
  if (!edits) throw new Error('it has errors. Correct them, and try again.');
  const edit = new WorkspaceEdit();
  for (const { range, newText } of edits)
    edit.replace(file, new Range(document.positionAt(range.start), document.positionAt(range.end)), newText);
  if (!(await workspace.applyEdit(edit)) || (!(await document.save()) && document.isDirty))
    throw new Error('it is read-only or has changed on disk.');
}
