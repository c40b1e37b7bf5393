# Fails with: "ra-config-durability" does not become true
defmodule Proofs.Stock do
  @behaviour :ra_machine

  def form do
    ids = for node <- [node() | Node.list()], do: {:stock, node}
    :ra.start_cluster(:default, :stock, {:module, __MODULE__, %{}}, ids)
  end

  def members(node) do
    with {:ok, members, _leader} <- :ra.members({:stock, node}), do: members
  end

  @impl true
  def init(_config), do: %{}

  @impl true
  def apply(_meta, _command, state), do: {state, {:error, :unknown_command}}
end
