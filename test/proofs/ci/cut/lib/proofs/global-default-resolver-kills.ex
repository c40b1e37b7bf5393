# Fails with: "global-default-resolver-kills" does not become true
defmodule Proofs.Cart do
  use GenServer

  def start, do: GenServer.start(__MODULE__, nil)
  def saved?(pid), do: :persistent_term.get({__MODULE__, pid}, nil) != nil

  @impl true
  def init(_) do
    Process.flag(:trap_exit, true)

    case :global.register_name(__MODULE__, self()) do
      :yes -> {:ok, [:tea]}
      :no -> :ignore
    end
  end

  @impl true
  def handle_info(_message, items), do: {:noreply, items}

  @impl true
  def terminate(_reason, items), do: :persistent_term.put({__MODULE__, self()}, items)
end
