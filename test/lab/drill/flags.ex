# No server owns this state, so only the code shows which functions write.
defmodule Flags do
  def child_spec(_), do: %{id: __MODULE__, start: {__MODULE__, :start_link, []}}

  def start_link do
    :ets.new(:flags, [:named_table, :public])
    :ignore
  end

  def set(key, value), do: :erpc.multicall(everyone(), :ets, :insert, [:flags, {key, value}])
  def pin(key, value), do: :rpc.multicall(everyone(), :persistent_term, :put, [{Flags, key}, value], :infinity)
  def enable(key), do: :erpc.multicall(everyone(), __MODULE__, :enable_here, [key])
  def enable_here(key), do: :ets.insert(:flags, {key, true})
  def copies(key), do: :erpc.multicall(everyone(), :ets, :lookup, [:flags, key])

  defp everyone, do: [node() | Node.list()]
end
