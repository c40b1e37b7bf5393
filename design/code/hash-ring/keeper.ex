defmodule MyApp.Thing.Keeper do
  @moduledoc """
  Keeps processes running that have no callers. Every five seconds each node starts those that it
  can own, which covers a crash, a lost node and a deploy.

      {MyApp.Thing.Keeper, &MyApp.Feeds.active_ids/0}

  The function must list the same ids on every node. A process that has finished stops itself.
  """

  use GenServer
  require Logger

  def start_link(ids), do: GenServer.start_link(__MODULE__, ids, name: __MODULE__)

  # The first round waits too: a node that has not joined yet would take everything.
  @impl true
  def init(ids) do
    # A `Task` that crashes in `ids` must not stop this process.
    Process.flag(:trap_exit, true)
    {:ok, later(ids)}
  end

  @impl true
  def handle_info(:start, ids) do
    safely(fn -> start_all(ids.()) end)
    {:noreply, later(ids)}
  end

  def handle_info(_other, ids), do: {:noreply, ids}

  @spec start_all(Enumerable.t()) :: :ok
  defp start_all(ids) do
    failures =
      for id <- ids,
          {:error, reason} <- [safely(fn -> MyApp.Thing.start(id) end)],
          not running?(reason),
          do: {id, reason}

    log(Enum.unzip(failures))
  end

  @spec running?(term) :: boolean
  defp running?({:already_started, _pid}), do: true
  defp running?({:shutdown, {:owned_by, _node}}), do: true
  defp running?(_reason), do: false

  # Elixir does not log a crash in `init/1`. An outage fails every id, so they share one entry.
  @spec log({list, list}) :: :ok
  defp log({[], []}), do: :ok

  defp log({ids, [reason | _others]}) do
    ids = inspect(ids, charlists: :as_lists)
    Logger.error("Could not start #{ids}. First error: #{Exception.format_exit(reason)}")
  end

  # A database that is down, or one bad id, must not stop the others.
  defp safely(step) do
    step.()
  catch
    # Ecto's sandbox, in tests.
    :error, %{__struct__: DBConnection.OwnershipError} -> :ok
    kind, reason -> Logger.error(Exception.format(kind, reason, __STACKTRACE__))
  end

  defp later(ids) do
    Process.send_after(self(), :start, 5_000)
    ids
  end
end
