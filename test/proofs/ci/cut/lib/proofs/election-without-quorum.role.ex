# Fails with: "election-without-quorum.role" is true on
defmodule Proofs.Primary do
  use GenServer
  require Logger

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def leader?, do: GenServer.call(__MODULE__, :role) == :primary

  @impl true
  def init(_) do
    :net_kernel.monitor_nodes(true)
    primary = Application.fetch_env!(:proofs, :first_leader)
    {:ok, %{role: if(primary == node(), do: :primary, else: :follower), primary: primary}}
  end

  @impl true
  def handle_call(:role, _from, state), do: {:reply, state.role, state}

  @impl true
  def handle_info({:nodedown, down}, %{primary: down} = state) do
    successor = Enum.min([node() | Node.list()])

    if successor == node() do
      Logger.info("taking over as primary")
      {:noreply, %{state | role: :primary, primary: node()}}
    else
      {:noreply, %{state | primary: successor}}
    end
  end

  def handle_info(_, state), do: {:noreply, state}
end
