defmodule Netsplit.Record.Callers do
  @moduledoc """
  Finds recorded functions that production never calls, or never calls concurrently.

  Any mention of the name in another module or in the configuration conservatively counts as a
  call. The exception is `defdelegate`, whose target is called only if the delegate is.
  """

  alias Netsplit.Record.{Log, Modules}

  # Matches a cron expression with a fixed minute, or a nickname such as `@daily`.
  @at_most_hourly_regex ~r/\A(@(?!reboot)|\d+\s)/

  @doc """
  Returns `uncalled`, the public functions that only tests call, and `alone`, the Oban workers
  whose jobs should not overlap. `uncalled` is empty without an endpoint, since the callers may be
  other projects.
  """
  @spec find([Modules.t()]) :: %{uncalled: [String.t()], alone: [String.t()]}
  def find(own) do
    recorded = Enum.filter(own, &Log.called?(&1.module))
    workers = for %{module: module} <- recorded, Oban.Worker in behaviours(module), do: module

    functions =
      for true <- [Enum.any?(own, &({:__sockets__, 0} in &1.exports))],
          %{module: module, exports: exports} <- recorded,
          behaviours(module) == [],
          {name, _} <- exports,
          Modules.ordinary_name?(name),
          uniq: true,
          do: {module, name}

    names = functions |> Enum.map(&elem(&1, 1)) |> Enum.uniq()
    namers = mention_lookup(own, names ++ workers)
    uncalled = uncalled_names(own, names, namers)
    uncalled = for {module, name} <- functions, name in uncalled, do: "#{inspect(module)}.#{name}"

    alone =
      Enum.filter(
        workers,
        &(uniqueness_prevents_overlap?(&1) or
            (scheduled_at_most_hourly?(&1) and namers.(&1) -- [&1] == []))
      )

    %{uncalled: uncalled, alone: Enum.map(alone, &inspect/1)}
  end

  defp uncalled_names(own, names, namers) do
    settings = :erlang.term_to_binary(:ets.match(:ac_tab, {{:env, :_, :_}, :"$1"}))

    plain =
      for info <- own,
          behaviours(info.module) == [] and not Modules.web?(info),
          into: %{},
          do: {info.module, Keyword.keys(info.exports)}

    suspects =
      for name <- names,
          not (settings =~ Atom.to_string(name)),
          Enum.all?(namers.(name), &is_map_key(plain, &1)),
          do: name

    calls =
      suspects |> Enum.flat_map(namers) |> Enum.uniq() |> Map.new(&{&1, Modules.callees(&1)})

    # The public delegates through which a module calls the name, and `nil` for any other use of it.
    uses = fn module, name ->
      case for {caller, kind, ^name} <- calls[module], do: {caller, kind} do
        [] ->
          if name in plain[module], do: [], else: [nil]

        callers ->
          for {caller, kind} <- callers,
              {caller, kind} != {name, :inside},
              do: if(kind == :delegate and caller in plain[module], do: caller)
      end
    end

    suspects
    |> Map.new(fn name -> {name, Enum.flat_map(namers.(name), &uses.(&1, name))} end)
    |> without_called()
  end

  # Repeatedly removes names that are used by something outside the set, until only uncalled ones
  # remain.
  defp without_called(suspects) do
    left = Map.filter(suspects, fn {_, uses} -> Enum.all?(uses, &is_map_key(suspects, &1)) end)
    if left == suspects, do: Map.keys(left), else: without_called(left)
  end

  defp behaviours(module),
    do: module.module_info(:attributes) |> Keyword.get_values(:behaviour) |> Enum.concat()

  # Returns a function from a name to the modules whose atom or literal tables contain it.
  defp mention_lookup(_own, []), do: fn _name -> [] end

  defp mention_lookup(own, names) do
    pattern = names |> Enum.uniq() |> Enum.map(&Atom.to_string/1) |> :binary.compile_pattern()

    found =
      for %{module: module} <- own,
          text <- atom_and_literal_chunks(module),
          match <- :binary.matches(text, pattern),
          uniq: true,
          do: {:binary.part(text, match), module}

    modules = Enum.group_by(found, &elem(&1, 0), &elem(&1, 1))
    fn name -> Map.get(modules, Atom.to_string(name), []) end
  end

  defp atom_and_literal_chunks(module) do
    {_, beam, _} = :code.get_object_code(module)
    {:ok, {_, chunks}} = :beam_lib.chunks(beam, [~c"AtU8", ~c"LitT"], [:allow_missing_chunks])

    for {id, chunk} when is_binary(chunk) <- chunks do
      case {id, chunk} do
        {~c"LitT", <<size::32, compressed::binary>>} when size > 0 -> :zlib.uncompress(compressed)
        _ -> chunk
      end
    end
  end

  # Whether Oban's `unique` option prevents overlapping jobs. A short period does not: a second
  # job can be inserted while the first still runs.
  defp uniqueness_prevents_overlap?(worker) do
    options = function_exported?(worker, :__opts__, 0) && worker.__opts__()[:unique]

    cond do
      not is_list(options) -> false
      is_list(options[:states]) and :executing not in options[:states] -> false
      options[:states] == :scheduled -> false
      true -> long_period?(options[:period])
    end
  end

  defp long_period?(seconds) when is_integer(seconds), do: seconds >= 3600
  defp long_period?({count, unit}) when unit in [:second, :seconds], do: long_period?(count)
  defp long_period?({count, unit}) when unit in [:minute, :minutes], do: long_period?(count * 60)
  defp long_period?(period), do: period != nil

  defp scheduled_at_most_hourly?(worker) do
    expressions = cron_expressions(:ets.match(:ac_tab, {{:env, :_, :_}, :"$1"}), worker)
    expressions != [] and Enum.all?(expressions, &(&1 =~ @at_most_hourly_regex))
  end

  defp cron_expressions(entry, worker)
       when is_binary(elem(entry, 0)) and elem(entry, 1) == worker,
       do: [elem(entry, 0)]

  defp cron_expressions(tuple, worker) when is_tuple(tuple),
    do: cron_expressions(Tuple.to_list(tuple), worker)

  defp cron_expressions([head | tail], worker),
    do: cron_expressions(head, worker) ++ cron_expressions(tail, worker)

  defp cron_expressions(_leaf, _worker), do: []
end
