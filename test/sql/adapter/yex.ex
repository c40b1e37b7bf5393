# In place of y_ex, a document is an agent with a set of bytes, and an update is some of them.
defmodule Yex do
  def apply_update(doc, update),
    do: Agent.update(doc, &Enum.into(:binary.bin_to_list(update), &1))

  def encode_state_as_update(doc),
    do: {:ok, doc |> Agent.get(&Enum.sort/1) |> :binary.list_to_bin()}
end

defmodule Yex.Doc do
  def transaction(_doc, work), do: work.()
end

defmodule Yex.Sync.SharedDoc do
  def observe(_doc), do: :ok

  def start(options, name: name, timeout: _timeout) do
    with {:ok, doc} <- Agent.start_link(&MapSet.new/0, name: name) do
      options[:persistence].bind(%{}, options[:doc_name], doc)
      {:ok, doc}
    end
  end
end

defmodule Yex.Sync.SharedDoc.PersistenceBehaviour do
  @callback bind(term, String.t(), term) :: term
  @callback unbind(term, String.t(), term) :: :ok
  @callback update_v1(term, binary, String.t(), term) :: term
end
