defmodule Netsplit.Record.Facades do
  @moduledoc """
  Finds the modules that only forward to a Repo. The lab treats them as that Repo.

  A facade offers a read or a transaction under the Repo's own name for it, knows no schema, and
  writes only what it is given, without looking at it. A thin context fails one of these.
  """

  alias Netsplit.Record.{Definitions, Modules}

  @transactions ~w(transaction transact checkout)a

  @doc "Maps each facade to its Repo. Takes the project's modules with their exports."
  @spec find([{module, keyword(arity)}]) :: %{module => module}
  def find(modules) do
    repos = for {module, exports} <- modules, {:__adapter__, 0} in exports, do: module
    schemas = for {module, exports} <- modules, {:__schema__, 1} in exports, do: module

    candidates =
      for {module, exports} <- modules,
          repos != [] and module not in repos,
          Enum.any?(exports, &read_or_transaction?(elem(&1, 0))),
          clauses = Definitions.clauses(module),
          Enum.any?(clauses, &(read_or_transaction?(&1.name) and forwards?(&1, &1.name))),
          atoms = for(form <- Definitions.forms(clauses), is_atom(form), uniq: true, do: form),
          not Enum.any?(atoms, &(&1 in schemas)) and Enum.all?(clauses, &only_forwards_writes?/1),
          do: {module, atoms}

    candidates |> resolve(Map.new(repos, &{&1, &1})) |> Map.drop(repos)
  end

  # A facade may forward to another one.
  defp resolve(candidates, known) do
    found =
      for {module, atoms} <- candidates,
          not is_map_key(known, module),
          repo = Enum.find_value(atoms, &known[&1]),
          into: %{},
          do: {module, repo}

    if found == %{}, do: known, else: resolve(candidates, Map.merge(known, found))
  end

  defp read_or_transaction?(:preload), do: false
  defp read_or_transaction?(name), do: Modules.query?(name) and not write?(name)
  defp write?(name), do: Modules.may_write?(name) and name not in @transactions

  defp only_forwards_writes?(clause) do
    calls = repo_calls(clause)

    case Enum.find(calls, fn {name, first} -> write?(name) and not select?(first) end) do
      nil -> true
      {name, _} -> Enum.all?(calls, &(elem(&1, 0) == name)) and forwards?(clause, name)
    end
  end

  defp select?(sql), do: is_binary(sql) and sql =~ ~r/\A\s*SELECT\b/i

  # Whether the first parameter goes to each call of `name`, and nowhere else.
  defp forwards?(clause, name) do
    parameter = Definitions.variable(List.first(clause.parameters))
    given = for {^name, first} <- repo_calls(clause), do: Definitions.variable(first)
    uses = Enum.count(Macro.prewalker(clause.body), &(Definitions.variable(&1) == parameter))
    parameter != nil and Enum.uniq(given) == [parameter] and uses == length(given)
  end

  # Returns the name and first argument of each call that is named like a Repo's function. The
  # receiver may be computed, as when a replica is chosen.
  defp repo_calls(clause) do
    for form <- Macro.prewalker(clause.body),
        {name, [first | _]} <- callees(form),
        Modules.query?(name),
        do: {name, first}
  end

  defp callees({{:., _, [module, _]}, _, _})
       when module in [Access, Keyword, Map, Process, :maps, :persistent_term],
       do: []

  defp callees({{:., _, [:erlang, :apply]}, _, [_, name, arguments]}), do: [{name, arguments}]

  defp callees({{:., _, [Ecto.Adapters.SQL, name]}, _, [_repo | arguments]}),
    do: [{name, arguments}]

  defp callees({{:., _, [_, name]}, _, []}), do: [{name, [:captured]}]
  defp callees({{:., _, [_, name]}, _, arguments}), do: [{name, arguments}]

  # A local function may dispatch, as in `on_primary(:insert, [row])`.
  defp callees({name, _, [_ | rest] = arguments}),
    do: [{name, arguments} | Enum.zip(arguments, rest)]

  defp callees(_form), do: []
end
