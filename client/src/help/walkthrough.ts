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

const roomSource = `defmodule MyApp.Room do
  use GenServer

  # Two visitors open one room on two nodes. Do they meet?
  # In a Mix project, the light bulb shows it on real nodes, and has the fix.
  def start_link(id) do
    name = {:via, Registry, {MyApp.Rooms, id}}
    GenServer.start_link(__MODULE__, [], name: name)
  end

  def open(id), do: DynamicSupervisor.start_child(MyApp.RoomSupervisor, {__MODULE__, id})
  def join(id, user), do: GenServer.call({:via, Registry, {MyApp.Rooms, id}}, {:join, user})

  def init(users), do: {:ok, users}
  def handle_call({:join, user}, _from, users), do: {:reply, users, [user | users]}
end

defmodule MyAppWeb.RoomLive do
  use Phoenix.LiveView

  def mount(%{"id" => id}, %{"user" => user}, socket) do
    MyApp.Room.open(id)
    {:ok, assign(socket, others: MyApp.Room.join(id, user))}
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
    commands.registerCommand('netsplit.openExample', async (which?: unknown) => {
      if (which === 'room') {
        await window.showTextDocument(await workspace.openTextDocument({ language: 'elixir', content: roomSource }), ViewColumn.Beside);
        return;
      }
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
