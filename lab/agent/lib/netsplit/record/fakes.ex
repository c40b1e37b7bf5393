defmodule Netsplit.Record.Fakes do
  @moduledoc """
  Records hand-written fakes, as `Netsplit.Record.Outside` records mocks. A fake is a test-only
  module that is passed to the application through its environment, an argument or the process
  dictionary. It is wrapped the first time a call receives it.
  """

  alias Netsplit.{Outside, Patch, Replay}
  alias Netsplit.Outside.{Answer, Provider}
  alias Netsplit.Record.{Answers, Arguments, Calls, Log, Modules}
  alias Netsplit.Record.Fakes.{Functions, Repeats, Settings, TestOnly}

  @in_fake_key :netsplit_in_fake

  @doc "`own` are the modules of the application, without those of its tests."
  @spec start([Modules.t()]) :: :ok
  def start(own) do
    {:ok, _} =
      Agent.start(fn -> :ets.new(__MODULE__, [:named_table, :public]) end, name: __MODULE__)

    support = Netsplit.Node.modules() -- (Modules.facades() ++ Enum.map(own, & &1.module))
    for module <- support, do: put({:candidate, module}, {:support, nil})
    for %{module: module} <- own, do: put({:candidate, module}, {:own, nil})
    :persistent_term.put(__MODULE__, own)
    # The application calls a test support module directly if compile-time config selected it.
    wrap_candidates(for(%{imports: all} <- own, {module, _, _} <- all, do: module), [:support])
  end

  @doc "Registers a module from a test file as a possible fake. `file` is its saved BEAM file."
  @spec add_candidate(module, Path.t()) :: true
  def add_candidate(module, file),
    do: put({:candidate, module}, {:script, String.to_charlist(file)})

  @doc "Wraps the fakes found in the application environment and in `given`, the call's inputs."
  @spec wrap_fakes_in(term) :: :ok
  def wrap_fakes_in(given) do
    settings =
      :ets.select(:ac_tab, [{{{:env, :"$1", :"$2"}, :"$3"}, [], [{{:"$1", :"$2", :"$3"}}]}])

    configured = fn ->
      wrap_candidates(Arguments.atoms(Settings.candidates(settings)), [:support, :script, :own])
    end

    Log.memoize({__MODULE__, :erlang.phash2(settings, 4_294_967_296)}, configured)
    wrap_candidates(Arguments.atoms(given), [:support, :script])
  end

  defp wrap_candidates(names, origins) do
    for name <- names,
        {origin, _} <- [get({:candidate, name})],
        origin in origins,
        do: Agent.get(__MODULE__, fn _ -> wrap(name, get({:candidate, name})) end, :infinity)

    :ok
  end

  defp wrap(_module, nil), do: :ok

  defp wrap(module, {origin, file}) do
    path = file || :code.which(module)

    with false <- Patch.wrapped?(module),
         true <- origin != :own or TestOnly.test_only?(module, :persistent_term.get(__MODULE__)),
         [_ | _] = functions <- Functions.analyze(File.read!(path)) do
      for {{name, arity}, facts} <- functions,
          do: put({:function, {module, name, arity}}, Map.put(facts, :compiled?, file == nil))

      Patch.wrap(module, Enum.map(functions, &elem(&1, 0)), {__MODULE__, :call}, path)
      put({:fake, module}, true)
    end
  rescue
    # A module without debug info cannot be wrapped, and runs unchanged on the nodes.
    _ -> :ok
  after
    :ets.delete(__MODULE__, {:candidate, module})
  end

  @spec fake?(atom) :: boolean
  def fake?(name), do: get({:fake, name}) == true

  @doc """
  Replaces pids and references in a term that mentions a fake. They are assumed to be for the fake
  (its Agent, or the test), which a replay does not run.
  """
  @spec without_pids(term) :: term
  def without_pids(term) do
    if Arguments.portable?(term) or not Enum.any?(Arguments.atoms(term), &fake?/1),
      do: term,
      else: replace_pids(term)
  end

  defp replace_pids(pid) when is_pid(pid) or is_reference(pid), do: :of_the_test
  defp replace_pids(%Replay.Row{} = row), do: row
  defp replace_pids(%{} = map), do: :maps.map(fn _, value -> replace_pids(value) end, map)
  defp replace_pids([head | tail]), do: [replace_pids(head) | replace_pids(tail)]

  defp replace_pids(tuple) when is_tuple(tuple),
    do: tuple |> Tuple.to_list() |> replace_pids() |> List.to_tuple()

  defp replace_pids(other), do: other

  @doc false
  @spec call(atom, list, function) :: term
  def call(name, arguments, original) do
    {:module, module} = Function.info(original, :module)
    ask = fn -> apply(original, arguments) end

    if Process.get(@in_fake_key) || in_fake_process?(module) || not Answers.in_call?() do
      ask.()
    else
      Process.put(@in_fake_key, true)

      try do
        record_call({module, name, length(arguments)}, arguments, ask)
      after
        Process.delete(@in_fake_key)
      end
    end
  end

  defp in_fake_process?(module), do: match?({^module, _, _}, Process.get(:"$initial_call"))

  defp record_call({module, name, _} = key, arguments, ask) do
    facts = get({:function, key})
    sample = if facts.acts? and get({:sample, key}) == nil, do: Repeats.sample(module, arguments)
    :ets.insert_new(__MODULE__, {{:counts, key}, counts_option(facts, name, arguments)})
    statements = Calls.statement_count()
    crossing = Outside.describe_mock_call(Tuple.to_list(key) ++ [arguments], get({:counts, key}))

    try do
      Netsplit.Record.Outside.record_call(crossing, ask, & &1)
    else
      answer ->
        if Enum.any?(Arguments.closures(answer), &fake?(Function.info(&1)[:module])),
          do: put({:runs, key}, true)

        unless Answer.refusal?(answer) do
          if sample, do: put({:sample, key}, sample)

          if Arguments.portable?(answer),
            do: :ets.insert_new(__MODULE__, {{:usual, key}, {answer}})
        end

        answer
    after
      # A function that runs SQL or takes a callback, like `transaction(fn -> … end)`, cannot be
      # replayed.
      if Calls.statement_count() != statements or Enum.any?(arguments, &is_function/1),
        do: put({:runs, key}, true)
    end
  end

  # If the name is inconclusive, treat a function that returns data without side effects as a
  # lookup.
  defp counts_option(%{acts?: false, only_ok?: false}, name, arguments),
    do: if(Provider.unknown_name?(name, arguments), do: :never)

  defp counts_option(_facts, _name, _arguments), do: nil

  @doc """
  Saves a `t:Netsplit.Fake.t/0` per replayable function for the nodes. Returns the same data as
  source text, for race files.
  """
  @spec finish() :: [map]
  def finish do
    repeats = Repeats.probe_repeats(entries_of_kind(:sample))

    fakes =
      for {key, facts} <- entries_of_kind(:function),
          get({:runs, key}) == nil and repeats[key] != :lock,
          do: {key, facts, build_fake(key, facts, Map.get(repeats, key, []))}

    table = Map.new(fakes, fn {key, _, fake} -> {key, fake} end)
    Log.write(["code", "fakes"], :erlang.term_to_binary(table))
    Enum.map(fakes, &fake_source/1)
  end

  defp build_fake({module, name, arity} = key, facts, repeats) do
    arguments = List.duplicate(nil, arity)

    counts =
      case :ets.lookup(__MODULE__, {:counts, key}) do
        [{_, counts}] -> counts
        [] -> counts_option(facts, name, arguments)
      end

    options = Keyword.merge(if(counts, do: [counts: counts], else: []), repeats)
    reads? = Provider.of_call(module, name, arguments, counts).kind == :reads
    # Lookups get no fallback result: one from another test would not match this test's rows.
    usual = unless reads?, do: get({:usual, key})
    %{options: options, usual: usual, pure?: facts.pure?, replayed?: not (facts.pure? and reads?)}
  end

  defp fake_source({{module, name, arity}, facts, fake}) do
    %{
      owner: inspect(module),
      function: inspect(name),
      arity: arity,
      options: Arguments.source([fake.options]),
      usual: fake.usual && Arguments.source(Tuple.to_list(fake.usual)),
      capture: if(facts.compiled?, do: "&" <> Exception.format_mfa(module, name, arity)),
      isReplayed: fake.replayed?
    }
  end

  defp entries_of_kind(kind),
    do: Enum.sort(:ets.select(__MODULE__, [{{{kind, :"$1"}, :"$2"}, [], [{{:"$1", :"$2"}}]}]))

  defp put(key, value), do: :ets.insert(__MODULE__, {key, value})

  defp get(key) do
    case :ets.lookup(__MODULE__, key) do
      [{_, value}] -> value
      [] -> nil
    end
  end
end
