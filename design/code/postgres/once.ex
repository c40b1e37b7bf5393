defmodule MyApp.Thing do
  @moduledoc """
  Handles each idempotency key or webhook event once, whichever nodes receive it.

      MyApp.Thing.once("stripe:evt_1", "invoice.paid in_7", fn -> {:ok, %{paid: true}} end)

  The key commits with what the work writes through the repo. Effects outside of the database are
  not rolled back: insert a job for them.
  """

  alias MyApp.Repo

  @claim """
  INSERT INTO "thing" (key, request, inserted_at) VALUES ($1, sha256($2), now())
  ON CONFLICT (key) DO NOTHING
  """
  @store ~s|UPDATE "thing" SET result = $2 WHERE key = $1|
  @stored ~s|SELECT request = sha256($2), result FROM "thing" WHERE key = $1|
  @clean ~s|DELETE FROM "thing" WHERE inserted_at < now() - interval '30 days'|

  @doc """
  Runs `work` for a new key, and returns the stored result for a known one. Results are JSON, so map
  keys come back as strings. `request` is what must be the same in each retry: another one gets
  `{:error, :key_reused}`. After an error or an exception, a retry runs the work again.

  `work` returns `{:ok, result}` or `{:error, reason}`. A schema struct is not JSON and raises, so
  return its id. An error of `work` rolls back, which also aborts a transaction around this call.
  """
  @spec once(String.t(), binary, function) :: {:ok, term} | {:error, term}
  def once(key, request, work) when is_binary(key) and is_function(work, 0) do
    run = fn ->
      # A concurrent duplicate waits here until the first has committed or rolled back.
      if Repo.query!(@claim, [key, request]).num_rows == 1, do: store(key, work.())

      case Repo.query!(@stored, [key, request]).rows do
        [[true, result]] -> {:ok, result}
        [[false, _result]] -> {:error, :key_reused}
      end
    end

    with {:ok, outcome} <- Repo.transaction(run), do: outcome
  end

  @doc "Forgets keys after 30 days, and returns their number. Call it daily."
  @spec clean() :: non_neg_integer
  def clean, do: Repo.query!(@clean, [], timeout: :timer.hours(1)).num_rows

  defp store(key, {:ok, result}), do: Repo.query!(@store, [key, result])
  defp store(_key, {:error, reason}), do: Repo.rollback(reason)
end
