defmodule Billing do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: {:global, __MODULE__})
  def start_or_ignore, do: with({:error, {:already_started, _}} <- start_link([]), do: :ignore)

  def init(nil), do: {:ok, []}
  def handle_call(:await_invoice, _from, state), do: {:noreply, state}
end

# Starts Billing, or monitors the one that runs.
defmodule Keeper do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil)

  def init(nil) do
    Process.flag(:trap_exit, true)
    {:ok, claim()}
  end

  def handle_info({:DOWN, ref, _, _, _}, ref), do: {:noreply, claim()}
  def handle_info(_, ref), do: {:noreply, ref}

  defp claim do
    case Billing.start_link([]) do
      {:ok, pid} -> Process.monitor(pid)
      {:error, {:already_started, pid}} when is_pid(pid) -> Process.monitor(pid)
      {:error, _} -> claim()
    end
  end
end

# Runs only where it got the name. It is told when it loses a conflict.
defmodule Scheduler do
  use GenServer

  def start_link(on_conflict) do
    Task.start_link(fn ->
      for _ <- Stream.interval(300),
          :global.whereis_name(__MODULE__) == :undefined,
          do: GenServer.start(__MODULE__, on_conflict)
    end)
  end

  def init(on_conflict) do
    case :global.register_name(__MODULE__, self(), &:global.random_notify_name/3) do
      :yes -> {:ok, on_conflict}
      :no -> :ignore
    end
  end

  def handle_info({:global_name_conflict, _}, :stop), do: {:stop, :normal, :stop}
  def handle_info({:global_name_conflict, _}, :ignore), do: {:noreply, :ignore}
end

# Runs on every node, and has the name on one.
defmodule Standby do
  use GenServer

  def start_link(_), do: GenServer.start_link(__MODULE__, nil)
  def init(nil), do: with({:ok, _} <- :timer.send_interval(300, :try), do: {:ok, nil})

  def handle_info(_, nil) do
    if :global.whereis_name(:active) == :undefined,
      do: :global.register_name(:active, self(), &:global.random_notify_name/3)

    {:noreply, nil}
  end
end

# Each node has its own, under a name that does not show that, and in a group.
defmodule Worker do
  use GenServer

  def start_link(_),
    do: GenServer.start_link(__MODULE__, nil, name: {:global, {:worker, :erlang.phash2(node())}})

  def init(nil) do
    :pg.start_link()
    {:ok, :pg.join(:workers, self())}
  end
end

defmodule Session do
  use GenServer, restart: :temporary

  def start(id, timeout),
    do: GenServer.start(__MODULE__, timeout, name: {:global, {:session, id}})

  def init(timeout), do: {:ok, nil, timeout}
  def handle_info(:timeout, nil), do: {:stop, :normal, nil}
end

defmodule LongPoll do
  use Task, restart: :permanent

  def start_link(_), do: Task.start_link(&poll/0)

  defp poll do
    GenServer.call({:global, Billing}, :await_invoice, :infinity)
  catch
    :exit, _ -> with(:ok <- Process.sleep(200), do: poll())
  end
end
