defmodule Netsplit.Record.Check do
  @moduledoc """
  Joins the two halves of a get-or-create in code that cannot be replayed, such as a plug: a call
  that found nothing, and the write that its caller makes in a branch on that result.
  """

  alias Netsplit.Record.{Arguments, Log, Modules}

  @last_lookup_key :netsplit_recorded_check

  @doc "`callers` are the modules of the application that can reach a Repo."
  @spec init([module]) :: :ok
  def init(callers), do: :persistent_term.put(__MODULE__, MapSet.new(callers))

  @doc "Remembers an outermost call whose queries found nothing, until this process next writes."
  @spec track_lookup(map, term) :: term
  def track_lookup(%{writers: [], count: count} = call, result) when count > 0 do
    caller = if empty?(result) and Arguments.portable?(call.args), do: caller()

    cond do
      caller ->
        Process.put(@last_lookup_key, Map.merge(call, %{caller: caller, result: result}))

      Process.get(@last_lookup_key)[:function] == call.function ->
        Process.delete(@last_lookup_key)

      true ->
        nil
    end
  end

  def track_lookup(%{writers: []}, _result), do: nil
  def track_lookup(_write, _result), do: Process.delete(@last_lookup_key)

  defp empty?({:error, reason}), do: is_atom(reason)
  defp empty?(result), do: result in [nil, false, [], :error]

  defp caller do
    {_, stack} = Process.info(self(), :current_stacktrace)
    stack |> Enum.map(&elem(&1, 0)) |> Enum.find(&(&1 in :persistent_term.get(__MODULE__)))
  end

  @doc "Returns the remembered lookup, if its caller branches on the result to call `write`."
  @spec lookup_guarding({module, atom}) :: map | nil
  def lookup_guarding(write) do
    with %{caller: caller, function: function} = check <- Process.get(@last_lookup_key) do
      branches? = fn -> Modules.writes_in_branch?(caller, function, write) end
      if Log.memoize({caller, function, write}, branches?), do: check
    end
  end
end
