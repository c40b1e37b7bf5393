defmodule Netsplit.Actions.Results do
  @moduledoc "Simplifies the results of Ash actions by removing changesets and stack traces."

  @error_classes [Ash.Error.Invalid, Ash.Error.Forbidden, Ash.Error.Framework, Ash.Error.Unknown]
  @internal_fields [:__metadata__, :__order__, :__lateral_join_source__]

  @doc """
  Returns the name and field of the first error in an Ash error result, or nil for other results.
  """
  @spec error_summary(term) :: String.t() | nil
  def error_summary({:error, %class{errors: errors}})
      when class in [Ash.Changeset | @error_classes],
      do: describe_first_error(errors)

  def error_summary(%{__struct__: Ash.BulkResult, status: :error, errors: errors}),
    do: describe_first_error(errors)

  def error_summary(_result), do: nil

  defp describe_first_error(errors) do
    case leaf_errors(errors) do
      [error | _] -> Enum.join([error_name(error) | List.wrap(error_field(error))], " ")
      [] -> "error"
    end
  end

  @doc "Simplifies an Ash struct for comparison and display. Returns other structs unchanged."
  @spec plain(struct) :: term
  def plain(%class{errors: errors}) when class in [Ash.Changeset | @error_classes],
    do: %{__struct__: class, errors: Enum.map(leaf_errors(errors), &error_text/1)}

  # Return a tagged tuple, so that a failed bulk action is recognised like any other failure.
  def plain(%{__struct__: Ash.BulkResult, status: status, records: records, errors: errors}) do
    cond do
      status != :success -> {status, Enum.map(leaf_errors(errors), &error_text/1)}
      records == [] -> {:no_records, []}
      true -> {:ok, records || []}
    end
  end

  def plain(%{__struct__: Ash.CiString, string: string}), do: string
  def plain(%{__struct__: Ash.NotLoaded}), do: %{__struct__: Ecto.Association.NotLoaded}

  def plain(%{__struct__: Ash.Notifier.Notification} = notification),
    do: Map.take(notification, [:__struct__, :resource, :data])

  def plain(%{__metadata__: _, __order__: _} = record), do: Map.drop(record, @internal_fields)
  def plain(struct), do: struct

  defp leaf_errors(%class{errors: errors}) when class in [Ash.Changeset | @error_classes],
    do: leaf_errors(errors)

  defp leaf_errors(%_{} = error), do: [error]
  defp leaf_errors(errors) when is_list(errors), do: Enum.flat_map(errors, &leaf_errors/1)
  defp leaf_errors(_other), do: []

  defp error_text(error) do
    message =
      Enum.find(
        [Map.get(error, :message), Map.get(error, :error)],
        error_name(error),
        &is_binary/1
      )

    message =
      for {key, value} when is_atom(value) or is_number(value) <- Map.get(error, :vars) || [],
          reduce: message,
          do: (text -> String.replace(text, "%{#{key}}", to_string(value)))

    Enum.join(List.wrap(error_field(error)) ++ [message], ": ")
  end

  defp error_name(%module{}), do: module |> inspect() |> String.split(".") |> List.last()

  defp error_field(%{field: field}) when is_atom(field), do: field
  defp error_field(_error), do: nil
end
