defmodule Editor do
  @moduledoc "A channel and its browser in one process. It rejoins as the wizard's steps say."
  use GenServer
  alias Yex.Sync
  alias Yex.Sync.SharedDoc

  def init(id), do: {:ok, join(%{id: id, client: Yex.Doc.new(), doc: nil})}

  def handle_call({:type, letter}, _from, state) do
    before = Yex.encode_state_vector!(state.client)
    Yex.Text.insert(Yex.Doc.get_text(state.client, "text"), 0, letter)
    push(state.doc, {:sync_update, Yex.encode_state_as_update!(state.client, before)})
    {:reply, :ok, state}
  end

  def handle_call(:letters, _from, state) do
    text = Yex.Text.to_string(Yex.Doc.get_text(state.client, "text"))
    {:reply, Enum.frequencies(String.graphemes(text)), state}
  end

  def handle_info({:DOWN, _ref, :process, _doc, _reason}, state), do: {:noreply, join(state)}

  def handle_info({:yjs, message, doc}, state) do
    with {:sync, sync} <- Sync.message_decode!(message),
         {:ok, reply} <- Sync.read_sync_message(sync, state.client, "server"),
         do: push(doc, reply)

    {:noreply, state}
  end

  defp join(state) do
    {:ok, doc} = Shop.Documents.join(state.id)
    Process.monitor(doc)
    push(doc, {:sync_step1, Yex.encode_state_vector!(state.client)})
    %{state | doc: doc}
  catch
    # A channel would crash, and its browser would try again.
    :exit, {{:nodedown, _node}, _call} -> join(state)
  end

  defp push(doc, sync), do: SharedDoc.send_yjs_message(doc, Sync.message_encode!({:sync, sync}))
end
