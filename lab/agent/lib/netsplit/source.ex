defmodule Netsplit.Source do
  @moduledoc "Parses and compiles the Elixir that the user writes in flags, race files and drill files."

  alias Netsplit.Source.Modules

  @prelude_form_names [:alias, :import, :require, :use, :def, :defp, :@]

  @doc """
  Parses a file without running it. Returns its prelude (aliases, helpers, modules), and as
  `blocks` the result of `read.(form, version)` for every other form. The version defaults to 1
  and may be at most `latest`. `read` may call `invalid/2`.
  """
  @spec parse_file(String.t(), pos_integer, (Macro.t(), pos_integer -> map)) :: map
  def parse_file(text, latest, read) do
    {versions, forms} = Enum.split_with(forms(quoted!(text)), &match?({:version, _, [_]}, &1))
    version = Enum.reduce(versions, nil, &validate_version(&1, &2, latest)) || 1

    {prelude, rest} = Enum.split_with(forms, &prelude?/1)

    %{
      prelude: source({:__block__, [], prelude}, line(List.first(prelude))),
      blocks: Enum.map(rest, &read.(&1, version))
    }
  catch
    {:invalid, line, message} -> %{error: message, line: line}
  end

  defp prelude?({name, _, [_ | _]}) when name in @prelude_form_names, do: true
  defp prelude?(form), do: Modules.definition?(form)

  defp validate_version({:version, _, [given]} = form, earlier, latest) do
    version = Enum.find(1..latest, &(&1 == given))
    known = if latest > 2, do: "1 to #{latest}", else: Enum.join(1..latest, " or ")

    cond do
      version == nil ->
        invalid(form, "this Netsplit reads version #{known}, not #{Macro.to_string(given)}")

      earlier not in [nil, version] ->
        invalid(form, "the file already has `version #{earlier}`. Remove one of the two")

      true ->
        version
    end
  end

  @doc "Returns the syntax error in `text`, or nil if it parses."
  @spec syntax_error(%{text: String.t()}) :: String.t() | nil
  def syntax_error(%{text: text}) do
    quoted!(text)
    nil
  catch
    {:invalid, _line, message} -> message
  end

  @doc """
  Formats `text` with the project's `:line_length` and `:locals_without_parens`. Returns it
  unchanged on failure.
  """
  @spec format(%{text: String.t()}) :: String.t()
  def format(%{text: text}) do
    file = Path.join(Netsplit.Node.project().root, ".formatter.exs")
    options = if File.exists?(file), do: elem(Code.eval_file(file), 0), else: []
    options = Keyword.take(options, [:line_length, :locals_without_parens])
    IO.iodata_to_binary([Code.format_string!(text, options), ?\n])
  rescue
    _ -> text
  end

  defp quoted!(text) do
    case Code.string_to_quoted(text) do
      {:ok, ast} ->
        ast

      {:error, {at, {before, rest}, token}} ->
        throw({:invalid, at[:line], before <> token <> rest})

      {:error, {at, message, token}} ->
        throw({:invalid, at[:line], message <> token})
    end
  end

  @spec forms(Macro.t()) :: [Macro.t()]
  def forms({:__block__, _, forms}), do: forms
  def forms(form), do: [form]

  @doc "Encodes code for the CLI, which passes it back to `quoted/2`."
  @spec source(Macro.t(), pos_integer) :: map
  def source(code, fallback),
    do: %{text: Macro.to_string(code), quoted: encode(code), line: line(code, fallback)}

  @spec encode(Macro.t()) :: String.t()
  def encode(code), do: Base.encode64(:erlang.term_to_binary(code))

  @spec line(Macro.t(), pos_integer) :: pos_integer
  def line(form, fallback \\ 1) do
    {_, lines} =
      Macro.prewalk(form, [], fn
        {_, meta, _} = node, lines when is_list(meta) -> {node, List.wrap(meta[:line]) ++ lines}
        node, lines -> {node, lines}
      end)

    Enum.min(lines, fn -> fallback end)
  end

  @doc "Whether a value is a whole number within a limit of `core/text/limits.ts`."
  @spec within?(term, %{:least => integer, :most => integer, optional(atom) => term}) :: boolean
  def within?(value, %{least: least, most: most}),
    do: is_integer(value) and value >= least and value <= most

  @spec invalid(Macro.t(), String.t()) :: no_return
  def invalid(form, message), do: throw({:invalid, line(form), message})

  @spec quoted(map | nil, Path.t()) :: Macro.t()
  def quoted(nil, _file), do: nil

  def quoted(%{quoted: code}, _file) when is_binary(code),
    do: :erlang.binary_to_term(Base.decode64!(code))

  def quoted(%{text: text}, file), do: Code.string_to_quoted!(text, file: file)

  @doc "Compiles a `defmodule` around the user's code, and the modules that this code defines."
  @spec compile(Macro.t(), Path.t()) ::
          {:ok, [{module, binary}]} | %{error: String.t(), line: term}
  def compile(code, file) do
    Netsplit.Compiler.load()

    attempt = fn ->
      try do
        {:ok, Modules.compile!(code, file)}
      rescue
        error ->
          message = Map.get(error, :description) || Exception.message(error)
          %{error: message, line: Map.get(error, :line)}
      end
    end

    # Since Elixir 1.15 the error details are only in the diagnostics.
    {result, diagnostics} =
      if function_exported?(Code, :with_diagnostics, 1),
        do: apply(Code, :with_diagnostics, [attempt]),
        else: {attempt.(), []}

    case Enum.find(diagnostics, &(&1.severity == :error)) do
      nil -> result
      %{message: message, position: {line, _column}} -> %{error: message, line: line}
      %{message: message, position: line} -> %{error: message, line: line}
    end
  end
end
