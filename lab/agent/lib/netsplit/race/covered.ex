defmodule Netsplit.Race.Covered do
  @moduledoc """
  Records which of the calls that an edit wraps in a transaction actually ran during a race. Tests
  do not count: the SQL sandbox shares one connection between processes and adds savepoints. It
  also records which lines of the edit's conflicts ran.
  """

  alias Netsplit.Race.Pause

  @doc "The probe that the CLI wraps around a call. Returns the call's `result`."
  @spec note(String.t(), result) :: result when result: term
  def note(id, result) do
    if :ets.whereis(Pause) != :undefined and Pause.side() in [:a, :b] and
         counts_as_in_transaction?(),
       do: Pause.put({:covered, id}, true)

    result
  end

  @doc "The probe that the CLI puts before the line of a conflict. It needs no transaction."
  @spec reach(String.t()) :: :ok
  def reach(id) do
    if :ets.whereis(Pause) != :undefined and Pause.side() in [:a, :b],
      do: Pause.put({:covered, id}, true)

    :persistent_term.put({__MODULE__, id}, true)
  end

  @doc "Returns the `ids` of the conflicts that this node has reached, in a race or not."
  @spec reached(%{ids: [String.t()]}) :: [String.t()]
  def reached(%{ids: ids}), do: Enum.filter(ids, &:persistent_term.get({__MODULE__, &1}, false))

  @doc "Returns the `ids` whose probes ran in a race on this node."
  @spec among(%{ids: [String.t()]}) :: [String.t()]
  def among(%{ids: ids}), do: Enum.filter(ids, &Pause.get({:covered, &1}))

  # Only the call's own process is checked. Its tasks and servers cannot see the transaction, so
  # they always count.
  defp counts_as_in_transaction? do
    Process.get(:netsplit_root) == nil or Enum.any?(Pause.get(:repos, []), &in_transaction?/1)
  end

  defp in_transaction?(repo) do
    repo.in_transaction?()
  rescue
    _not_started -> false
  end
end
