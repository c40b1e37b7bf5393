/** The command that lints every file of the workspace. */
import { commands, ProgressLocation, window } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { countWithNoun } from '../../../core/text/words';
import { lintWorkspace as request, type WorkspaceSummary } from '../../../core/workspace/protocol';
import { listUncheckedFiles } from '../server/unchecked-files';
import { sendWithProgress } from '../ui/request-progress';

const partialReasons = {
  cancelled: 'the check was canceled',
  maxFiles: 'there are more than the setting netsplit.maxFiles allows',
};

/** Asks the server to lint every file, and shows its progress and a summary. */
export async function lintWorkspace(client: BaseLanguageClient): Promise<WorkspaceSummary | undefined> {
  if (!client.isRunning()) {
    void window.showErrorMessage('The Netsplit server is not running.');
    return undefined;
  }
  const options = { location: ProgressLocation.Notification, title: 'Checking all files', cancellable: true };
  const summary = await window.withProgress(options, (progress, token) =>
    sendWithProgress<WorkspaceSummary>(client, request, {}, progress, token),
  );
  const { files, findings, ended, unchecked } = summary;
  if (findings > 0) await commands.executeCommand('workbench.action.problems.focus');
  const found = `${findings} ${findings === 1 ? 'finding' : 'findings'} in ${files} ${files === 1 ? 'file' : 'files'}`;
  if (ended !== 'complete') void window.showWarningMessage(`Not all files were checked: ${partialReasons[ended]}. So far: ${found}.`);
  else if (!unchecked) window.setStatusBarMessage(`$(check) Netsplit: ${found}`, 10_000);
  else
    void window
      .showWarningMessage(`${found}. ${countWithNoun(unchecked.length, 'file')} could not be fully checked.`, 'List Files')
      .then((choice) => choice && listUncheckedFiles(unchecked));
  return summary;
}
