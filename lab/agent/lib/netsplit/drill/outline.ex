defmodule Netsplit.Drill.Outline do
  @moduledoc "Reads from a module's debug info what it defines, calls and mentions, with the lines."

  @typedoc """
  A definition, call or atom, with its line. Elixir atoms get the line of the enclosing code.
  """
  @type fact ::
          {{:def, atom, arity} | {:call, module, atom, arity} | {:atom, atom}, non_neg_integer}
  @type t :: %{source: Path.t(), line: pos_integer, facts: [fact]}

  @doc "Reads a BEAM file. The facts are sorted by line, and empty without debug info."
  @spec read(Path.t()) :: t
  def read(file) do
    beam = File.read!(file)
    {:ok, {_, [compile_info: info]}} = :beam_lib.chunks(beam, [:compile_info])

    {line, facts} =
      case Netsplit.Rewrite.elixir_debug_info(beam) do
        %{definitions: definitions} = module ->
          line = module[:line] || :erl_anno.line(module[:anno] || 1)
          {line, Enum.flat_map(definitions, &definition_facts/1)}

        nil ->
          {1,
           with(
             {:ok, forms} <- Netsplit.Rewrite.forms(beam),
             do: erlang_facts(forms),
             else: (_ -> [])
           )}
      end

    %{source: to_string(info[:source]), line: line, facts: List.keysort(facts, 1)}
  end

  @doc """
  Returns the remote calls and atoms in expanded Elixir code with their lines, outermost first.
  """
  @spec facts(Macro.t(), non_neg_integer) :: [fact]
  def facts({{:., _, [module, function]}, meta, arguments}, line) when is_atom(module) do
    line = meta[:line] || line
    [{{:call, module, function, length(arguments)}, line} | facts(arguments, line)]
  end

  def facts({:&, _, [{:/, _, [{{:., _, [module, function]}, meta, []}, arity]}]}, line)
      when is_atom(module),
      do: [{{:call, module, function, arity}, meta[:line] || line}]

  def facts({form, meta, arguments}, line) when is_list(arguments),
    do: facts(if(is_atom(form), do: arguments, else: [form | arguments]), meta[:line] || line)

  # Ignore `:global` as an option value, as in Phoenix's `attr :rest, :global`. In a process name
  # it comes first: `{:global, name}`.
  def facts({key, :global}, line), do: facts(key, line)
  def facts({left, right}, line), do: facts([left, right], line)
  def facts(list, line) when is_list(list), do: Enum.flat_map(list, &facts(&1, line))
  def facts(atom, line) when is_atom(atom), do: [{{:atom, atom}, line}]
  def facts(_leaf, _line), do: []

  # Skip clauses with `:file` metadata: a macro generated them, and their lines refer to its file.
  defp definition_facts({{name, arity}, _kind, _meta, clauses}) do
    for {meta, _arguments, _guards, body} <- clauses,
        meta[:file] == nil,
        line <- List.wrap(meta[:line]),
        fact <- [{{:def, name, arity}, line} | facts(body, line)],
        do: fact
  end

  defp erlang_facts({:function, at, name, arity, clauses}),
    do: [{{:def, name, arity}, :erl_anno.line(at)} | erlang_facts(clauses)]

  defp erlang_facts(
         {:call, at, {:remote, _, {:atom, _, module}, {:atom, _, function}}, arguments}
       ),
       do: [
         {{:call, module, function, length(arguments)}, :erl_anno.line(at)}
         | erlang_facts(arguments)
       ]

  defp erlang_facts({:attribute, _, _, _}), do: []
  defp erlang_facts({:atom, at, atom}), do: [{{:atom, atom}, :erl_anno.line(at)}]
  defp erlang_facts(form) when is_tuple(form), do: erlang_facts(Tuple.to_list(form))
  defp erlang_facts(forms) when is_list(forms), do: Enum.flat_map(forms, &erlang_facts/1)
  defp erlang_facts(_leaf), do: []
end
