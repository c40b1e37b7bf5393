defmodule MyApp.Thing do
  @moduledoc """
  Skips requests whose key Redis has seen in the last week. The work can still run twice: after a
  failover, a crash before its key is marked, or when its node cannot reach Redis for a minute.
  Work that hangs keeps its key, so give it a timeout.

  `once/2` raises in an Ecto transaction, whose rollback would leave the key marked and skip every
  retry. Start any transaction inside the work.
  """

  # The project need not have Ecto.
  @compile {:no_warn_undefined, [Ecto.Adapter, Ecto.Repo]}

  @renew """
  if redis.call('GET', KEYS[1]) == 'pending' then redis.call('EXPIRE', KEYS[1], ARGV[1]) end
  """

  @doc "Runs `work` for a new key. Unless it returns `{:ok, result}`, a retry runs after a minute."
  @spec once(String.t(), function) :: {:ok, term} | :duplicate | {:error, :in_progress | term}
  def once(key, work) when is_binary(key) and is_function(work, 0) do
    if in_transaction?(), do: raise(ArgumentError, "start the transaction inside the work")
    name = "thing:#{key}"

    if redis(["SET", name, "pending", "NX", "EX", 60]) do
      with {:ok, result} <- renewing(name, work) do
        redis(["SET", name, "done", "EX", 7 * 24 * 3_600])
        {:ok, result}
      end
    else
      if redis(["GET", name]) == "done", do: :duplicate, else: {:error, :in_progress}
    end
  end

  # The timer also ends if the caller is killed.
  defp renewing(name, work) do
    renewal = ["EVAL", @renew, 1, name, 60]
    {:ok, timer} = :timer.apply_interval(15_000, Redix, :command, [MyApp.Redix, renewal])

    try do
      work.()
    after
      :timer.cancel(timer)
    end
  end

  @spec in_transaction?() :: boolean
  defp in_transaction? do
    repos = if Process.whereis(Ecto.Repo.Registry), do: Ecto.Repo.all_running(), else: []
    Enum.any?(repos, &in_transaction?/1)
  end

  @spec in_transaction?(atom | pid) :: boolean
  defp in_transaction?(repo) do
    meta = Ecto.Adapter.lookup_meta(repo)
    meta.adapter.in_transaction?(meta)
  rescue
    # The repo has just stopped, or its adapter has no transactions.
    _error in [ArgumentError, RuntimeError, UndefinedFunctionError] -> false
  end

  defp redis(command), do: Redix.command!(MyApp.Redix, command)
end
