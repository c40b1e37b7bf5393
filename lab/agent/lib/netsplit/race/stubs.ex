defmodule Netsplit.Race.Stubs do
  @moduledoc """
  Supplies the results of mocks on a node, from a recorded test or from Mox and `Req.Test` stubs
  made in the setup. The setup's stubs apply to all processes on both nodes.
  """

  alias Netsplit.Outside
  alias Netsplit.Race.{Hooks, Pause}
  alias Netsplit.Replay.Times

  @doc """
  Shares the setup's pid and each side's recorded results with all nodes. Must run in the setup's
  process.
  """
  @spec share(map, [Times.move()]) :: :ok
  def share(recorded, times) do
    answers =
      Map.new(recorded, fn {side, call} ->
        {side, Enum.map(read_recorded_results(call[:answers]), &move_times(&1, times))}
      end)

    shared = %{setup: self(), answers: answers}
    call_all_nodes(Pause, :put_in_run, [__MODULE__, shared])
  end

  defp move_times(result, []), do: result

  defp move_times(result, times),
    do: result |> :erlang.binary_to_term() |> Times.move(times) |> :erlang.term_to_binary()

  @doc "Returns the results in a file of the recording, each in the external term format."
  @spec read_recorded_results(Path.t() | nil) :: [binary]
  def read_recorded_results(file) do
    case file && File.read(file) do
      {:ok, bytes} -> for <<size::32, term::binary-size(size) <- bytes>>, do: term
      _ -> []
    end
  end

  defp call_all_nodes(module, function, arguments) do
    :erpc.multicall([node() | Node.list()], module, function, arguments)
    :ok
  end

  defp shared_state, do: Pause.get_in_run(__MODULE__, %{setup: nil, answers: %{}})

  @doc "Whether the raced calls were recorded from tests."
  @spec recorded?() :: boolean
  def recorded?, do: shared_state().answers != %{}

  @doc """
  Returns the next recorded result for a mock call, preferring results for the same arguments. The
  last result repeats. A side whose test never reached the mock uses the other side's results.
  """
  @spec next_recorded_result(Pause.side(), Outside.crossing()) :: Outside.outcome() | nil
  def next_recorded_result(side, %{key: key, arguments: arguments}) do
    {own, others} = Map.pop(shared_state().answers, side, [])
    hash = :erlang.phash2(arguments)

    of_key = fn terms ->
      for {^key, asked, outcome} <- Enum.map(terms, &:erlang.binary_to_term/1),
          do: {asked, outcome}
    end

    with [_ | _] = all <- with([] <- of_key.(own), do: of_key.(Enum.concat(Map.values(others)))) do
      turn = Pause.count({:answer, side, key}, 1)

      {answers, turn} =
        case Enum.filter(all, &(elem(&1, 0) == hash)) do
          [] -> {all, turn}
          same -> {same, Pause.count({:answer, side, key, hash}, 1)}
        end

      elem(Enum.at(answers, min(turn, length(answers)) - 1), 1)
    else
      [] -> nil
    end
  end

  @doc "Wraps those functions of Mox that tie a stub to one process and one node."
  @spec mox(atom, list, function) :: term
  def mox(:caller_pids, [], original), do: original.() ++ List.wrap(shared_state().setup)

  # Allow a stub from the other node: both nodes have loaded the scenario's code.
  def mox(:ok_or_remote, _arguments, _original), do: :ok

  def mox(:defmock, [mock, options], original) do
    unless Code.ensure_loaded?(mock) do
      Netsplit.Compiler.load()
      original.(mock, options)
      :erpc.multicall(Node.list(), Mox, :defmock, [mock, options])
    end

    mock
  end

  def mox(:validate_mock!, [mock], original) do
    # Replay the helper's calls once per schedule, in order: one may read what another has put.
    if self() == shared_state().setup and Pause.count({:installed, mock}, 1) == 1 do
      for {name, arguments, aliases} <- test_helper_calls(mock),
          {:ok, values} <- [evaluate(arguments, aliases)],
          do: replay_helper_call({name, values}, mock)
    end

    original.(mock)
  end

  defp replay_helper_call({:defmock, [mock, options]}, mock),
    do: apply(Mox, :defmock, [mock, options])

  defp replay_helper_call({:put_env, [app, key, value | _]}, mock) do
    if mentions_mock?(value, mock),
      do: call_all_nodes(Hooks, :put_env_for_schedule, [app, key, value])
  end

  defp replay_helper_call(_call, _mock), do: :ok

  defp mentions_mock?(mock, mock), do: true

  defp mentions_mock?([head | tail], mock),
    do: mentions_mock?(head, mock) or mentions_mock?(tail, mock)

  defp mentions_mock?(tuple, mock) when is_tuple(tuple),
    do: mentions_mock?(Tuple.to_list(tuple), mock)

  defp mentions_mock?(%{} = map, mock), do: mentions_mock?(Map.values(map), mock)
  defp mentions_mock?(_leaf, _mock), do: false

  # Returns the `defmock` and `put_env` calls in `test_helper.exs`, which does not run on a node.
  defp test_helper_calls(mock) do
    key = {__MODULE__, :helper, mock}

    with nil <- Pause.get(key) do
      files = Netsplit.TestHelper.files()
      tap(Enum.flat_map(files, &mock_setup_calls(&1, mock)), &Pause.put(key, &1))
    end
  end

  defp mock_setup_calls(file, mock) do
    forms = file |> File.read!() |> Code.string_to_quoted!() |> Netsplit.Source.forms()
    aliases = Enum.filter(forms, &match?({:alias, _, _}, &1))

    for {callee, _, arguments} <- forms,
        name = with({:., _, [_, name]} <- callee, do: name),
        name in [:defmock, :put_env] and is_list(arguments),
        Enum.any?(Macro.prewalker(arguments), &names?(&1, mock, aliases)),
        do: {name, arguments, aliases}
  end

  defp names?({:__aliases__, _, _} = name, mock, aliases),
    do: evaluate(name, aliases) == {:ok, mock}

  defp names?(other, mock, _aliases), do: other == mock

  # Fails if the code depends on the helper's other lines. The setup must then install the mock.
  defp evaluate(code, aliases) do
    {:ok, elem(Code.eval_quoted({:__block__, [], aliases ++ [code]}), 0)}
  catch
    _kind, _reason -> :error
  end

  @doc """
  Wraps `Req.Test.__fetch_plug__/1` to fall back to the setup's stubs, which may be on another
  node.
  """
  @spec fetch_plug(term, function) :: term
  def fetch_plug(name, original) do
    original.(name)
  rescue
    error in RuntimeError ->
      setup = shared_state().setup

      with true <-
             Outside.unstubbed?(error) and setup not in [nil | Process.get(:"$callers", [])],
           {:ok, plug} <- :erpc.call(node(setup), __MODULE__, :plug_of, [setup, name]) do
        plug
      else
        _ -> reraise error, __STACKTRACE__
      end
  end

  @doc false
  @spec plug_of(pid, term) :: {:ok, term} | :error
  def plug_of(setup, name) do
    callers = Process.put(:"$callers", [setup])

    try do
      {:ok, apply(Req.Test, :__fetch_plug__, [name])}
    rescue
      RuntimeError -> :error
    after
      if callers, do: Process.put(:"$callers", callers), else: Process.delete(:"$callers")
    end
  end
end
