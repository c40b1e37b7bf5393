defmodule Netsplit.Database.SQLite.Query do
  @moduledoc "Runs the lab's own queries on a connection of `Exqlite.Sqlite3`. Each returns one value."

  @compile {:no_warn_undefined, Exqlite.Sqlite3}

  alias Exqlite.Sqlite3

  @typedoc "One connection's cache of prepared statements, most recently used first."
  @type prepared :: [{String.t(), reference}]

  @max_prepared 16

  @spec select_value(reference, String.t()) :: term
  def select_value(db, sql) do
    {value, prepared} = select_value(db, sql, [])
    for {_, statement} <- prepared, do: Sqlite3.release(db, statement)
    value
  end

  @doc """
  Like `select_value/2`, but caches the prepared statement: a snapshot query takes several times as long
  to prepare as to run.
  """
  @spec select_value(reference, String.t(), prepared) :: {term, prepared}
  def select_value(db, sql, prepared) do
    with {:ok, statement} <- prepare(db, sql, prepared),
         {:ok, [[value]]} <- Sqlite3.fetch_all(db, statement) do
      {value, Enum.take([{sql, statement} | List.keydelete(prepared, sql, 0)], @max_prepared)}
    else
      error -> {error, prepared}
    end
  end

  defp prepare(db, sql, prepared) do
    case List.keyfind(prepared, sql, 0) do
      {_, statement} -> {:ok, statement}
      nil -> Sqlite3.prepare(db, sql)
    end
  end

  @doc """
  Reads a snapshot on a test's connection. `sql` is a query that returns the snapshot query.
  """
  @spec read_snapshot(reference, String.t(), prepared) :: {term, prepared}
  def read_snapshot(db, sql, prepared) do
    # A transaction that has read no longer waits for the write lock, which the sandbox of the last
    # test may still hold. This statement takes the lock, and changes no row.
    Sqlite3.execute(db, "PRAGMA incremental_vacuum(1)")

    with {query, prepared} when is_binary(query) <- select_value(db, sql, prepared),
         do: select_value(db, query, prepared)
  end
end
