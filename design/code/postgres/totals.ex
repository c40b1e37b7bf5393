defmodule MyApp.Thing do
  @moduledoc """
  Exact totals in Postgres, with a row for each key. Increments of one key wait for each other.
  Sort the keys of one transaction, or two transactions can deadlock.
  """

  alias MyApp.Repo

  @type key :: String.t() | integer | atom

  @add """
  INSERT INTO "thing" AS t (id, total) VALUES ($1, $2)
  ON CONFLICT (id) DO UPDATE SET total = t.total + excluded.total RETURNING total
  """
  @total ~s|SELECT coalesce((SELECT total FROM "thing" WHERE id = $1), 0)|

  @doc """
  Adds in one statement, and returns the new total. To count something once despite retries, call it
  in the transaction that inserts that row, such as a like, under a unique index.
  """
  @spec add(key, integer) :: integer
  def add(key, amount \\ 1) when is_integer(amount), do: one(@add, [text(key), amount])

  @doc "The total, which is 0 for an unknown key."
  @spec total(key) :: integer
  def total(key), do: one(@total, [text(key)])

  defp one(statement, values) do
    [[total]] = Repo.query!(statement, values).rows
    total
  end

  defp text(key) when key != nil and not is_list(key), do: to_string(key)
end
