defmodule Netsplit.Record.Arguments do
  @moduledoc "Prepares the arguments of a recorded call for another node, and for a race file."

  alias Netsplit.Actions.{Records, Source}
  alias Netsplit.Record.{Actions, Preloads}
  alias Netsplit.Replay
  alias Netsplit.Replay.{Built, Row, Times}

  @uuid_regex ~r/[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/
  @inspect_options [limit: :infinity, printable_limit: :infinity]
  @max_source_bytes 20_000

  @doc """
  Replaces each loaded Ecto struct by a reference to its row, so that the replayed call loads it
  as its real caller would. Virtual fields, and the associations that `Preloads` cannot load again,
  keep their recorded values. Columns do not: a test's struct is often stale, and its old value
  would hide the other call's write in a serial order.
  """
  @spec to_row_references(list, module) :: list
  def to_row_references(args, repo),
    do:
      args |> Enum.map(&Actions.recipe_or_term/1) |> Replay.map_structs(&row_reference(&1, repo))

  defp row_reference(%schema{__meta__: %{state: :loaded, prefix: prefix}} = struct, repo) do
    key = for field <- schema.__schema__(:primary_key), do: {field, Map.fetch!(struct, field)}
    options = if prefix, do: [prefix: prefix], else: []

    row = %Row{repo: repo, schema: schema, key: key, options: options}
    quiet = [log: false, telemetry_event: nil]

    case key != [] &&
           (Records.reload_plan(struct, key) || repo.get_by(schema, key, options ++ quiet)) do
      {ash, kept} ->
        %{row | ash: ash, kept: kept}

      %{} = stored ->
        kept = Enum.reject(Map.to_list(struct), fn {k, v} -> Map.get(stored, k) == v end)
        kept = Keyword.drop(kept, [:__meta__ | schema.__schema__(:query_fields)])
        row = Preloads.plan(%{row | kept: kept}, struct)
        %{row | kept: Enum.map(kept, &parent_reference(&1, row))}

      _ ->
        struct
    end
  catch
    # The Repo requires an option, such as a tenant, or the key is nil.
    _, _ -> struct
  end

  defp row_reference(struct, _repo), do: struct

  # A parent that cannot be preloaded, as when it has a virtual field set, is loaded by its key.
  defp parent_reference({field, %{__meta__: _} = value}, row) do
    planned? = Enum.any?(row.preloads, &match?({{^field, _}, _}, &1))
    parent? = is_struct(row.schema.__schema__(:association, field), Ecto.Association.BelongsTo)
    {field, if(parent? and not planned?, do: row_reference(value, row.repo), else: value)}
  end

  defp parent_reference(pair, _row), do: pair

  @doc """
  Returns the call's arity, or nil for an Ash action, which is recorded as one `Built` argument.
  """
  @spec arity(list) :: arity | nil
  def arity([%Built{module: Ash}]), do: nil
  def arity(args), do: length(args)

  @doc "The tables from which detached arguments are loaded."
  @spec referenced_tables(term) :: [String.t()]
  def referenced_tables(%Row{schema: schema, options: options} = row) do
    own =
      for table <- [schema.__schema__(:source) | Preloads.tables(schema, row.preloads)],
          do: Enum.join(List.wrap(options[:prefix]) ++ [table], ".")

    Enum.uniq(own ++ referenced_tables(row.kept))
  rescue
    # The schema is not Ecto's.
    _ -> []
  end

  def referenced_tables(%{} = map), do: referenced_tables(Map.values(map))

  def referenced_tables([head | tail]),
    do: Enum.uniq(referenced_tables(head) ++ referenced_tables(tail))

  def referenced_tables(tuple) when is_tuple(tuple), do: referenced_tables(Tuple.to_list(tuple))
  def referenced_tables(_leaf), do: []

  @doc "Whether the term is valid on another node: it contains no pid, port or reference."
  @spec portable?(term) :: boolean
  def portable?(args), do: not Enum.any?(leaves(args, []), &(is_pid(&1) or opaque?(&1)))

  defp opaque?(term), do: is_port(term) or is_reference(term)

  @doc "The anonymous functions in a term, and those that they have captured."
  @spec closures(term) :: [function]
  def closures(term) do
    for fun <- leaves(term, []), is_function(fun), Function.info(fun)[:type] == :local, do: fun
  end

  @doc "Returns the distinct atoms in a term, to search them for module names."
  @spec atoms(term) :: [atom]
  def atoms(term), do: for(leaf <- leaves(term, []), is_atom(leaf), uniq: true, do: leaf)

  @doc "The integers and UUIDs among the arguments, any of which may identify a row."
  @spec identifiers(term) :: [String.t()]
  def identifiers(args), do: args |> leaves([]) |> Enum.flat_map(&as_identifier/1) |> Enum.uniq()

  defp as_identifier(n) when is_integer(n), do: [Integer.to_string(n)]
  defp as_identifier(<<_::binary-36>> = text), do: if(text =~ @uuid_regex, do: [text], else: [])

  defp as_identifier(<<d, _::binary>> = t) when d in ?1..?9 and byte_size(t) < 20,
    do: if_integer_string(t)

  defp as_identifier(_), do: []

  defp if_integer_string(text), do: if(match?({_, ""}, Integer.parse(text)), do: [text], else: [])

  defp leaves(%Row{} = row, acc), do: leaves(row.key, acc)
  defp leaves(%struct{}, acc) when struct in [Date, DateTime, NaiveDateTime, Regex], do: acc
  defp leaves(%{} = map, acc), do: leaves(Map.to_list(map), acc)
  defp leaves([head | tail], acc), do: leaves(tail, leaves(head, acc))
  defp leaves(tuple, acc) when is_tuple(tuple), do: leaves(Tuple.to_list(tuple), acc)
  defp leaves(f, acc) when is_function(f), do: leaves(elem(Function.info(f, :env), 1), [f | acc])
  defp leaves(leaf, acc), do: [leaf | acc]

  @doc """
  Prints a list's items as Elixir source, or returns nil if one is unprintable or the text is too
  long. A time becomes `\\0KIND TEXT\\0`, which the CLI rewrites relative to the recording time.
  """
  @spec source(list) :: String.t() | nil
  def source(list) do
    text = String.replace(items_source(list), Netsplit.Files.layout().mirror <> "/", "/")
    if byte_size(text) <= @max_source_bytes, do: text
  catch
    _, _ -> nil
  end

  # Printing a large upload would take minutes and gigabytes.
  defp to_source(data) when byte_size(data) > @max_source_bytes, do: throw(:no_source)

  defp to_source(%Row{} = row) do
    if row.kept == [],
      do: load_source(row),
      else: "%{#{load_source(row)} | #{pairs_source(row.kept)}}"
  end

  defp to_source(%Built{} = built), do: Source.print_pipeline(built, &to_source/1)

  defp to_source(%struct{calendar: Calendar.ISO, year: year} = value)
       when struct in [Date, NaiveDateTime, DateTime] and year in 0..9999,
       do: marker_source(Times.marker(value))

  defp to_source(%Date.Range{first: first, last: last, step: step}),
    do: "Date.range(#{items_source([first, last, step])})"

  defp to_source(%struct{} = value) when struct in [Time, Regex, Range], do: inspect(value)
  defp to_source(%MapSet{} = set), do: "MapSet.new(#{to_source(MapSet.to_list(set))})"

  defp to_source(%struct{} = value) do
    default = struct.__struct__()
    fields = Enum.reject(Map.to_list(value), fn {k, v} -> Map.fetch(default, k) == {:ok, v} end)
    text = "%#{inspect(struct)}{#{pairs_source(Keyword.delete(fields, :__meta__))}}"
    if fields[:__meta__], do: "Ecto.put_meta(#{text}, state: :loaded)", else: text
  end

  defp to_source(%{} = map), do: "%{#{pairs_source(Map.to_list(map))}}"
  defp to_source(tuple) when is_tuple(tuple), do: "{#{items_source(Tuple.to_list(tuple))}}"

  defp to_source(list) when length(list) >= 0,
    do: "[#{if Keyword.keyword?(list), do: pairs_source(list), else: items_source(list)}]"

  defp to_source(fun) when is_function(fun) do
    if Function.info(fun, :type) == {:type, :external}, do: inspect(fun), else: throw(:no_source)
  end

  defp to_source(term) when is_atom(term) or is_number(term) or is_bitstring(term) do
    marker = Times.marker(term)
    if marker, do: marker_source(marker), else: inspect(term, @inspect_options)
  end

  defp to_source(_), do: throw(:no_source)

  defp marker_source(%{kind: kind, text: text}), do: "\0#{kind} #{text}\0"

  defp load_source(%Row{preloads: [_ | _]} = row) do
    stored = load_source(%{row | preloads: []})

    "#{inspect(row.repo)}.preload(#{stored}, #{preloads_source(row.preloads)}, in_parallel: false)"
  end

  defp load_source(%Row{ash: nil} = row) do
    options = if row.options == [], do: "", else: ", " <> pairs_source(row.options)
    "#{inspect(row.repo)}.get_by!(#{inspect(row.schema)}, #{to_source(row.key)}#{options})"
  end

  defp load_source(%Row{} = row) do
    id = with [{_, value}] <- row.key, do: value
    "Ash.get!(#{inspect(row.schema)}, #{to_source(id)}, #{pairs_source(row.ash)})"
  end

  defp preloads_source({query, nested}),
    do: "{#{Preloads.query_source(query)}, #{preloads_source(nested)}}"

  defp preloads_source(preloads) do
    pairs =
      for {field, how} <- preloads,
          do: "#{Macro.inspect_atom(:key, field)} #{preloads_source(how)}"

    "[#{Enum.join(pairs, ", ")}]"
  end

  defp items_source(list), do: Enum.map_join(list, ", ", &to_source/1)

  defp pairs_source(list) do
    if Keyword.keyword?(list),
      do:
        Enum.map_join(list, ", ", fn {k, v} ->
          "#{Macro.inspect_atom(:key, k)} #{to_source(v)}"
        end),
      else: Enum.map_join(list, ", ", fn {k, v} -> "#{to_source(k)} => #{to_source(v)}" end)
  end
end
