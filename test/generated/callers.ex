defmodule Callers do
  @moduledoc "Callers with transactions of their own. The cases that need it link to this file."
  alias Shop.Repo

  @blocked "SELECT 1 FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))"

  def sql(statement), do: Repo.query!(statement).rows

  @doc """
  Calls `second` while the transaction of `first` is open, and commits that once `second` has
  returned or waits for a lock. Returns `{:free | :waited, result_of_second}`.
  """
  def overlap(first, second) do
    {:ok, {how, task}} =
      Repo.transaction(fn ->
        first.()
        task = Task.async(second)
        {settle(task.pid), task}
      end)

    {how, Task.await(task, :infinity)}
  end

  defp settle(pid) do
    cond do
      not Process.alive?(pid) -> :free
      sql(@blocked) != [] -> :waited
      true -> receive(after: (10 -> settle(pid)))
    end
  end

  @doc "Calls `second` in a transaction whose snapshot is older than the commit of `first`."
  def with_old_snapshot(level, first, second) do
    Repo.transaction(fn ->
      sql("SET TRANSACTION ISOLATION LEVEL #{level}")
      sql("SELECT 1")
      first |> Task.async() |> Task.await(:infinity)
      second.()
    end)
  end
end
