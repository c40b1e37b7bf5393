defmodule MyApp.Thing.Nesting do
  @moduledoc """
  Records the keys that running work holds, so that a nested call neither waits for its own lock
  nor releases it. A process that the work starts, such as a `Task`, does not hold them.
  """

  @doc "The token of the key if the calling work holds it, or else nil."
  @spec token(term) :: term
  def token(key), do: held()[{__MODULE__, key}]

  @doc "Wraps the work so that it holds this key and the caller's, in whichever process it runs."
  @spec holding(term, term, function) :: function
  def holding(key, token \\ true, work) do
    outer = held()

    fn ->
      try do
        Process.put(:held_locks, Map.put(outer, {__MODULE__, key}, token))
        work.()
      after
        Process.put(:held_locks, outer)
      end
    end
  end

  defp held, do: Process.get(:held_locks, %{})
end
