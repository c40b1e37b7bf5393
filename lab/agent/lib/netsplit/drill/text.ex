defmodule Netsplit.Drill.Text do
  @moduledoc "Prints terms so that every node prints the same. `inspect/1` does not, for pids and maps."

  @scalar_structs [Date, Time, NaiveDateTime, DateTime, Decimal, Range, Regex]
  @max_length 300

  @spec put_labels(%{String.t() => String.t()}) :: :ok
  def put_labels(labels), do: :persistent_term.put(__MODULE__, labels)

  @doc "The label of each node, by its name."
  @spec labels() :: %{String.t() => String.t()}
  def labels, do: :persistent_term.get(__MODULE__)

  @spec node_label(node) :: String.t()
  def node_label(node) do
    name = Atom.to_string(node)
    :persistent_term.get(__MODULE__)[name] || hd(String.split(name, "@"))
  end

  @doc "Formats a pid with its creation number, which differs after each restart of the node."
  @spec pid(pid) :: String.t()
  def pid(pid) do
    encoded = :erlang.term_to_binary(pid)
    <<id::32, serial::32, creation::32>> = binary_part(encoded, byte_size(encoded), -12)
    "#{node_label(node(pid))}/#{id}.#{serial}.#{Integer.to_string(creation, 36)}"
  end

  @doc """
  Formats a registered name or group, keeping the identity of pids and references. A long name is
  shortened and ends in a hash.
  """
  @spec name(term) :: String.t()
  def name(term) do
    text = IO.iodata_to_binary(print(term, &opaque_with_id/1))
    if byte_size(text) > @max_length, do: "#{shorten(text)} #{digest(text)}", else: text
  end

  @doc "Formats a value in full, with placeholders for pids, references, ports and functions."
  @spec value(term) :: String.t()
  def value(term), do: IO.iodata_to_binary(print(term, &opaque_placeholder/1))

  @doc "Shortens a value for the report of a script. A pid shows its node, which is the same in each run."
  @spec shown(term) :: String.t()
  def shown(term), do: shorten(IO.iodata_to_binary(print(term, &opaque_with_node/1)))

  @doc "Whether a map is a struct that prints as one value, such as a date."
  @spec scalar_struct?(map) :: boolean
  def scalar_struct?(map), do: Map.get(map, :__struct__) in @scalar_structs

  @doc "Why a process or an expression failed, on one line."
  @spec failure(:error | :exit | :throw, term, Exception.stacktrace()) :: String.t()
  def failure(kind, reason, stack) do
    kind |> Exception.format_banner(reason, stack) |> String.trim_leading("** ") |> one_line()
  end

  @doc """
  Formats an exit reason: as an error if it has a stack trace, or else as a term such as
  `:normal`.
  """
  @spec exit_reason(term) :: String.t()
  def exit_reason({reason, [{_, _, _, location} | _] = stack}) when is_list(location),
    do: failure(:error, reason, stack)

  def exit_reason(reason), do: shorten(value(reason))

  @doc """
  Collapses an error to one line, without stack traces or the ids of pids, references and ports.
  """
  @spec one_line(String.t(), pos_integer) :: String.t()
  def one_line(text, longest \\ @max_length) do
    text
    |> String.split("\n")
    |> Enum.reject(&(&1 =~ ~r/^\s{4,}(\(\w+ [^)]*\) |\S+\.(exs?|erl):\d+: )/))
    |> Enum.flat_map(&String.split/1)
    |> Enum.join(" ")
    |> String.replace(~r/#(PID|Reference|Port)<[\d.]+>/, "#\\1<>")
    |> String.replace("** ", "")
    |> shorten(longest)
  end

  @spec shorten(String.t(), pos_integer) :: String.t()
  def shorten(text, longest \\ @max_length) do
    case String.split_at(text, longest) do
      {_, ""} -> text
      {start, _} -> start <> "…"
    end
  end

  @spec digest(iodata) :: String.t()
  def digest(data), do: data |> :erlang.md5() |> binary_part(0, 8) |> Base.encode16(case: :lower)

  defp print(%struct{} = term, _opaque) when struct in @scalar_structs, do: inspect(term)

  defp print(%MapSet{} = set, opaque),
    do: ["MapSet.new([", join_sorted(MapSet.to_list(set), &print(&1, opaque)), "])"]

  defp print(%struct{} = map, opaque),
    do: [
      ?%,
      inspect(struct),
      ?{,
      print_pairs(Map.drop(map, [:__struct__, :__meta__]), opaque),
      ?}
    ]

  defp print(%{} = map, opaque), do: ["%{", print_pairs(map, opaque), ?}]

  defp print(tuple, opaque) when is_tuple(tuple),
    do: [?{, print_items(Tuple.to_list(tuple), opaque), ?}]

  defp print(list, opaque) when is_list(list) do
    if Keyword.keyword?(list),
      do: [?[, Enum.map_intersperse(list, ", ", &print_keyword_pair(&1, opaque)), ?]],
      else: [?[, print_items(list, opaque), ?]]
  end

  defp print(term, _opaque) when is_atom(term) or is_number(term) or is_bitstring(term),
    do: inspect(term, limit: :infinity, printable_limit: :infinity)

  defp print(term, opaque), do: opaque.(term)

  defp print_items([], _opaque), do: []
  defp print_items([last], opaque), do: print(last, opaque)

  defp print_items([head | [_ | _] = tail], opaque),
    do: [print(head, opaque), ", ", print_items(tail, opaque)]

  defp print_items([head | tail], opaque), do: [print(head, opaque), " | ", print(tail, opaque)]

  defp print_pairs(map, opaque) do
    pairs = Map.to_list(map)

    if Keyword.keyword?(pairs),
      do: join_sorted(pairs, &print_keyword_pair(&1, opaque)),
      else:
        join_sorted(pairs, fn {key, value} ->
          [print(key, opaque), " => ", print(value, opaque)]
        end)
  end

  defp print_keyword_pair({key, value}, opaque),
    do: [Macro.inspect_atom(:key, key), ?\s, print(value, opaque)]

  defp join_sorted(items, print),
    do: items |> Enum.map(&IO.iodata_to_binary(print.(&1))) |> Enum.sort() |> Enum.join(", ")

  defp opaque_with_id(pid) when is_pid(pid), do: "#PID<#{pid(pid)}>"

  defp opaque_with_id(term),
    do: String.replace(opaque_placeholder(term), "<>", "<#{:erlang.phash2(term)}>")

  defp opaque_with_node(pid) when is_pid(pid), do: "#PID<on #{node_label(node(pid))}>"
  defp opaque_with_node(term), do: opaque_placeholder(term)

  defp opaque_placeholder(term) when is_pid(term), do: "#PID<>"
  defp opaque_placeholder(term) when is_reference(term), do: "#Reference<>"
  defp opaque_placeholder(term) when is_port(term), do: "#Port<>"
  defp opaque_placeholder(term) when is_function(term), do: "#Function<>"
end
