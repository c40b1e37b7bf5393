# Fails with: "ra-machine-nondeterministic" does not become true
defmodule Proofs.Orders do
  @behaviour :ra_machine

  def on(node) do
    {:ok, {_index, orders}, _leader} = :ra.local_query({:orders, node}, &Function.identity/1)
    orders
  end

  @impl true
  def init(_config), do: []

  @impl true
  def apply(_meta, {:place, item}, orders), do: {[{item, DateTime.utc_now()} | orders], :ok}
  def apply(_meta, _command, orders), do: {orders, {:error, :unknown_command}}
end
