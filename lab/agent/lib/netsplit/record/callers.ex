defmodule Netsplit.Record.Callers do
  @moduledoc """
  Finds what the tests call and production does not, or not twice at once. A name anywhere in
  another module or in the configuration counts as a call, so what is in doubt has a caller.
  """

  alias Netsplit.Record.{Log, Modules}

  # A fixed minute, or a nickname such as `@daily`.
  @at_most_hourly ~r/\A(@(?!reboot)|\d+\s)/

  @doc """
  `uncalled` are public functions that only tests call. A project without an endpoint has none,
  since its callers may be other projects. `alone` are the workers whose jobs do not overlap.
  """
  @spec find([Modules.t()]) :: %{uncalled: [String.t()], alone: [String.t()]}
  def find(own) do
    recorded = Enum.filter(own, &Log.called?(&1.module))
    {workers, plain} = Enum.split_with(recorded, &(Oban.Worker in behaviours(&1.module)))

    functions =
      for true <- [Enum.any?(own, &({:__sockets__, 0} in &1.exports))],
          %{module: module, exports: exports} <- plain,
          behaviours(module) == [],
          {name, _} <- exports,
          Modules.plain?(name),
          uniq: true,
          do: {module, name}

    workers = Enum.map(workers, & &1.module)
    named? = naming(own, Enum.map(functions, &elem(&1, 1)) ++ workers)
    settings = :erlang.term_to_binary(:ets.match(:ac_tab, {{:env, :_, :_}, :"$1"}))

    uncalled =
      for {module, names} <- Enum.group_by(functions, &elem(&1, 0), &elem(&1, 1)),
          names = Enum.reject(names, &(named?.(module, &1) or settings =~ Atom.to_string(&1))),
          names != [],
          name <- names -- Modules.called_inside(module),
          do: "#{inspect(module)}.#{name}"

    alone = Enum.filter(workers, &(unique?(&1) or (scheduled?(&1) and not named?.(&1, &1))))
    %{uncalled: uncalled, alone: Enum.map(alone, &inspect/1)}
  end

  defp behaviours(module),
    do: module.module_info(:attributes) |> Keyword.get_values(:behaviour) |> Enum.concat()

  # Returns whether a module other than the given one has a name among its atoms or literals.
  defp naming(_own, []), do: fn _module, _name -> true end

  defp naming(own, names) do
    pattern = names |> Enum.uniq() |> Enum.map(&Atom.to_string/1) |> :binary.compile_pattern()

    found =
      for %{module: module} <- own,
          text <- constants(module),
          match <- :binary.matches(text, pattern),
          uniq: true,
          do: {:binary.part(text, match), module}

    modules = Enum.group_by(found, &elem(&1, 0), &elem(&1, 1))
    fn module, name -> Map.get(modules, Atom.to_string(name), []) -- [module] != [] end
  end

  defp constants(module) do
    {_, beam, _} = :code.get_object_code(module)
    {:ok, {_, chunks}} = :beam_lib.chunks(beam, [~c"AtU8", ~c"LitT"], [:allow_missing_chunks])

    for {id, chunk} when is_binary(chunk) <- chunks do
      case {id, chunk} do
        {~c"LitT", <<size::32, compressed::binary>>} when size > 0 -> :zlib.uncompress(compressed)
        _ -> chunk
      end
    end
  end

  # Within a short period, a second job can be inserted while the first still runs.
  defp unique?(worker) do
    options = function_exported?(worker, :__opts__, 0) && worker.__opts__()[:unique]

    cond do
      not is_list(options) -> false
      is_list(options[:states]) and :executing not in options[:states] -> false
      options[:states] == :scheduled -> false
      true -> long?(options[:period])
    end
  end

  defp long?(seconds) when is_integer(seconds), do: seconds >= 3600
  defp long?({count, unit}) when unit in [:second, :seconds], do: long?(count)
  defp long?({count, unit}) when unit in [:minute, :minutes], do: long?(count * 60)
  defp long?(period), do: period != nil

  defp scheduled?(worker) do
    expressions = schedules(:ets.match(:ac_tab, {{:env, :_, :_}, :"$1"}), worker)
    expressions != [] and Enum.all?(expressions, &(&1 =~ @at_most_hourly))
  end

  defp schedules(entry, worker) when is_binary(elem(entry, 0)) and elem(entry, 1) == worker,
    do: [elem(entry, 0)]

  defp schedules(tuple, worker) when is_tuple(tuple), do: schedules(Tuple.to_list(tuple), worker)
  defp schedules([head | tail], worker), do: schedules(head, worker) ++ schedules(tail, worker)
  defp schedules(_leaf, _worker), do: []
end
