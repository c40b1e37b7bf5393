defmodule MyApp.Thing do
  @moduledoc """
  A ledger in Postgres: transfers are atomic and idempotent, and no balance falls below zero.

  Amounts are integers in the smallest unit. `transfer_id` is an idempotency key: a second
  `transfer/4` with the same id moves nothing. Entries are append-only, so that the balance can be
  checked against them.
  """

  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  @lock_transfer "SELECT pg_advisory_xact_lock(hashtextextended($1, 0))"
  # Always in the same order: two transfers between the same accounts would otherwise deadlock.
  # So would `FOR UPDATE`, with callers that have inserted a row that references an account.
  @lock_accounts """
  SELECT account, balance FROM "thing" WHERE account IN ($1, $2)
  ORDER BY account FOR NO KEY UPDATE
  """
  @booked ~s|SELECT account, amount FROM "thing_entries" WHERE transfer_id = $1 ORDER BY amount|
  @book ~s|INSERT INTO "thing_entries" (transfer_id, account, amount) VALUES ($1, $2, $3)|
  @add ~s|UPDATE "thing" SET balance = balance + $2 WHERE account = $1|

  @doc """
  Moves an amount. The error is `:conflict` if the id was used for a different transfer. Above
  READ COMMITTED, that check can miss a concurrent transfer between two other accounts.

  Transactions that each make several transfers can deadlock. Postgres then aborts one: retry it.
  """
  @spec transfer(id, id, id, pos_integer) ::
          {:ok, :moved} | {:error, :not_enough | :unknown_account | :same_account | :conflict}
  def transfer(transfer_id, from, to, amount) when is_integer(amount) and amount > 0 do
    {transfer_id, from, to} = {text(transfer_id), text(from), text(to)}
    entries = [[from, -amount], [to, amount]]

    move = fn ->
      Repo.query!(@lock_transfer, ["thing:#{transfer_id}"])
      balances = Map.new(Repo.query!(@lock_accounts, [from, to]).rows, &List.to_tuple/1)
      booked = Repo.query!(@booked, [transfer_id]).rows

      cond do
        booked == entries -> {:ok, :moved}
        booked != [] -> {:error, :conflict}
        from == to -> {:error, :same_account}
        map_size(balances) < 2 -> {:error, :unknown_account}
        balances[from] < amount -> {:error, :not_enough}
        true -> book(transfer_id, entries)
      end
    end

    # A refusal has written nothing, and a rollback would also abort the caller's transaction.
    with {:ok, result} <- Repo.transaction(move), do: result
  end

  defp book(transfer_id, entries) do
    for entry <- entries do
      Repo.query!(@book, [transfer_id | entry])
      Repo.query!(@add, entry)
    end

    {:ok, :moved}
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
