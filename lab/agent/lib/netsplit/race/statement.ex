defmodule Netsplit.Race.Statement do
  @moduledoc """
  Describes an SQL statement by its verb and tables, without its values.

  The SQL text does not show writes made by functions or triggers. The server reports those, and
  `changed/2` adds them.
  """

  alias Netsplit.Race.Operations

  # Comments, strings, dollar-quoted strings, names with their schema, and punctuation.
  @token_pattern ~S"""
  --[^\n]*+
  | (?<comment>/\*(?:[^*/]++|\*(?!/)|/(?!\*)|(?&comment))*+\*/)
  | [eE]'(?:[^'\\]++|\\.|'')*+'
  | '[^']*+'
  | (?<quote>\$(?:[a-zA-Z_]\w*+)?\$).*?\k<quote>
  | (?<name>(?:"[^"]*+")++|[a-zA-Z_\x80-\xff][\w$\x80-\xff]*+)(?:\.(?&name))*+
  | [(),;]
  """

  # These functions use `FROM` without a table, as in `EXTRACT(day FROM at)`.
  @functions_with_from ~w(extract substring trim overlay)
  @max_source_bytes 2_000

  @spec describe(String.t()) :: Operations.description()
  def describe(sql) do
    tokens = tokens(sql)
    verb = tokens |> Enum.find("SQL", &(&1 != "(")) |> String.upcase()
    {writes, reads} = Enum.split_with(tables(tokens), &(elem(&1, 0) != :read))
    source = for {_, table} <- Enum.take(reads, 1), do: table

    {effect, words} =
      cond do
        writes != [] -> {:write, Tuple.to_list(hd(writes))}
        Enum.any?(tokens, &advisory_lock_function?/1) -> {:lock, [verb, "advisory lock"]}
        lock = row_lock(tokens) -> {:lock, [verb] ++ source ++ [lock]}
        verb in ~w(SELECT WITH SHOW VALUES TABLE) -> {:read, [verb | source]}
        true -> {:message, [verb]}
      end

    tables = for {_, table} <- writes ++ reads, uniq: true, do: table
    label = Enum.join(words, " ")
    step = %{store: :sql, effect: effect, label: label, target: nil, tables: tables}
    unlocks? = Enum.any?(tokens, &String.contains?(&1, "pg_advisory_unlock"))
    if unlocks?, do: Map.put(step, :unlocks, true), else: step
  end

  @doc "Adds a read's SQL from `FROM` onwards, which shows the columns it filters on."
  @spec with_source(description, String.t()) :: description when description: map
  def with_source(%{effect: effect} = step, sql) do
    with true <- effect in [:read, :lock],
         [selected, rest] when byte_size(rest) <= @max_source_bytes <-
           String.split(sql, " FROM ", parts: 2),
         true <- String.valid?(sql) do
      # The select list matters only if it may have an aggregate.
      Map.put(step, :source, if(selected =~ "(", do: sql, else: "FROM " <> rest))
    else
      _ -> step
    end
  end

  @doc """
  Marks the statement as a write to `tables`. An empty list means that the tables are unknown.
  """
  @spec changed(description, [String.t()]) :: description when description: map
  def changed(%{effect: :write} = step, tables),
    do: %{step | tables: Enum.uniq(step.tables ++ tables)}

  def changed(step, tables) do
    what = if tables == [], do: "", else: " " <> Enum.join(tables, ", ")
    changed(%{step | effect: :write, label: "#{step.label} (writes#{what})"}, tables)
  end

  # Unquoted names are in lower case, so a quoted one is never taken for a keyword.
  defp tokens(sql) do
    for [token] <- Regex.scan(token_regex(), sql, capture: :first),
        not String.starts_with?(token, ["--", "/*", "'", "e'", "E'", "$"]),
        do: if(token =~ "\"", do: token, else: String.downcase(token, :ascii))
  end

  defp token_regex do
    with nil <- :persistent_term.get(__MODULE__, nil),
         do: tap(Regex.compile!(@token_pattern, "xs"), &:persistent_term.put(__MODULE__, &1))
  end

  defp tables(tokens) do
    named = for [name, "as", next] <- triples(tokens), next in ~w[( materialized not], do: name
    for {verb, table} <- table_accesses(tokens), table not in named, do: {verb, unquoted(table)}
  end

  defp triples(tokens), do: Enum.chunk_every(tokens, 3, 1, :discard)

  defp table_accesses([keyword, "only" | rest]), do: table_accesses([keyword | rest])

  defp table_accesses([verb, "or", _conflict | rest]) when verb in ~w(insert update),
    do: table_accesses([verb | rest])

  defp table_accesses(["replace", "into", table | rest]),
    do: [{"REPLACE", table} | table_accesses(rest)]

  defp table_accesses(["delete", "from", "only" | rest]),
    do: table_accesses(["delete", "from" | rest])

  defp table_accesses(["insert", "into", table | rest]),
    do: [{"INSERT", table} | table_accesses(rest)]

  defp table_accesses(["merge", "into", table | rest]),
    do: [{"MERGE", table} | table_accesses(rest)]

  defp table_accesses(["delete", "from", table | rest]),
    do: [{"DELETE", table} | table_accesses(rest)]

  defp table_accesses(["truncate", "table" | rest]), do: table_accesses(["truncate" | rest])

  defp table_accesses(["truncate", table | rest]),
    do: [{"TRUNCATE", table} | table_accesses(rest)]

  defp table_accesses([word, "update" | rest]) when word in ~w(for key do then),
    do: table_accesses(rest)

  defp table_accesses(["distinct", "from" | rest]), do: table_accesses(rest)

  defp table_accesses(["update", table | rest]) do
    if "set" in Enum.take(rest, 3),
      do: [{"UPDATE", table} | table_accesses(rest)],
      else: table_accesses(rest)
  end

  defp table_accesses([function, "(" | rest]) when function in @functions_with_from,
    do: table_accesses(Enum.drop_while(rest, &(&1 != ")")))

  defp table_accesses([word, table | rest])
       when word in ~w(from join) and table not in ~w[( lateral] do
    if match?(["(" | _], rest),
      do: table_accesses(rest),
      else: [{:read, table} | table_accesses(rest)]
  end

  defp table_accesses([_ | rest]), do: table_accesses(rest)
  defp table_accesses([]), do: []

  defp unquoted(name),
    do: name |> String.replace("\"", "") |> String.replace_prefix("public.", "")

  defp advisory_lock_function?(token), do: token =~ ~r/^(pg_catalog\.)?pg_(try_)?advisory_/

  defp row_lock(["for", "update" | _]), do: "FOR UPDATE"
  defp row_lock(["for", "no", "key", "update" | _]), do: "FOR NO KEY UPDATE"
  defp row_lock([_ | rest]), do: row_lock(rest)
  defp row_lock([]), do: nil
end
