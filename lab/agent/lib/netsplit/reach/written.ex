defmodule Netsplit.Reach.Written do
  @moduledoc """
  Splits a source file into units, without compiling it: each clause of a function, each attribute,
  each test, and each other form of a module's body. A unit has a digest that layout and comments
  do not change, and the names that it uses, as they are written.
  """

  @public_def_kinds ~w(def defmacro defguard defdelegate)a
  @private_def_kinds ~w(defp defmacrop defguardp)a
  @ignored_attributes ~w(doc moduledoc typedoc spec type typep opaque callback macrocallback impl dialyzer)a
  @request_functions ~w(get post put patch delete head options live live_redirect follow_redirect dispatch)a
  # Browser tests can follow links to any route.
  @browser_functions ~w(visit feature)a
  @form_functions ~w(submit_form follow_trigger_action)a

  @spec read(String.t()) :: map
  def read(text) do
    with true <- String.valid?(text), {:ok, code} <- Code.string_to_quoted(text) do
      found = references(code, [])
      quoted = references(for({:quote, _, block} <- Macro.prewalker(code), do: block), [])

      %{
        units: split_into_units(code, "", nil),
        names: aliases_and_imports(found),
        quoted: aliases_and_imports(quoted),
        isBroken: false
      }
    else
      _ ->
        %{
          units: [],
          names: aliases_and_imports([]),
          quoted: aliases_and_imports([]),
          isBroken: true
        }
    end
  end

  defp aliases_and_imports(found) do
    %{
      aliases: for({:alias, short, full} <- found, uniq: true, do: [short, full]),
      imports: for({:import, module} <- found, uniq: true, do: module)
    }
  end

  defp split_into_units({:__block__, _, forms}, module, group),
    do: Enum.flat_map(forms, &split_into_units(&1, module, group))

  defp split_into_units({kind, _, [{:__aliases__, _, _} = name, [do: body]]}, outer, _group)
       when kind in [:defmodule, :defprotocol] do
    module =
      String.trim_leading("#{outer}.#{String.replace(module_text(name), "__MODULE__.", "")}", ".")

    [build_unit(module, "", :body, kind) | split_into_units(body, module, nil)]
  end

  defp split_into_units({:defimpl, _, [protocol | _]} = form, outer, _group),
    do: [build_unit("#{outer}(#{module_text(protocol)})", "", :body, form)]

  defp split_into_units({:describe, _, [name, [do: body]]}, module, _group),
    do: split_into_units(body, module, name)

  defp split_into_units({kind, _, [name, _ | _]} = form, module, group)
       when kind in [:test, :property],
       do: [build_unit(module, "test #{digest({group, name})}", :test, form)]

  defp split_into_units({kind, _, [head | _]} = form, module, group)
       when kind in @public_def_kinds or kind in @private_def_kinds do
    case with({:when, _, [call | _]} <- head, do: call) do
      {name, _, _} when is_atom(name) and name != :unquote ->
        [
          build_unit(
            module,
            "#{name}",
            if(kind in @public_def_kinds, do: :public, else: :private),
            form
          )
        ]

      _computed ->
        [build_unit(module, "", :body, {group, form})]
    end
  end

  defp split_into_units({:@, _, [{name, _, _}]}, _module, _group)
       when name in @ignored_attributes,
       do: []

  defp split_into_units({:@, _, [{name, _, [value]}]}, module, _group) when is_atom(name),
    do: [build_unit(module, "@#{name}", :attribute, value)]

  defp split_into_units({kind, _, [_ | _]}, _module, _group) when kind in [:alias, :require],
    do: []

  defp split_into_units(form, module, group), do: [build_unit(module, "", :body, {group, form})]

  defp build_unit(module, name, kind, form) do
    found = Enum.uniq(references(form, []))
    lines = for {_, meta, _} <- Macro.prewalker(form), is_list(meta), meta[:line], do: meta[:line]

    %{
      module: module,
      name: name,
      kind: kind,
      digest: digest(form),
      lines: Tuple.to_list(Enum.min_max(lines, fn -> {1, 1} end)),
      calls: for({:call, m, f} <- found, do: [m, "#{f}"]),
      locals: for({:local, f} <- found, do: "#{f}"),
      mentions: for({:mention, m} <- found, do: m),
      atoms: for({:atom, atom} <- found, do: inspect(atom)),
      dynamic: for({:dynamic, f} <- found, do: %{name: f, arity: nil}),
      requests: for({:request, path, sure?} <- found, do: %{path: path, isSure: sure?})
    }
  end

  defp digest(form) do
    plain = Macro.prewalk(form, &Macro.update_meta(&1, fn _ -> [] end))
    Base.encode64(:erlang.md5(:erlang.term_to_binary(plain)), padding: false)
  end

  defp module_text({:__aliases__, _, parts}), do: Enum.map_join(parts, ".", &module_text/1)
  defp module_text({:__MODULE__, _, _}), do: "__MODULE__"
  defp module_text({:unquote, _, [module]}), do: module_text(module)
  defp module_text(atom) when is_atom(atom), do: Atom.to_string(atom)
  defp module_text(_computed), do: "?"

  defp references({:alias, _, [{{:., _, [base, :{}]}, _, members} | _]}, acc),
    do: Enum.map(members, &alias_entry("#{module_text(base)}.#{module_text(&1)}", nil)) ++ acc

  defp references({kind, _, [module | rest]}, acc) when kind in [:alias, :require] do
    as = for [_ | _] = options <- rest, {:as, name} <- options, do: module_text(name)
    [alias_entry(module_text(module), List.first(as)) | acc]
  end

  defp references({:import, _, [module | _]}, acc), do: [{:import, module_text(module)} | acc]

  defp references({:use, _, [module | options]}, acc),
    do: references(options, [{:call, module_text(module), :__using__} | acc])

  defp references({:@, _, [{name, _, context}]}, acc) when is_atom(name) and is_atom(context),
    do: [{:local, "@#{name}"} | acc]

  defp references({:&, _, [{:/, _, [{name, _, context}, _]}]}, acc) when is_atom(context),
    do: [{:local, name} | acc]

  defp references({:|>, _, [value, {name, at, context}]}, acc) when is_atom(context),
    do: references([value, {name, at, []}], acc)

  defp references({:apply, _, [module, name, arguments]}, acc) do
    dynamic =
      if module_text(module) == "?", do: [{:dynamic, if(is_atom(name), do: name)}], else: []

    references([module, name, arguments], dynamic ++ acc)
  end

  defp references({:__aliases__, _, _} = module, acc), do: [{:mention, module_text(module)} | acc]

  defp references({{:., _, [receiver, name]}, at, arguments}, acc) when is_atom(name) do
    module = module_text(receiver)
    http? = String.ends_with?(module, "Test") or Enum.any?(arguments, &localhost_url?/1)
    acc = references(arguments, if(http?, do: requests(name, arguments), else: []) ++ acc)

    cond do
      module != "?" -> [{:call, module, name} | acc]
      at[:no_parens] -> references(receiver, acc)
      true -> references(receiver, [{:dynamic, name} | acc])
    end
  end

  defp references({name, _, arguments}, acc) when is_atom(name) and is_list(arguments),
    do: references(arguments, [{:local, name} | requests(name, arguments)] ++ acc)

  defp references({_variable, _, context}, acc) when is_atom(context), do: acc
  defp references({callee, _, arguments}, acc), do: references([callee, arguments], acc)
  defp references({key, value}, acc) when is_atom(key), do: references(value, acc)
  defp references({left, right}, acc), do: references([left, right], acc)
  defp references([head | tail], acc), do: references(tail, references(head, acc))
  defp references(atom, acc) when is_atom(atom), do: [{:atom, atom} | acc]
  defp references(_literal, acc), do: acc

  defp alias_entry(full, short), do: {:alias, short || List.last(String.split(full, ".")), full}

  # Returns `{:request, path, certain?}` entries. A nil path matches any route. A path passed to
  # an unknown helper is an uncertain request.
  defp requests(name, arguments) do
    paths = Enum.flat_map(arguments, &path_globs/1)

    cond do
      name in @browser_functions or Enum.any?(arguments, &localhost_url?/1) ->
        [{:request, nil, true}]

      name in @form_functions ->
        [{:request, :form, true}]

      name in @request_functions and paths == [] ->
        [{:request, nil, true}]

      name in @request_functions ->
        for path <- paths, do: {:request, path, true}

      paths == [] or not possible_request_helper?(Atom.to_string(name)) ->
        []

      true ->
        for path <- paths, do: {:request, path, false}
    end
  end

  defp possible_request_helper?(name), do: name =~ ~r/\A(?!assert|refute|sigil_)[a-z]/

  defp localhost_url?({:<<>>, _, [start | _]}), do: localhost_url?(start)

  defp localhost_url?(text),
    do: is_binary(text) and String.starts_with?(text, ["http://localhost", "http://127.0.0.1"])

  # Returns a path literal as a glob: `*` matches within one segment, and `**` the rest of the
  # path.
  defp path_globs({:sigil_p, _, [{:<<>>, _, parts}, _]}),
    do: [Enum.map_join(parts, &if(is_binary(&1), do: &1, else: "*"))]

  defp path_globs({:<<>>, _, ["/" <> _ = start | _]}), do: [start <> "**"]
  defp path_globs("/" <> _ = path), do: [path]
  defp path_globs(_other), do: []
end
