# The signatures of y_ex 0.10.
defmodule Yex do
  def apply_update(_doc, update) when is_binary(update), do: :ok
  def encode_state_as_update(_doc), do: {:ok, ""}
end

defmodule Yex.Doc do
  def transaction(_doc, work), do: work.()
end

defmodule Yex.Sync.SharedDoc do
  def observe(_doc), do: :ok

  def start([_ | _], name: _, timeout: _), do: Process.get(:unknown)
end

defmodule Yex.Sync.SharedDoc.PersistenceBehaviour do
  @callback bind(term, String.t(), term) :: term
  @callback unbind(term, String.t(), term) :: :ok
  @callback update_v1(term, binary, String.t(), term) :: term
  @callback flush(term, String.t(), term) :: term
  @optional_callbacks update_v1: 4, unbind: 3, flush: 3
end
