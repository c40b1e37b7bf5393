defmodule Netsplit.Reach.Compiled do
  @moduledoc "Lists the references of each function in a compiled module, after macro expansion."

  # Sending a message counts as a dynamic call to the matching callback of any server.
  @handlers %{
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
        describe(name, Enum.uniq(Enum.concat(references)), exports)
      end

    %{
      name: inspect(module),
      path: to_string(chunks[:compile_info][:source]),
      kind: kind(exports, chunks[:imports]),
      hasBehaviour: attributes[:behaviour] != nil or attributes[:behavior] != nil,
      implements:
        with(target when target != nil <- attributes[:__impl__][:for], do: inspect(target)),
      resources:
        for({:external_resource, paths} <- attributes, path <- paths, is_binary(path), do: path),
      functions: functions
    }
  end

  @doc "The calls, atoms and capitalised strings of an abstract form."
  @spec references(tuple) :: [tuple]
  def references(form), do: walk(form, [])

  defp kind(exports, imports) do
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
            do: {name, walk(clauses, [])}

      # Without debug info, assume that each function calls everything the module imports.
      {:error, _} ->
        calls = for {m, f, _} <- chunks[:imports], do: {:call, m, f}
        for {name, _} <- chunks[:exports], do: {name, calls}
    end
  end

  defp describe(name, references, exports) do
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

  defp implied_callbacks(call), do: List.wrap(@handlers[call])

  defp walk({:call, _, {:remote, _, {:atom, _, :erlang}, {:atom, _, f}}, [m, name, rest]}, acc)
       when f in [:apply, :make_fun],
       do: add_remote_call(m, name, nil, walk(rest, acc))

  # `module.function` without parentheses, which is mostly the field of a map.
  defp walk({:call, _, {:remote, _, _, {:atom, _, :no_parens_remote}}, [m, f]}, acc),
    do: add_remote_call(m, f, 0, acc)

  defp walk({:call, _, {:remote, _, m, f}, xs}, acc),
    do: add_remote_call(m, f, length(xs), walk(xs, acc))

  defp walk({:call, _, {:atom, _, f}, xs}, acc), do: walk(xs, [{:local, f} | acc])
  defp walk({:fun, _, {:function, m, f, _arity}}, acc), do: add_remote_call(m, f, nil, acc)
  defp walk({:fun, _, {:function, f, _arity}}, acc), do: [{:local, f} | acc]

  defp walk({:op, _, :!, to, message}, acc),
    do: walk([to, message], [{:call, :erlang, :send} | acc])

  # A module in a pattern or comparison is not a dependency, unless the pattern is its struct.
  defp walk({:clause, _, patterns, _guards, body}, acc), do: walk(body, structs(patterns, acc))
  defp walk({:match, _, pattern, value}, acc), do: walk(value, structs(pattern, acc))

  defp walk({:op, _, operator, left, right}, acc) when operator in [:==, :"=:=", :"/=", :"=/="],
    do: walk(Enum.reject([left, right], &match?({:atom, _, _}, &1)), acc)

  defp walk({:atom, _, atom}, acc), do: [{:atom, atom} | acc]

  # Oban names a worker by a string.
  defp walk({:string, _, [first | _] = text}, acc) when first in ?A..?Z do
    if Enum.all?(text, &(&1 in ?A..?Z or &1 in ?a..?z or &1 in ?0..?9 or &1 in ~c"._")),
      do: [{:text, String.replace_prefix(to_string(text), "Elixir.", "")} | acc],
      else: acc
  end

  defp walk({:string, _, _text}, acc), do: acc
  defp walk(form, acc) when is_tuple(form), do: walk(Tuple.to_list(form), acc)
  defp walk([head | tail], acc), do: walk(tail, walk(head, acc))
  defp walk(_leaf, acc), do: acc

  defp structs({:map_field_exact, _, {:atom, _, :__struct__}, {:atom, _, m}}, acc),
    do: [{:atom, m} | acc]

  defp structs(form, acc) when is_tuple(form), do: structs(Tuple.to_list(form), acc)
  defp structs([head | tail], acc), do: structs(tail, structs(head, acc))
  defp structs(_leaf, acc), do: acc

  defp add_remote_call({:atom, _, m}, {:atom, _, f}, _arity, acc), do: [{:call, m, f} | acc]
  defp add_remote_call({:atom, _, m}, f, _arity, acc), do: walk(f, [{:apply, m} | acc])
  defp add_remote_call(m, {:atom, _, f}, arity, acc), do: walk(m, [{:dynamic, f, arity} | acc])
  defp add_remote_call(m, f, _arity, acc), do: walk([m, f], [{:dynamic, nil, nil} | acc])
end
