# Fails with: "rescue-misses-exit" does not become true … no connection
defmodule Proofs.Sessions do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def of(node), do: ask({__MODULE__, node})

  @impl true
  def init(_), do: {:ok, []}

  @impl true
  def handle_call(:all, _from, sessions), do: {:reply, {:ok, sessions}, sessions}

  defp ask(server) do
    GenServer.call(server, :all)
  rescue
    _ -> {:error, :unavailable}
  end
end
