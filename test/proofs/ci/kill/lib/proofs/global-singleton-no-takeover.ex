# Fails with: Proofs.Biller has no registered process
defmodule Proofs.Biller do
  use GenServer

  def start_link(_) do
    case GenServer.start_link(__MODULE__, nil, name: {:global, __MODULE__}) do
      {:error, {:already_started, _pid}} -> :ignore
      other -> other
    end
  end

  @impl true
  def init(state), do: {:ok, state}
end
