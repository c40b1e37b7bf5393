defmodule Netsplit.Actions.Records do
  @moduledoc """
  Reloads an Ash record as its caller loaded it: in the same tenant, and with the same
  relationships, aggregates and calculations, since an action may depend on them.
  """

  @compile {:no_warn_undefined, [Ash, Ash.Expr, Ash.Resource.Info, Ash.ToTenant]}

  alias Ash.Resource.Info
  alias Netsplit.Actions

  @doc """
  Returns `{options, fields}`: the options for reloading the record with `get/3`, and the fields
  that a reload would lose. Returns nil if the struct is not a stored Ash record, or if the
  primary read action is missing or does not find it.
  """
  @spec reload_plan(struct, keyword) :: {keyword, keyword} | nil
  def reload_plan(%resource{} = record, key) do
    with true <- Actions.sql_resource?(resource),
         options = [authorize?: false, tenant: tenant(record), load: load_option(record)],
         options = Enum.reject(options, &(elem(&1, 1) in [nil, []])),
         %{} = stored <- get(resource, key, options) do
      kept =
        for {field, value} <- Map.from_struct(record),
            loaded?(value) and Info.attribute(resource, field) == nil,
            not loaded?(Map.get(stored, field)) or
              (field in [:calculations, :aggregates] and value != %{}),
            do: {field, value}

      {options, kept}
    else
      _ -> nil
    end
  catch
    _, _ -> nil
  end

  @spec get(module, keyword, keyword) :: struct | nil
  def get(resource, key, options), do: Ash.get!(resource, key, [error?: false] ++ options)

  defp tenant(%resource{__metadata__: %{tenant: tenant}}) when tenant != nil,
    do: Ash.ToTenant.to_tenant(tenant, resource)

  defp tenant(%resource{} = record) do
    case Info.multitenancy_strategy(resource) do
      :attribute -> Map.get(record, Info.multitenancy_attribute(resource))
      :context -> record.__meta__.prefix
      nil -> nil
    end
  end

  defp load_option(%resource{} = record) do
    had? = &loaded?(Map.get(record, &1.name, %{__struct__: Ash.NotLoaded}))

    values =
      Info.aggregates(resource) ++
        Enum.filter(Info.calculations(resource), &reloadable_calculation?/1)

    related =
      for relationship <- Info.relationships(resource),
          had?.(relationship) and Map.get(relationship, :manual) == nil,
          Actions.sql_resource?(relationship.destination) do
        case Enum.flat_map(
               Enum.take(List.wrap(Map.get(record, relationship.name)), 1),
               &load_option/1
             ) do
          [] -> relationship.name
          inner -> {relationship.name, inner}
        end
      end

    Enum.sort_by(for(value <- values, had?.(value), do: value.name) ++ related, &is_tuple/1)
  end

  # Only expressions without arguments or an actor can be reloaded. Other calculations need input
  # that the record lacks, or run code that may call a mock.
  defp reloadable_calculation?(%{
         calculation: {Ash.Resource.Calculation.Expression, options},
         arguments: []
       }),
       do: not Ash.Expr.template_references_actor?(options[:expr])

  defp reloadable_calculation?(_calculation), do: false

  defp loaded?(%struct{}), do: struct not in [Ash.NotLoaded, Ash.ForbiddenField]
  defp loaded?(_value), do: true
end
