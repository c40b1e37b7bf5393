defprotocol(Jason.Encoder, do: def(encode(value, options)))
defmodule Jason.EncodeError, do: defexception(message: "invalid byte")

defmodule Jason do
  def encode_to_iodata!(value), do: :jiffy.encode(Postgrex.Types.json(value), [:use_nil])
end

defmodule Postgrex.Types do
  @moduledoc "Parameters and results in PostgreSQL's binary format. Like Postgrex, it converts nothing."

  def encode(_type, nil), do: :null
  def encode(type, value) when type in [:text, :bytea] and is_binary(value), do: value
  def encode(:int4, value) when value in -0x80000000..0x7FFFFFFF, do: <<value::32>>

  def encode(:int8, value) when value in -0x8000000000000000..0x7FFFFFFFFFFFFFFF,
    do: <<value::64>>

  def encode(:float8, value) when is_number(value), do: <<value::float>>

  def encode(:timestamp, %NaiveDateTime{} = time),
    do: <<NaiveDateTime.diff(time, ~N[2000-01-01 00:00:00], :microsecond)::64>>

  def encode(:jsonb, value), do: IO.iodata_to_binary([1, Jason.encode_to_iodata!(value)])
  def encode(:_text, values) when is_list(values), do: array(:text, 25, values)
  def encode(:_int8, values) when is_list(values), do: array(:int8, 20, values)

  def encode(type, value),
    do: raise(DBConnection.EncodeError, "expected #{type}, got #{inspect(value)}")

  def decode({_type, :null}), do: nil
  def decode({:void, _}), do: :void
  def decode({:bool, value}), do: value == "1"
  def decode({type, value}) when type in [:int4, :int8], do: String.to_integer(value)
  def decode({type, value}) when type in [:text, :name, :bytea], do: value
  def decode({:jsonb, <<1, json::binary>>}), do: :jiffy.decode(json, [:return_maps, :use_nil])

  defp array(type, oid, values) do
    items = for value <- values, item = encode(type, value), do: [<<byte_size(item)::32>>, item]
    IO.iodata_to_binary([<<1::32, 0::32, oid::32, length(values)::32, 1::32>>, items])
  end

  # Accepts and rejects what Jason does.
  def json(%DateTime{} = time), do: DateTime.to_iso8601(time)
  def json(list) when is_list(list), do: Enum.map(list, &json/1)
  def json(value) when is_atom(value) or is_number(value), do: value

  def json(text) when is_binary(text),
    do: if(String.valid?(text), do: text, else: raise(Jason.EncodeError))

  def json(map) when is_map(map) and not is_struct(map),
    do: Map.new(map, fn {key, value} -> {json(to_string(key)), json(value)} end)

  def json(%{__struct__: Ecto.Association.NotLoaded}), do: raise("cannot encode association")
  def json(value), do: raise(Protocol.UndefinedError, protocol: Jason.Encoder, value: value)
end
