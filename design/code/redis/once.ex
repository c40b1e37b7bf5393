defmodule MyApp.Thing do
  @moduledoc """
  Skips requests whose key Redis has seen in the last week. The work can still run twice: after a
  failover, a crash before its key is marked, or when its node cannot reach Redis for a minute.
  Work that hangs keeps its key, so give it a timeout.

  Start a database transaction inside the work. If one around `once/2` rolls back, the key stays
  marked, and every retry is skipped.
  """

  @renew """
  if redis.call('GET', KEYS[1]) == 'pending' then redis.call('EXPIRE', KEYS[1], ARGV[1]) end
  """

  @doc "Runs `work` for a new key. Unless it returns `{:ok, result}`, a retry runs after a minute."
  @spec once(String.t(), function) :: {:ok, term} | :duplicate | {:error, :in_progress | term}
  def once(key, work) when is_binary(key) and is_function(work, 0) do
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

  defp redis(command), do: Redix.command!(MyApp.Redix, command)
end
