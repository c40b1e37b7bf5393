defmodule Netsplit.Outside.Answer do
  @moduledoc """
  Interprets an external provider's results. An HTTP response is `{:ok, %{status: _, body: _}}`.
  """

  @doc "Whether the result is an error, meaning that the call had no effect."
  @spec refusal?(term) :: boolean
  def refusal?({:ok, %{status: status}}) when is_integer(status), do: status >= 400
  def refusal?({:ok, %{status_code: status}}) when is_integer(status), do: status >= 400
  def refusal?(answer), do: Netsplit.Result.declined?(answer)

  @doc "Whether a lookup found nothing."
  @spec empty?(term) :: boolean
  def empty?({:ok, found}), do: empty?(found)
  def empty?(%{status: 404}), do: true
  def empty?(%{status: 200, body: body}), do: empty?(body)

  def empty?(%{} = page),
    do: Enum.filter(Map.values(page), &is_list/1) == [[]] and not has_id?(page)

  def empty?(answer), do: answer in [nil, false, [], :error, :not_found, {:error, :not_found}]

  @doc """
  Returns the ids of the objects a call created, except ids in `given`, the text of its arguments.
  """
  @spec created_ids(term, String.t()) :: [String.t()]
  def created_ids(answer, given), do: elem(map_ids(answer, given, []), 1)

  @doc "Returns the result with different ids, as a second creating call would get."
  @spec with_new_ids(term, String.t()) :: term
  def with_new_ids(answer, given), do: elem(map_ids(answer, given, []), 0)

  defp map_ids({:ok, id}, given, ids) when is_binary(id) do
    id? = id =~ ~r/\A(?=.*\d|(?!not|in|on|no)[a-z]{2,3}_)[\w-]+\z/
    {id, ids} = if id?, do: replace_id(id, given, ids), else: {id, ids}
    {{:ok, id}, ids}
  end

  defp map_ids({:ok, made}, given, ids) do
    {made, ids} = map_ids(made, given, ids)
    {{:ok, made}, ids}
  end

  defp map_ids(%{} = made, given, ids) do
    Enum.reduce(Map.to_list(made), {made, ids}, fn {key, value}, {all, ids} ->
      name = if is_atom(key) or is_binary(key), do: "#{key}", else: ""

      {value, ids} =
        cond do
          name in ~w(id uuid sid ref reference) -> replace_id(value, given, ids)
          name in ~w(body data) -> map_ids(value, given, ids)
          name =~ ~r/_(id|number)\z/ and not has_id?(made) -> replace_id(value, given, ids)
          true -> {value, ids}
        end

      {Map.put(all, key, value), ids}
    end)
  end

  defp map_ids(other, _given, ids), do: {other, ids}

  defp has_id?(map), do: is_map_key(map, :id) or is_map_key(map, "id")

  defp replace_id(id, given, ids) do
    if (is_binary(id) or is_integer(id)) and id != "" and not mentions_id?(given, to_string(id)),
      do: {next_id(id), [to_string(id) | ids]},
      else: {id, ids}
  end

  @doc "Whether `text`, a call's printed arguments, contains the id as a whole word."
  @spec mentions_id?(String.t(), String.t()) :: boolean
  def mentions_id?(text, id), do: id in String.split(text, ~r/[^\w-]+/)

  defp next_id(id) when is_integer(id), do: id + 1_000

  defp next_id(<<_::binary-8, "-", rest::binary-27>> = uuid),
    do: Base.encode16(binary_part(:erlang.md5(uuid), 0, 4), case: :lower) <> "-" <> rest

  defp next_id(id), do: id <> if(id =~ ~r/\A\d+\z/, do: "0", else: "b")
end
