defmodule MyApp.Thing do
  @moduledoc """
  Gapless sequence numbers, for example for invoices.

      Repo.transaction(fn -> Repo.insert!(%Invoice{number: MyApp.Thing.next("2030")}) end)

  The number is allocated in the transaction that uses it, so after a rollback the next
  transaction gets the same number. Other callers wait meanwhile, so keep it short. If gaps are
  acceptable, use a sequence. Sort the series of one transaction, or two transactions can deadlock.
  """

  alias MyApp.Repo

  @next """
  INSERT INTO "thing" AS t (series, last) VALUES ($1, 1)
  ON CONFLICT (series) DO UPDATE SET last = t.last + 1 RETURNING last
  """

  @doc "The next number of a series, starting at 1. Raises outside a transaction."
  @spec next(String.t() | integer | atom) :: pos_integer
  def next(series) when series != nil and not is_list(series) do
    if not Repo.in_transaction?(), do: raise("a number outside of a transaction leaves a gap")
    [[number]] = Repo.query!(@next, [to_string(series)]).rows
    number
  end
end
