defmodule Netsplit.Race.Term do
  @moduledoc "Turns a term into the JSON form that `lab/history/race.ts` describes as `Term`."

  @times [DateTime, NaiveDateTime, Time]
  @longest_string 2_000

  @spec encode(term) :: term
  def encode(%struct{calendar: Calendar.ISO, year: year} = time)
      when struct in @times and year in 0..9999 do
    %{opaque: "time", iso: struct.to_iso8601(time)}
  end

  def encode(%struct{}) when struct in @times, do: %{opaque: "time"}
  def encode(%MapSet{} = set), do: %{set: Enum.map(set, &encode/1)}
  def encode(%Date{} = date), do: %{text: inspect(date)}
  def encode(%{__struct__: Decimal} = decimal), do: %{text: inspect(decimal)}
  def encode(%{__struct__: Ecto.Association.NotLoaded}), do: %{opaque: "not loaded"}

  def encode(%{__struct__: Ecto.Changeset, errors: errors}),
    do: %{struct: "Ecto.Changeset", map: [[encode(:errors), encode(Keyword.keys(errors))]]}

  def encode(%struct{} = map) do
    case Netsplit.Actions.Results.plain(map) do
      %^struct{} = plain ->
        fields = Map.drop(plain, [:__struct__, :__meta__, :__exception__])
        Map.put(encode(fields), :struct, inspect(struct))

      other ->
        encode(other)
    end
  end

  def encode(%{} = map), do: %{map: for({key, value} <- map, do: [encode(key), encode(value)])}
  def encode(tuple) when is_tuple(tuple), do: %{tuple: encode(Tuple.to_list(tuple))}
  def encode([]), do: []
  def encode([head | tail]) when is_list(tail), do: [encode(head) | encode(tail)]
  def encode([head | tail]), do: [encode(head), %{text: "|"}, encode(tail)]

  def encode(integer) when is_integer(integer) and abs(integer) < 9_007_199_254_740_992,
    do: integer

  def encode(number) when is_number(number), do: %{text: to_string(number)}
  def encode(pid) when is_pid(pid) or is_port(pid), do: %{opaque: "pid"}
  def encode(reference) when is_reference(reference), do: %{opaque: "reference"}
  def encode(function) when is_function(function), do: %{opaque: "function"}

  def encode(atom) when is_atom(atom) do
    if atom in nodes(), do: %{opaque: "node"}, else: %{atom: inspect(atom)}
  end

  def encode(bits) when is_bitstring(bits) do
    cond do
      byte_size(bits) > @longest_string -> %{text: "<<#{byte_size(bits)} bytes, #{hash(bits)}>>"}
      is_binary(bits) and String.valid?(bits) -> bits
      true -> %{text: inspect(bits, limit: :infinity)}
    end
  end

  defp hash(bits), do: :erlang.phash2(bits, 4_294_967_296)
  defp nodes, do: [node() | Node.list()]
end
