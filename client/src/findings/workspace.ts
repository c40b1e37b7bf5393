/** The command that lints every file of the workspace. */
import { commands, window } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { lintWorkspace as request, type WorkspaceSummary } from '../../../core/workspace/protocol';

/** Asks the server to lint every file, and shows a summary. The server reports its own progress in the status bar. */
export async function lintWorkspace(client: BaseLanguageClient): Promise<WorkspaceSummary | undefined> {
  if (!client.isRunning()) {
    void window.showErrorMessage('The Netsplit server is not running.');
    return undefined;
  }
  const summary = await client.sendRequest<WorkspaceSummary>(request, {});
  if (summary.findings > 0) await commands.executeCommand('workbench.actions.view.problems');
  window.setStatusBarMessage(`$(check) Netsplit: ${describeWorkspaceSummary(summary)}`, 10_000);
  return summary;
}

function describeWorkspaceSummary({ files, findings, ended }: WorkspaceSummary): string {
  const found = `${findings} ${findings === 1 ? 'finding' : 'findings'} in ${files} ${files === 1 ? 'file' : 'files'}`;
  switch (ended) {
    case 'complete':
      return found;
    case 'cancelled':
      return `${found}; canceled before all files were linted`;
    case 'maxFiles':
      return `${found}; stopped at the limit netsplit.maxFiles`;
    case 'time':
      return `${found}; stopped because it took too long`;
  }
}
