/** The buttons of the walkthrough. Their examples are untitled files, so they need no folder and write nothing. */
import { commands, Disposable, type TextDocument, type TextEditor, ViewColumn, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { applyFirstFix } from '../findings/fixes';

const exampleSource = `defmodule MyApp.Quorum do
  # Four nodes split 2 | 2. Who has a quorum?
  # Hover over the underline, then apply the fix.
  def reached?(acks, cluster_size) do
    quorum = div(cluster_size, 2)
    length(acks) >= quorum
  end
end
`;

export function registerWalkthrough(client: BaseLanguageClient): Disposable {
  let example: TextDocument | undefined;

  async function showExample(): Promise<TextEditor> {
    if (!example?.isUntitled || example.isClosed)
      example = await workspace.openTextDocument({ language: 'elixir', content: exampleSource });
    return window.showTextDocument(example, ViewColumn.Beside);
  }

  return Disposable.from(
    commands.registerCommand('netsplit.openExample', async () => {
      // Reuse an open example only if it is unedited: otherwise it may no longer have the bug.
      example = workspace.textDocuments.find((document) => document.isUntitled && document.getText() === exampleSource);
      await showExample();
    }),
    commands.registerCommand('netsplit.fixExample', async () => {
      const { document } = await showExample();
      void window.showInformationMessage(await applyFirstFix(client, document, 'quorum-half-is-not-majority'));
    }),
  );
}
