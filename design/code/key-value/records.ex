defmodule MyApp.Thing do
  @moduledoc """
  DynamoDB items with optimistic locking: a save based on a stale version is rejected, so no
  update is lost. Keep data that must change atomically under one key.

  The table `thing` has the key `id`, a string.
  """

  alias ExAws.Dynamo

  @doc "Returns `{data, version}` or nil. Atoms and map keys come back as strings."
  def fetch(id) do
    # Without `consistent_read` the result may be a second stale.
    request = Dynamo.get_item("thing", %{id: text(id)}, consistent_read: true)

    case ExAws.request!(request) do
      %{"Item" => item} -> {decode(item["data"]), decode(item["version"])}
      _none -> nil
    end
  end

  @doc """
  Saves if the version (0 for a new item) is unchanged: `{:ok, version}` or `{:error, reason}`.
  """
  def put(id, 0, data), do: put(id, 1, data, condition_expression: "attribute_not_exists(id)")

  def put(id, version, data) do
    condition = [
      condition_expression: "version = :seen",
      expression_attribute_values: [seen: version]
    ]

    put(id, version + 1, data, condition)
  end

  # After a timeout, read before you retry: the write may have succeeded.
  defp put(id, version, data, condition) do
    item = %{id: text(id), version: version, data: data}
    request = Dynamo.put_item("thing", item, condition)

    # If ExAws repeated a write whose reply was lost, that write would be reported as `:changed`.
    case ExAws.request(request, retries: [max_attempts: 1]) do
      {:ok, _response} -> {:ok, version}
      {:error, {"ConditionalCheckFailedException", _message}} -> {:error, :changed}
      {:error, reason} -> {:error, reason}
    end
  end

  # The library's decoder takes a map's key such as "S" or "M" for a type, and drops the others.
  defp decode(%{"M" => map}), do: Map.new(map, fn {key, value} -> {key, decode(value)} end)
  defp decode(%{"L" => list}), do: Enum.map(list, &decode/1)
  defp decode(value), do: Dynamo.Decoder.decode(value)

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
