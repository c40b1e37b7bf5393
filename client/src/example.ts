/** The walkthrough's example: an untitled file, so it needs no folder and writes nothing. */
import { ViewColumn, window, workspace } from 'vscode';

const content = `defmodule MyApp.Quorum do
  # Four nodes split 2 | 2. Who has a quorum?
  # Hover over the underline, then apply the fix.
  def reached?(acks, cluster_size) do
    quorum = div(cluster_size, 2)
    length(acks) >= quorum
  end
end
`;

export async function openExample(): Promise<void> {
  const open = workspace.textDocuments.find((document) => document.isUntitled && document.getText() === content);
  await window.showTextDocument(open ?? (await workspace.openTextDocument({ language: 'elixir', content })), ViewColumn.Beside);
}
