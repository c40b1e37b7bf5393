/**
 * Edits and saves `.netsplit.json` for code actions and *Write a Baseline*. The server cannot send this edit: VS Code would leave it
 * unsaved, and the server reads only the saved text.
 */
import { Uri, window, workspace } from 'vscode';
import { type BaseLanguageClient, DidChangeWatchedFilesNotification, FileChangeType } from 'vscode-languageclient';
import { applyEdits } from '../../../core/text/positions';
import { configurationEdits } from '../../../core/workspace/configuration-edit';
import type { ConfigureArguments } from '../../../core/workspace/protocol';
import { textOf } from '../design/project';
import { changeFiles } from '../edits/apply';
import { confirmInnerProjects } from './configuration';

/** Returns whether the change is saved. If not, the user has declined, or has been told why. */
export async function configure(client: BaseLanguageClient, { uri, change }: ConfigureArguments): Promise<boolean> {
  const file = client.protocol2CodeConverter.asUri(uri);
  const name = workspace.asRelativePath(file);
  try {
    // *Write a Baseline* has asked already.
    if (!('baseline' in change) && !(await confirmInnerProjects(Uri.joinPath(file, '..')))) return false;
    const before = await textOf(file);
    const edits = configurationEdits(before ?? '', change);
    if (!edits) throw new Error('it has errors. Correct them, and try again.');
    const text = applyEdits(before ?? '', edits);
    const untilSaved = 'The change takes effect when you save it.';
    if (!(await changeFiles([{ uri: file, before, text }], { saving: 'now', untilSaved }))) return false;
  } catch (error) {
    void window.showErrorMessage(`Netsplit could not change ${name}: ${error instanceof Error ? error.message : error}`);
    return false;
  }
  // Notify the server explicitly: no watcher covers a file above the open folder.
  await client.sendNotification(DidChangeWatchedFilesNotification.type, { changes: [{ uri, type: FileChangeType.Changed }] });
  window.setStatusBarMessage(`Netsplit: saved ${name}`, 5000);
  return true;
}
