defmodule MyApp.Thing do
  @moduledoc """
  Caches expensive results in a Postgres table, so that they survive a deploy.

      MyApp.Thing.fetch("report-2030", fn -> %{total: compute()} end)

  On a miss one caller in the cluster computes, and the others poll. None holds a connection
  meanwhile, so call it outside a transaction. If that node dies, another takes over in 15 seconds.
  One also takes over after 45 seconds, in case the work hangs: raise `@renewals` for slower work.
  """

  alias MyApp.Repo

  # Each adds five seconds to the first 15.
  @renewals 6
  # A row without a value is a lease: some caller is computing it.
  @get ~s|SELECT value IS NULL, value FROM "thing" WHERE key = $1 AND expires_at > now()|
  @lease """
  INSERT INTO "thing" AS t (key, expires_at) VALUES ($1, now() + interval '15 seconds')
  ON CONFLICT (key) DO UPDATE SET value = NULL, expires_at = excluded.expires_at
  WHERE t.expires_at <= now()
  """
  @renew """
  UPDATE "thing" SET expires_at = now() + interval '15 seconds' WHERE key = $1 AND value IS NULL
  """
  @release ~s|DELETE FROM "thing" WHERE key = $1 AND value IS NULL|
  @clean ~s|DELETE FROM "thing" WHERE expires_at < now()|
  @store """
  INSERT INTO "thing" (key, value, expires_at)
  VALUES ($1, coalesce($2::jsonb, 'null'), now() + make_interval(secs => $3))
  ON CONFLICT (key) DO UPDATE SET value = excluded.value, expires_at = excluded.expires_at
  RETURNING value
  """

  @doc """
  The stored result, or a new one that is kept for `seconds`. Results are stored as JSON, `nil`
  included: every caller gets map keys as strings.
  """
  @spec fetch(String.t() | integer | atom, function, number) :: term
  def fetch(key, compute, seconds \\ 3_600) when key != nil and not is_list(key) do
    key = to_string(key)

    with [] <- Repo.query!(@get, [key]).rows,
         %{num_rows: 1} <- Repo.query!(@lease, [key]) do
      store(key, compute, seconds)
    else
      [[false, value]] ->
        value

      _leased ->
        Process.sleep(100 + :rand.uniform(100))
        fetch(key, compute, seconds)
    end
  end

  @doc "Deletes expired results and returns their number. Once an hour is enough."
  @spec clean() :: non_neg_integer
  def clean, do: Repo.query!(@clean, [], timeout: :timer.hours(1)).num_rows

  defp store(key, compute, seconds) do
    caller = self()
    {:ok, renewer} = Task.start(fn -> renew(key, Process.monitor(caller), @renewals) end)

    try do
      [[value]] = Repo.query!(@store, [key, compute.(), seconds / 1]).rows
      value
    after
      send(renewer, :done)
      Repo.query!(@release, [key])
    end
  end

  defp renew(_key, _monitor, 0), do: :ok

  defp renew(key, monitor, left) do
    receive do
      :done -> :ok
      {:DOWN, ^monitor, :process, _caller, _reason} -> Repo.query!(@release, [key])
    after
      5_000 ->
        Repo.query!(@renew, [key])
        renew(key, monitor, left - 1)
    end
  end
end
