defmodule Netsplit.Record.Factories do
  @moduledoc """
  Finds the factories outside the test directory. The lab treats them as test support.

  A factory uses ExMachina, or is home-made. A home-made one makes up rows, inserts them without
  reading or handling a failure, and has no callers in the application but Mix tasks.
  """

  alias Netsplit.Record.{Definitions, Modules}

  @effects [Ecto.Adapters.SQL, Ecto.Multi, Oban, Ash, Swoosh.Mailer, Bamboo.Mailer]
  @inserts ~w(insert insert! insert_all preload)a
  @merges [{Kernel, :struct}, {Kernel, :struct!}, {:maps, :merge}, {Map, :merge}] ++
            [{Keyword, :merge}, {Enum, :into}, {Ecto.Changeset, :change}]

  @doc "`facades` are the modules that forward to a Repo."
  @spec find([Modules.t()], [module]) :: [module]
  def find(modules, facades) do
    exporting = fn function -> for info <- modules, function in info.exports, do: info.module end
    {repos, schemas} = {exporting.({:__adapter__, 0}) ++ facades, exporting.({:__schema__, 1})}
    {machina, others} = Enum.split_with(modules, &({ExMachina, :build, 3} in &1.imports))
    reaching = Modules.transitive_callers(others, repos ++ @effects)
    acting = names(reaching) ++ repos ++ @effects

    candidates =
      for info <- reaching,
          info.module not in repos and not Modules.web?(info),
          Enum.all?(info.imports, fn {m, f, _} -> m not in repos or f in @inserts end),
          clauses = Definitions.clauses(info.module),
          makes_up_rows?(clauses, schemas),
          only_inserts?(clauses, repos, acting -- [info.module]),
          not Keyword.has_key?(info.module.module_info(:attributes), :behaviour),
          do: info.module

    callers = Enum.reject(others, &String.starts_with?(inspect(&1.module), "Mix.Tasks."))
    names(machina) ++ uncalled(candidates, callers)
  end

  defp names(modules), do: Enum.map(modules, & &1.module)

  defp uncalled([], _callers), do: []

  defp uncalled(candidates, callers) do
    called =
      for info <- callers,
          info.module not in candidates,
          {module, _, _} <- info.imports,
          module in candidates,
          do: module

    if called == [], do: candidates, else: uncalled(candidates -- called, callers)
  end

  # Each of these signs also occurs in contexts, so it takes two.
  defp makes_up_rows?(clauses, schemas) do
    calls = for {{:., _, [m, f]}, _, _} when is_atom(m) <- Definitions.forms(clauses), do: {m, f}

    signs = [
      Enum.any?(clauses, &template?(&1, schemas)),
      Enum.any?(clauses, &optional_attributes?/1),
      Enum.any?(calls, &(&1 in @merges)),
      Enum.any?(calls, fn {m, f} -> f == :unique_integer or inspect(m) =~ ~r/\AFaker\b/ end)
    ]

    Enum.count(signs, & &1) >= 2
  end

  # Such as `def build(:user), do: %User{name: "Ann"}`.
  defp template?(%{parameters: parameters, body: body}, schemas) do
    is_atom(List.first(parameters)) and
      Enum.any?(for {:%, _, [name, _]} <- Macro.prewalker(body), do: name in schemas)
  end

  defp optional_attributes?(%{body: {:super, _, [_ | _] = arguments}}),
    do: List.last(arguments) == [] or match?({:%{}, _, []}, List.last(arguments))

  defp optional_attributes?(_clause), do: false

  defp only_inserts?(clauses, repos, acting) do
    actions = Enum.map(clauses, &actions(&1, repos, acting))

    Enum.any?(actions, &(&1 != [])) and
      Enum.all?(actions, &(&1 == [:asserted] or Enum.uniq(&1) in [[], [:insert]]))
  end

  # An asserted call is one that must succeed: `{:ok, user} = Accounts.register(attrs)`.
  defp actions(clause, repos, acting) do
    forms = Definitions.forms([clause])
    asserted = for {:=, _, [{:ok, _}, call]} <- forms, do: call

    for {{:., _, [m, f]}, _, arguments} = call <- forms,
        may_act?(m, f, arguments, acting) do
      cond do
        m in repos and (f != :insert or call in asserted) -> :insert
        call in asserted -> :asserted
        true -> :other
      end
    end
  end

  defp may_act?(module, function, arguments, acting) do
    (module in acting or (not is_atom(module) and arguments != [])) and
      not String.ends_with?(Atom.to_string(function), ["preload", "changeset"])
  end
end
