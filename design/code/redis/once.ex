defmodule MyApp.Thing do
  @moduledoc """
  Skips requests whose key Redis has seen in the last week. The work can still run twice: after a
  failover, a crash before its key is marked, or when it takes more than a minute.

  Start a database transaction inside the work. If one around `once/2` rolls back, the key stays
  marked, and every retry is skipped.
  """

  @doc "Runs `work` for a new key. Unless it returns `{:ok, result}`, a retry runs after a minute."
  @spec once(String.t(), function) :: {:ok, term} | :duplicate | {:error, :in_progress | term}
  def once(key, work) when is_binary(key) and is_function(work, 0) do
    name = "thing:#{key}"

    if redis(["SET", name, "pending", "NX", "EX", 60]) do
      with {:ok, result} <- work.() do
        redis(["SET", name, "done", "EX", 7 * 24 * 3_600])
        {:ok, result}
      end
    else
      if redis(["GET", name]) == "done", do: :duplicate, else: {:error, :in_progress}
    end
  end

  defp redis(command), do: Redix.command!(MyApp.Redix, command)
end
