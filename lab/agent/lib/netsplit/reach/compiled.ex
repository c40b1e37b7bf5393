defmodule Netsplit.Reach.Compiled do
  @moduledoc "Lists the references of each function in a compiled module, after macro expansion."

  # Sending a message counts as a dynamic call to the matching callback of any server.
  @callback_by_send_function %{
    {GenServer, :call} => {:handle_call, 3},
    {GenServer, :multi_call} => {:handle_call, 3},
    {GenServer, :cast} => {:handle_cast, 2},
    {GenServer, :abcast} => {:handle_cast, 2},
    {:erlang, :send} => {:handle_info, 2},
    {:erlang, :send_after} => {:handle_info, 2},
    {Process, :send} => {:handle_info, 2},
    {Process, :send_after} => {:handle_info, 2}
  }

  @spec read(binary) :: map
  def read(beam) do
    {:ok, {module, chunks}} =
      :beam_lib.chunks(beam, [:exports, :imports, :attributes, :compile_info])

    %{exports: exports, attributes: attributes} = Map.new(chunks)

    functions =
      for {name, references} <-
            Enum.group_by(references(beam, chunks), &elem(&1, 0), &elem(&1, 1)) do
        describe_function(name, Enum.uniq(Enum.concat(references)), exports)
      end

    %{
      name: inspect(module),
      path: to_string(chunks[:compile_info][:source]),
      kind: module_kind(exports, chunks[:imports]),
      hasBehaviour: attributes[:behaviour] != nil or attributes[:behavior] != nil,
      implements:
        with(target when target != nil <- attributes[:__impl__][:for], do: inspect(target)),
      resources:
        for({:external_resource, paths} <- attributes, path <- paths, is_binary(path), do: path),
      functions: functions
    }
  end

  @doc "Returns the calls, atoms and module-like strings in an Erlang abstract form."
  @spec references(tuple) :: [tuple]
  def references(form), do: collect_references(form, [])

  defp module_kind(exports, imports) do
    cond do
      {:__routes__, 0} in exports -> :router
      {:__sockets__, 0} in exports -> :endpoint
      Netsplit.Record.Modules.web?(%{exports: exports}) -> :web
      [init: 1, call: 2] -- exports == [] or {:on_mount, 4} in exports -> :web
      List.keymember?(imports, Plug.Conn, 0) -> :web
      {:__struct__, 0} in exports -> :struct
      true -> :plain
    end
  end

  defp references(beam, chunks) do
    case Netsplit.Rewrite.forms(beam) do
      {:ok, forms} ->
        for {:function, _, name, _, clauses} <- forms,
            name != :__info__,
            do: {name, collect_references(clauses, [])}

      # Without debug info, assume that each function calls everything the module imports.
      {:error, _} ->
        calls = for {m, f, _} <- chunks[:imports], do: {:call, m, f}
        for {name, _} <- chunks[:exports], do: {name, calls}
    end
  end

  defp describe_function(name, references, exports) do
    calls = for {:call, m, f} <- references, do: {m, f}

    {modules, atoms} =
      Enum.split_with(for({:atom, atom} <- references, do: inspect(atom)), &module?/1)

    implied = Enum.flat_map(calls, &implied_callbacks/1)
    dynamic = for({:dynamic, f, arity} <- references, do: {f, arity}) ++ implied
    names? = modules != [] or List.keymember?(calls, Application, 0)

    %{
      name: strip_macro_prefix(name),
      arities: for({^name, arity} <- exports, do: arity),
      calls: for({m, f} <- calls, do: [inspect(m), Atom.to_string(f)]),
      locals: for({:local, f} <- references, do: strip_macro_prefix(f)),
      mentions: modules ++ for({:text, text} <- references, do: text),
      atoms: if(names?, do: atoms, else: []),
      applies: for({:apply, m} <- references, do: inspect(m)),
      dynamic: for({f, arity} <- dynamic, uniq: true, do: %{name: f, arity: arity}),
      isAmbient: Enum.any?(calls, &global_effect?/1)
    }
  end

  defp global_effect?({:telemetry, name}), do: name in [:attach, :attach_many]
  defp global_effect?({module, _name}), do: module == Ecto.Migration

  defp strip_macro_prefix(name), do: String.replace_prefix(Atom.to_string(name), "MACRO-", "")
  defp module?(text), do: match?(<<first, _::binary>> when first in ?A..?Z, text)

  defp implied_callbacks({Ecto.Changeset, f}) when f in [:cast_assoc, :cast_embed],
    do: [{:changeset, nil}]

  defp implied_callbacks({Phoenix.PubSub, f}),
    do: if(Atom.to_string(f) =~ "broadcast", do: [{:handle_info, 2}], else: [])

  defp implied_callbacks(call), do: List.wrap(@callback_by_send_function[call])

  defp collect_references(
         {:call, _, {:remote, _, {:atom, _, :erlang}, {:atom, _, f}}, [m, name, rest]},
         acc
       )
       when f in [:apply, :make_fun],
       do: add_remote_call(m, name, nil, collect_references(rest, acc))

  # Matches `x.name` without parentheses: usually a map field, but possibly a zero-arity call.
  defp collect_references(
         {:call, _, {:remote, _, _, {:atom, _, :no_parens_remote}}, [m, f]},
         acc
       ),
       do: add_remote_call(m, f, 0, acc)

  defp collect_references({:call, _, {:remote, _, m, f}, xs}, acc),
    do: add_remote_call(m, f, length(xs), collect_references(xs, acc))

  defp collect_references({:call, _, {:atom, _, f}, xs}, acc),
    do: collect_references(xs, [{:local, f} | acc])

  defp collect_references({:fun, _, {:function, m, f, _arity}}, acc),
    do: add_remote_call(m, f, nil, acc)

  defp collect_references({:fun, _, {:function, f, _arity}}, acc), do: [{:local, f} | acc]

  defp collect_references({:op, _, :!, to, message}, acc),
    do: collect_references([to, message], [{:call, :erlang, :send} | acc])

  # A module in a pattern or comparison is not a dependency, unless the pattern is its struct.
  defp collect_references({:clause, _, patterns, _guards, body}, acc),
    do: collect_references(body, collect_struct_modules(patterns, acc))

  defp collect_references({:match, _, pattern, value}, acc),
    do: collect_references(value, collect_struct_modules(pattern, acc))

  defp collect_references({:op, _, operator, left, right}, acc)
       when operator in [:==, :"=:=", :"/=", :"=/="],
       do: collect_references(Enum.reject([left, right], &match?({:atom, _, _}, &1)), acc)

  defp collect_references({:atom, _, atom}, acc), do: [{:atom, atom} | acc]

  # Oban names a worker by a string.
  defp collect_references({:string, _, [first | _] = text}, acc) when first in ?A..?Z do
    if Enum.all?(text, &(&1 in ?A..?Z or &1 in ?a..?z or &1 in ?0..?9 or &1 in ~c"._")),
      do: [{:text, String.replace_prefix(to_string(text), "Elixir.", "")} | acc],
      else: acc
  end

  defp collect_references({:string, _, _text}, acc), do: acc

  defp collect_references(form, acc) when is_tuple(form),
    do: collect_references(Tuple.to_list(form), acc)

  defp collect_references([head | tail], acc),
    do: collect_references(tail, collect_references(head, acc))

  defp collect_references(_leaf, acc), do: acc

  defp collect_struct_modules({:map_field_exact, _, {:atom, _, :__struct__}, {:atom, _, m}}, acc),
    do: [{:atom, m} | acc]

  defp collect_struct_modules(form, acc) when is_tuple(form),
    do: collect_struct_modules(Tuple.to_list(form), acc)

  defp collect_struct_modules([head | tail], acc),
    do: collect_struct_modules(tail, collect_struct_modules(head, acc))

  defp collect_struct_modules(_leaf, acc), do: acc

  defp add_remote_call({:atom, _, m}, {:atom, _, f}, _arity, acc), do: [{:call, m, f} | acc]

  defp add_remote_call({:atom, _, m}, f, _arity, acc),
    do: collect_references(f, [{:apply, m} | acc])

  defp add_remote_call(m, {:atom, _, f}, arity, acc),
    do: collect_references(m, [{:dynamic, f, arity} | acc])

  defp add_remote_call(m, f, _arity, acc),
    do: collect_references([m, f], [{:dynamic, nil, nil} | acc])
end
