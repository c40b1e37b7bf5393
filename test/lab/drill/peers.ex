# Asks each node that joins for a function of this application.
defmodule Peers do
  use GenServer

  def start_link(mode), do: GenServer.start_link(__MODULE__, mode)
  def capacity, do: 1

  def init(mode) do
    :net_kernel.monitor_nodes(true)
    for node <- Node.list(), do: send(self(), {:nodeup, node})
    {:ok, mode}
  end

  def handle_info({:nodeup, node}, :trusting) do
    :erpc.call(node, __MODULE__, :capacity, [], 2_000) # asks a peer
    {:noreply, :trusting}
  end

  def handle_info({:nodeup, node}, :careful) do
    :rpc.call(node, __MODULE__, :capacity, [], 2_000)
    {:noreply, :careful}
  end

  def handle_info(_, mode), do: {:noreply, mode}
end

defmodule Stats do
  use Task, restart: :permanent

  def start_link(handled), do: Task.start_link(fn -> collect(handled) end)

  defp collect(handled) do
    for _ <- Stream.interval(300), node <- Node.list() do
      try do
        :erpc.call(node, :erlang, :statistics, [:run_queue], 5_000) # times out
      catch
        :error, {:erpc, reason} when reason == :noconnection or handled == :all -> :unknown
      end
    end
  end
end

# Crashes on a single node as well.
defmodule Mailer do
  use Task, restart: :permanent

  def start_link(_) do
    Task.start_link(fn ->
      for _ <- Stream.interval(1_000), do: Task.start(fn -> raise "no mail server" end)
    end)
  end
end

defmodule Greeter do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)
  def init(nil), do: {:ok, :net_kernel.monitor_nodes(true)}
  def handle_call(:hello, _from, state), do: {:reply, :hello, state}

  def handle_info({:nodeup, node}, state) do
    Process.sleep(1_000)
    GenServer.call({__MODULE__, node}, :hello, :infinity) # waits for its peer
    {:noreply, state}
  end
end

# Never lets a node back in.
defmodule Bouncer do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil)
  def init(nil), do: {:ok, :net_kernel.monitor_nodes(true)}

  def handle_info({event, peer}, state) do
    if event == :nodedown, do: :net_kernel.allow([node() | Node.list()] -- [peer])
    {:noreply, state}
  end
end

defmodule Handoff do
  use GenServer, shutdown: :infinity

  def start_link(_), do: GenServer.start_link(__MODULE__, :handoff)
  def init(:handoff), do: {:ok, Process.flag(:trap_exit, true)}
  def terminate(_, _), do: if(Node.list() != [], do: receive(do: (:taken_over -> :ok)))
end
