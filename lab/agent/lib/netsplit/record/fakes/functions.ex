defmodule Netsplit.Record.Fakes.Functions do
  @moduledoc "Statically analyses the side effects of a fake's functions."

  alias Netsplit.Race.Operations
  alias Netsplit.Record.Modules

  @typedoc """
  `acts?`: may have a side effect, such as a message or a state change. `pure?`: has none, and
  reads no state. `only_ok?`: every clause ends in `:ok`.
  """
  @type facts :: %{acts?: boolean, pure?: boolean, only_ok?: boolean}

  # A module that implements a behaviour of these frameworks is application code, never a fake.
  @framework_namespaces ~w(Ecto Postgrex DBConnection Plug Phoenix Oban Ash Spark Absinthe)
  @non_fake_exports [__schema__: 1, __adapter__: 0, __mock_for__: 0, __protocol__: 1, spark_is: 0]
  # What `Postgrex.Types.define/3` generates. Such a module may reach its Repo through any setting.
  @postgrex_types_exports [encode_params: 2, decode_rows: 3]
  @lifecycle_functions ~w(start start_link stop init terminate code_change handle_call handle_cast handle_info
                handle_continue behaviour_info)a
  @pure_applications [:elixir, :stdlib, :crypto, :logger, :decimal]
  @stateful_modules [Process, Application, System, File, :application]

  @doc "Returns the functions that may imitate a provider. Schemas, plugs and the like have none."
  @spec analyze(binary) :: [{{atom, arity}, facts}]
  def analyze(beam) do
    {:ok, {module, chunks}} = :beam_lib.chunks(beam, [:exports, :attributes])
    exports = chunks[:exports]
    behaviours = chunks[:attributes] |> Keyword.get_values(:behaviour) |> Enum.concat()

    names =
      cond do
        Modules.web?(%{exports: exports}) or Enum.any?(@non_fake_exports, &(&1 in exports)) ->
          []

        @postgrex_types_exports -- exports == [] ->
          []

        Enum.any?(behaviours, &(hd(String.split(inspect(&1), ".")) in @framework_namespaces)) ->
          []

        {:__ex_unit__, 0} in exports ->
          Enum.flat_map(behaviours, & &1.behaviour_info(:callbacks))

        true ->
          for {f, _} = one <- exports,
              Modules.ordinary_name?(f),
              f not in @lifecycle_functions,
              do: one
      end

    for [_ | _] <- [names],
        {:ok, forms} <- [Netsplit.Rewrite.forms(beam)],
        {:function, _, name, arity, clauses} <- forms,
        {name, arity} in names do
      uses =
        for {m, f} <- Modules.remote_calls(forms, {name, arity}), do: call_effect(m, f, module)

      only_ok? = Enum.all?(clauses, &match?({:atom, _, :ok}, List.last(elem(&1, 4))))
      pure? = Enum.all?(uses, &is_nil/1)
      {{name, arity}, %{acts?: :acts in uses, pure?: pure?, only_ok?: only_ok?}}
    end
  end

  defp call_effect(module, :__struct__, module), do: nil

  defp call_effect(module, name, _fake) do
    cond do
      Operations.hook(module, name) == :shared ->
        if Operations.describe(module, name, []).effect == :read, do: :reads, else: :acts

      module in [:erlang, Process] and name in [:put, :send, :send_after] ->
        :acts

      module in @stateful_modules or {module, name} == {:erlang, :get} ->
        if module == File, do: :acts, else: :reads

      module == :erlang or Application.get_application(module) in @pure_applications ->
        nil

      true ->
        :acts
    end
  end
end
