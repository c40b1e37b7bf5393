defmodule Netsplit.Fence.SQLite.Script do
  @moduledoc "Finds the statements of SQLite that name a file: `ATTACH` and `VACUUM INTO`."

  @typedoc "A statement's text, split around the expression that gives the file's name."
  @type statement :: {head :: String.t(), file :: String.t(), tail :: String.t()}

  @typep token :: String.t()

  @doc "Splits a script into those statements, and the text between them."
  @spec split(String.t()) :: [statement | String.t()]
  def split(sql) do
    if sql =~ ~r/\b(attach|vacuum)\b/i do
      sql
      |> tokens()
      |> Enum.chunk_by(&(&1 == ";"))
      |> Enum.map(&parse/1)
      |> Enum.chunk_by(&is_binary/1)
      |> Enum.flat_map(&if(is_binary(hd(&1)), do: [Enum.join(&1)], else: &1))
    else
      [sql]
    end
  end

  @doc "The text of the first statement, if that names a file."
  @spec first(String.t()) :: String.t() | nil
  def first(sql) do
    case split(sql) do
      [{head, file, tail} | _] -> head <> file <> tail
      [text, {head, file, tail} | _] -> if empty?(text), do: head <> file <> tail
      _ -> nil
    end
  end

  @doc "The parameters, such as `?` or `:name`, once for each use."
  @spec parameters(String.t()) :: [String.t()]
  def parameters(sql), do: Enum.filter(tokens(sql), &parameter?/1)

  @doc "Replaces the `parameters/1` with these SQL literals."
  @spec inline(String.t(), [String.t()]) :: String.t()
  def inline(sql, literals) do
    {tokens, []} =
      Enum.map_reduce(tokens(sql), literals, fn token, rest ->
        if parameter?(token), do: {" #{hd(rest)} ", tl(rest)}, else: {token, rest}
      end)

    Enum.join(tokens)
  end

  @doc "Quotes a text for SQL."
  @spec literal(String.t()) :: String.t()
  def literal(text), do: "'#{String.replace(text, "'", "''")}'"

  @spec tokens(String.t()) :: [token]
  defp tokens(sql) do
    pattern = ~r{
      (?: '[^']*' )+ | (?: "[^"]*" )+ | (?: `[^`]*` )+ | \[ [^\]]* \]
      | [?:@]? [\w$\x80-\xff]+
      | \s+ | --[^\n]* | /\* .*? (?: \*/ | \z )
      | .
    }sx

    List.flatten(Regex.scan(pattern, sql))
  end

  @spec blank?(token) :: boolean
  defp blank?(token), do: String.starts_with?(token, ["--", "/*", " ", "\t", "\n", "\f", "\r"])

  @spec empty?(String.t()) :: boolean
  defp empty?(sql), do: Enum.all?(tokens(sql), &(&1 == ";" or blank?(&1)))

  @spec parameter?(token) :: boolean
  defp parameter?(token), do: String.starts_with?(token, ["?", ":", "@", "$"])

  @spec parse([token]) :: statement | String.t()
  defp parse(tokens) do
    case words(tokens) do
      ["ATTACH", "DATABASE" | _] -> parse_attach(tokens, "DATABASE")
      ["ATTACH" | _] -> parse_attach(tokens, "ATTACH")
      ["VACUUM" | _] -> parse_vacuum(tokens)
      _ -> Enum.join(tokens)
    end
  end

  @spec parse_attach([token], String.t()) :: statement | String.t()
  defp parse_attach(tokens, last_keyword) do
    {_, [_ | rest]} = split_at(tokens, last_keyword)

    case split_at(rest, "AS") do
      {_, []} -> Enum.join(tokens)
      {file, tail} -> {"ATTACH ", attached(file), " " <> Enum.join(tail)}
    end
  end

  @spec parse_vacuum([token]) :: statement | String.t()
  defp parse_vacuum(tokens) do
    case split_at(tokens, "INTO") do
      {head, [_ | file]} -> {"#{head} INTO ", Enum.join(file), ""}
      {_, []} -> Enum.join(tokens)
    end
  end

  # `ATTACH` reads a lone identifier as a string.
  @spec attached([token]) :: String.t()
  defp attached(tokens) do
    case Enum.reject(tokens, &blank?/1) do
      [<<mark, _, _::binary>> = name] when mark in ~c"\"`[" ->
        inner = binary_part(name, 1, byte_size(name) - 2)
        literal(if mark == ?[, do: inner, else: String.replace(inner, <<mark, mark>>, <<mark>>))

      [word] ->
        if word =~ ~r/\A(?!null\z)[a-z_]/i, do: literal(word), else: word

      _ ->
        Enum.join(tokens)
    end
  end

  @spec words([token]) :: [String.t()]
  defp words(tokens),
    do: for(token <- tokens, not blank?(token), do: String.upcase(token, :ascii))

  # Splits before the first use of a keyword outside parentheses.
  @spec split_at([token], String.t()) :: {[token], [token]}
  defp split_at(tokens, keyword) do
    depths = Enum.scan(tokens, 0, &(&2 + Map.get(%{"(" => 1, ")" => -1}, &1, 0)))
    found? = fn {token, depth} -> depth == 0 and String.upcase(token, :ascii) == keyword end
    Enum.split(tokens, Enum.find_index(Enum.zip(tokens, depths), found?) || length(tokens))
  end
end
