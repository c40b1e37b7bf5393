/** The buttons of the walkthrough. Their examples are untitled files, so they need no folder and write nothing. */
import {
  commands,
  Disposable,
  type ExtensionContext,
  SnippetString,
  type TextDocument,
  type TextEditor,
  type Uri,
  ViewColumn,
  window,
  workspace,
} from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import { applyFirstFix } from '../findings/fixes';
import { readShippedSnippets } from '../snippets/shipped';

const exampleSource = `defmodule MyApp.Quorum do
  # Four nodes split 2 | 2. Who has a quorum?
  # Hover over the underline, then apply the fix.
  def reached?(acks, cluster_size) do
    quorum = div(cluster_size, 2)
    length(acks) >= quorum
  end
end
`;

export function registerWalkthrough({ extensionUri }: ExtensionContext, client: BaseLanguageClient): Disposable {
  let example: TextDocument | undefined;

  async function showExample(): Promise<TextEditor> {
    if (!example?.isUntitled || example.isClosed)
      example = await workspace.openTextDocument({ language: 'elixir', content: exampleSource });
    return showBeside(example);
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
    commands.registerCommand('netsplit.trySnippet', (prefix: unknown = 'ra-machine') => trySnippet(extensionUri, prefix)),
  );
}

async function trySnippet(extensionUri: Uri, prefix: unknown): Promise<void> {
  const snippet = (await readShippedSnippets(extensionUri)).find((each) => each.prefix === prefix);
  if (!snippet) return void window.showErrorMessage(`Netsplit has no snippet named ${prefix}.`);
  const editor = await showBeside(await workspace.openTextDocument({ language: 'elixir' }));
  await editor.insertSnippet(new SnippetString(snippet.body.join('\n')));
}

const showBeside = (document: TextDocument): Thenable<TextEditor> => window.showTextDocument(document, ViewColumn.Beside);
