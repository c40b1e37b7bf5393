defmodule Netsplit.Race.Transactions do
  @moduledoc """
  Follows the transactions that a process has open: one for each Repo at most, since a nested
  `Repo.transaction` is part of the outer one.
  """

  @doc "If the step runs in a transaction, adds that transaction's index within the process."
  @spec add(map, term) :: map
  def add(step, connection) do
    case Enum.find_index(Process.get(__MODULE__, []), &(elem(&1, 1) == connection)) do
      nil -> step
      index -> Map.put(step, :transaction, index)
    end
  end

  @doc """
  Updates this process's open transactions after a DBConnection callback. `sql` is the callback's
  statement, if any.
  """
  @spec follow(module, term, atom, String.t() | nil) :: term
  def follow(holder, connection, callback, sql) do
    others = List.delete(Process.get(__MODULE__, []), {holder, connection})

    cond do
      callback == :handle_begin or starts_with_keyword?(sql, ["BEGIN", "START TRANSACTION"]) ->
        Process.put(__MODULE__, others ++ [{holder, connection}])

      starts_with_keyword?(sql, ["COMMIT", "ROLLBACK"]) and
          not starts_with_keyword?(sql, ["ROLLBACK TO"]) ->
        Process.put(__MODULE__, others)

      true ->
        nil
    end
  end

  defp starts_with_keyword?(nil, _words), do: false

  defp starts_with_keyword?(sql, words),
    do: sql |> binary_slice(0, 20) |> String.upcase(:ascii) |> String.starts_with?(words)

  @doc """
  Rolls back the transactions of a paused process before it is killed. The server would do so at
  an unknown later time, and until then a retry would find the locks still held.
  """
  @spec abandon(pid) :: :ok
  def abandon(pid) do
    with {:dictionary, entries} <- Process.info(pid, :dictionary),
         {_, open} <- List.keyfind(entries, __MODULE__, 0),
         do: Enum.each(open, &roll_back/1)

    :ok
  end

  defp roll_back({holder, connection}) do
    holder.handle(connection, :handle_rollback, [], [])
  catch
    # The connection was lost earlier, and its transaction with it.
    _, _ -> nil
  end
end
