defmodule Netsplit.Record.Fakes.TestOnly do
  @moduledoc "Guesses whether a module that is compiled with the application is a test-only fake."

  alias Netsplit.Record.{Log, Modules}

  @doc """
  Whether only tests use the module. False if `prod.exs` or `runtime.exs` mentions it. Otherwise
  true if they select another implementation of its behaviour, if its name contains Fake, Stub or
  Mock, or if neither `config.exs` nor other code mentions it.
  """
  @spec test_only?(module, [Modules.t()]) :: boolean
  def test_only?(module, own) do
    directory = Path.dirname(Path.expand(Mix.Project.config()[:config_path]))
    [common | production] = for name <- ~w(config prod runtime), do: "#{directory}/#{name}.exs"
    selected? = fn one -> Enum.any?(production, &mentions?(&1, one)) end
    {[%{path: path}], others} = Enum.split_with(own, &(&1.module == module))

    cond do
      selected?.(module) -> false
      Enum.any?(other_implementations(module, others), selected?) -> true
      inspect(module) =~ ~r/(Fake|Stub|Mock)(?![a-z])/ -> true
      mentions?(common, module) -> false
      true -> not Enum.any?(source_paths(others) -- [path], &mentions?(&1, module))
    end
  end

  # Skip the application module: it may start a fake that production never uses.
  defp source_paths(modules),
    do: for(%{path: path} = one <- modules, {:start, 2} not in one.exports, uniq: true, do: path)

  defp other_implementations(module, others) do
    own = Enum.filter(behaviours(module), fn name -> Enum.any?(others, &(&1.module == name)) end)

    for [behaviour | _] <- [own],
        callbacks = behaviour.behaviour_info(:callbacks),
        %{module: other, exports: exports} <- others,
        Enum.any?(callbacks, &(&1 in exports)) and behaviour in behaviours(other),
        do: other
  end

  defp behaviours(module),
    do: module.module_info(:attributes) |> Keyword.get_values(:behaviour) |> Enum.concat()

  # Whether the file mentions the module. Any suffix of the name counts, because of aliases.
  defp mentions?(file, module) do
    parts = String.split(inspect(module), ".")

    case File.read(file) do
      {:ok, text} ->
        String.contains?(text, List.last(parts)) and
          Enum.any?(
            Log.memoize({:names, file}, fn -> mentioned_aliases(text) end),
            &:lists.suffix(&1, parts)
          )

      {:error, _} ->
        false
    end
  end

  defp mentioned_aliases(text) do
    {_, names} =
      text
      |> Code.string_to_quoted!(warnings: false, emit_warnings: false)
      |> Macro.prewalk([], fn
        {:defmodule, _, [_name, body]}, names ->
          {body, names}

        {:if, _, [{:==, _, [_, :test]}, branches]}, names when is_list(branches) ->
          {[branches[:else]], names}

        {:__aliases__, _, parts}, names ->
          {nil, [for(part <- parts, is_atom(part), do: Atom.to_string(part)) | names]}

        form, names ->
          {form, names}
      end)

    names
  end
end
