defmodule Netsplit.Record.Modules do
  @moduledoc """
  Finds the modules whose calls are recorded, and the functions that write.

  Only modules that can reach a Repo are compiled again, and the web layer is not: a controller
  or a LiveView is recorded through the functions that it calls, and by `Requests`. Code interfaces
  and changes of Ash are recorded through their actions.
  """

  alias Netsplit.Changes
  alias Netsplit.Race.Operations

  @type t :: %{module: module, path: String.t(), imports: [mfa], exports: keyword(arity)}

  @writes ~w(insert insert! insert_all insert_or_update insert_or_update! update update! update_all
             delete delete! delete_all)a
  @raw ~w(query query! query_many query_many!)a
  @may_write @writes ++ @raw ++ ~w(transaction transact checkout)a
  @reads ~w(all all_by one one! get get! get_by get_by! exists? aggregate reload reload!)a
  @chunks [:imports, :exports, :compile_info, :attributes]
  @web [__live__: 0, __components__: 0, __routes__: 0, __sockets__: 0, __intercepts__: 0]

  @doc "The modules of the applications, without those that are compiled from a test directory."
  @spec own() :: [t]
  def own do
    for module <- Netsplit.Node.modules(),
        {_, beam, _} <- [:code.get_object_code(module)],
        {:ok, {_, chunks}} <- [:beam_lib.chunks(beam, @chunks)],
        path = to_string(chunks[:compile_info][:source]),
        not test_support?(path),
        exports = exports(module, beam, chunks),
        do: %{module: module, path: path, imports: chunks[:imports], exports: exports}
  end

  # Without the functions that a DSL of Spark generates, and the callbacks that Ash calls.
  defp exports(module, beam, chunks) do
    {plain, others} = Enum.split_with(chunks[:exports], &plain?(elem(&1, 0)))
    behaviours = chunks[:attributes] |> Keyword.get_values(:behaviour) |> Enum.concat()

    cond do
      {:spark_is, 0} in plain ->
        names =
          Netsplit.Cache.fetch("#{module}.written", :erlang.md5(beam), fn -> written(beam) end)

        Enum.filter(plain, &(elem(&1, 0) in names)) ++ others

      Enum.any?(behaviours, &String.starts_with?(inspect(&1), "Ash.")) ->
        others

      true ->
        chunks[:exports]
    end
  end

  defp written(beam) do
    case :beam_lib.chunks(beam, [:debug_info]) do
      {:ok, {_, [debug_info: {_, _, {:elixir_v1, %{definitions: all}, _}}]}} ->
        for {{name, _}, :def, meta, _} <- all, meta[:context] == nil, do: name

      _ ->
        []
    end
  end

  defp test_support?(path) do
    relative = Path.relative_to(path, Netsplit.Node.project().root)
    relative =~ ~r{\A(apps/[^/]+/)?test/}
  end

  @doc "Whether a module is another's code that is compiled with the application."
  @spec vendored?(t) :: boolean
  def vendored?(info), do: relative(info.path) =~ ~r{\A(apps/[^/]+/)?(vendor|third[_-]party)/}

  @doc "Whether a source file is a dependency's, as that of a module which it generates for the application."
  @spec in_dependency?(Path.t()) :: boolean
  def in_dependency?(path),
    do: String.contains?(path, "/deps/") and relative(path) =~ ~r{\A(\.\./(.*/)?)?deps/}

  @doc "An absolute path from the project's root, which a path dependency may be outside of."
  @spec relative(Path.t()) :: Path.t()
  def relative(path) do
    [path, root] = Enum.map([path, Netsplit.Node.project().root], &Netsplit.Files.real/1)
    relative(Path.split(path), Path.split(root))
  end

  defp relative([same | path], [same | root]), do: relative(path, root)
  defp relative(path, root), do: Path.join(Enum.map(root, fn _ -> ".." end) ++ path)

  @doc "Those that call one of `targets`, directly or through each other."
  @spec reaching([t], [module]) :: [t]
  def reaching(_modules, []), do: []

  def reaching(modules, targets) do
    {found, rest} = Enum.split_with(modules, &calls?(&1, targets))
    found ++ reaching(rest, Enum.map(found, & &1.module))
  end

  defp calls?(info, targets), do: Enum.any?(info.imports, &(elem(&1, 0) in targets))

  @spec web?(%{:exports => keyword(arity), optional(atom) => term}) :: boolean
  def web?(info), do: {:action, 2} in info.exports or Enum.any?(@web, &(&1 in info.exports))

  @doc "Whether the module itself calls a function that writes, or that runs raw SQL."
  @spec writes?(t, [module]) :: boolean
  def writes?(info, repos),
    do: Enum.any?(info.imports, fn {m, f, _} -> write?(m, f, repos) or raw?(m, f, repos) end)

  # Without a database, what counts is shared state in memory.
  defp write?(module, name, []) do
    Operations.hook(module, name) == :shared and
      Operations.describe(module, name, []).effect != :read
  end

  defp write?(module, name, repos), do: name in @writes and module in [Ecto.Multi | repos]

  defp raw?(module, name, repos),
    do: name in @raw and module in [Ecto.Adapters.SQL, Postgrex, Exqlite | repos]

  @doc "Whether a function of a Repo may change rows."
  @spec may_write?(atom) :: boolean
  def may_write?(name), do: name in @may_write

  @doc "Whether a function of a Repo runs SQL."
  @spec query?(atom) :: boolean
  def query?(name), do: name in @reads or name in @may_write

  defp forms(module) do
    with {_, beam, _} <- :code.get_object_code(module),
         {:ok, forms} <- Netsplit.Rewrite.forms(beam) do
      forms
    else
      _ -> []
    end
  end

  @doc "The public functions, with their lines and whether they write, also through private ones."
  @spec functions(t, [module]) :: [map]
  def functions(%{module: module, path: path} = info, repos) do
    {_, beam, _} = :code.get_object_code(module)
    key = {:erlang.md5(beam), __MODULE__.module_info(:md5), repos, Changes.routines()}
    found = Netsplit.Cache.fetch("#{module}.functions", key, fn -> read(info, repos) end)
    Enum.map(found, &Map.put(&1, :path, relative(path)))
  end

  defp read(%{module: module, exports: public}, repos) do
    forms = if Enum.any?(public, &plain?(elem(&1, 0))), do: forms(module), else: []
    calls = calls_by_function(forms)
    private = Map.drop(calls, public)

    for {:function, anno, f, n, _} <- forms, {f, n} in public, plain?(f) do
      reached = reached(calls[{f, n}], private)

      calls? = fn target? ->
        Enum.any?(for {:remote, m, f} <- reached, do: target?.(m, f, repos))
      end

      sql = Enum.join(for({:text, text} <- reached, do: text), " ")
      # Raw SQL counts unless the function has the text of a query, and of nothing that writes.
      reads? = fn -> sql =~ ~r/\b(SELECT|SHOW)\b/i and not Changes.may_write?(sql) end
      writes? = calls?.(&write?/3) or (calls?.(&raw?/3) and not reads?.())
      line = max(:erl_anno.line(anno), 1)
      %{name: "#{inspect(module)}.#{f}", arity: n, line: line, writes: writes?}
    end
  end

  @doc "Not `__info__`, a macro or the like."
  @spec plain?(atom) :: boolean
  def plain?(name) do
    not String.starts_with?(Atom.to_string(name), ["_", "MACRO-", "module_info", "child_spec"])
  end

  @doc """
  Each function's name with those that it calls: `:inside` the module, `:outside` it, or as a
  `:delegate`, which only passes its arguments on.
  """
  @spec callees(module) :: [{atom, :inside | :outside | :delegate, atom}]
  def callees(module) do
    for {:function, _, caller, _, clauses} <- forms(module),
        call <- calls(clauses, []),
        {kind, name} <- callee(call, module),
        uniq: true,
        do: {caller, if(kind == :outside and delegate?(clauses), do: :delegate, else: kind), name}
  end

  defp callee({:local, name, _arity}, _module), do: [inside: name]
  defp callee({:remote, module, name}, module), do: [inside: name]
  defp callee({:remote, _other, name}, _module), do: [outside: name]
  defp callee(_text, _module), do: []

  defp delegate?([{:clause, _, _, [], [{:call, _, {:remote, _, _, _}, arguments}]}]),
    do: Enum.all?(arguments, &match?({:var, _, _}, &1))

  defp delegate?(_clauses), do: false

  @doc "Whether `module` branches on the result of `check` or on `:any` value, and calls `write` in a branch."
  @spec branches?(module, {module, atom} | :any, {module, atom}) :: boolean
  def branches?(module, check, write) do
    forms = forms(module)

    locals =
      Map.new(calls_by_function(forms), fn {{f, n}, calls} ->
        {{f, n}, [{:remote, module, f} | calls]}
      end)

    calls? = fn
      _form, :any -> true
      form, {m, f} -> {:remote, m, f} in reached(calls(form, []), locals)
    end

    Enum.any?(for({:function, _, _, _, clauses} <- forms, c <- clauses, do: parts(c)), fn parts ->
      results = for {:match, _, {:var, _, name}, value} <- parts, calls?.(value, check), do: name

      Enum.any?(
        for {:case, _, subject, branches} <- parts do
          read = for {:var, _, name} <- parts(subject), name in results, do: name
          (read != [] or calls?.(subject, check)) and calls?.(branches, write)
        end
      )
    end)
  end

  defp parts(form) when is_tuple(form), do: [form | parts(Tuple.to_list(form))]
  defp parts(forms) when is_list(forms), do: Enum.flat_map(forms, &parts/1)
  defp parts(_leaf), do: []

  @doc "What a function calls in other modules, also through the functions of its own."
  @spec remote_calls([tuple], {atom, arity}) :: [{module, atom}]
  def remote_calls(forms, {name, arity}),
    do:
      for(
        {:remote, m, f} <- reached([{:local, name, arity}], calls_by_function(forms)),
        do: {m, f}
      )

  defp calls_by_function(forms),
    do: for({:function, _, f, n, body} <- forms, into: %{}, do: {{f, n}, calls(body, [])})

  defp reached([], _locals), do: []

  defp reached([{:local, f, n} | rest], locals) do
    {more, locals} = Map.pop(locals, {f, n}, [])
    reached(more ++ rest, locals)
  end

  defp reached([other | rest], locals), do: [other | reached(rest, locals)]

  defp calls({:bin, _, parts}, acc) do
    text =
      for {:bin_element, _, {:string, _, bytes}, _, _} <- parts,
          b <- bytes ++ [?\s],
          into: "",
          do: <<b>>

    calls(parts, [{:text, text} | acc])
  end

  defp calls({:remote, _, {:atom, _, m}, {:atom, _, f}}, acc), do: [{:remote, m, f} | acc]
  defp calls({:function, {:atom, _, m}, {:atom, _, f}, _}, acc), do: [{:remote, m, f} | acc]

  defp calls({:op, _, :!, to, message}, acc),
    do: calls([to, message], [{:remote, :erlang, :send} | acc])

  defp calls({:function, f, n}, acc), do: [{:local, f, n} | acc]
  defp calls({:call, _, {:atom, _, f}, xs}, acc), do: calls(xs, [{:local, f, length(xs)} | acc])
  defp calls(form, acc) when is_tuple(form), do: calls(Tuple.to_list(form), acc)
  defp calls(forms, acc) when is_list(forms), do: Enum.reduce(forms, acc, &calls/2)
  defp calls(_, acc), do: acc
end
