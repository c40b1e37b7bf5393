defmodule Netsplit.Record.Modules do
  @moduledoc """
  Finds the modules whose calls are recorded, and the functions that write.

  Only modules that can reach a Repo are compiled again, and the web layer is not: a controller
  or a LiveView is recorded through the functions that it calls.
  """

  @type t :: %{module: module, path: String.t(), imports: [mfa], exports: keyword(arity)}

  @writes ~w(insert insert! insert_all insert_or_update insert_or_update! update update! update_all
             delete delete! delete_all)a
  @may_write @writes ++ ~w(transaction transact checkout query query! query_many query_many!)a
  @reads ~w(all all_by one one! get get! get_by get_by! exists? aggregate reload reload!)a
  @web [__live__: 0, __components__: 0, __routes__: 0, __sockets__: 0, __intercepts__: 0]

  @doc "The modules of the applications, without those that are compiled from a test directory."
  @spec own() :: [t]
  def own do
    for module <- Netsplit.Node.modules(),
        {_, beam, _} <- [:code.get_object_code(module)],
        {:ok, {_, chunks}} <- [:beam_lib.chunks(beam, [:imports, :exports, :compile_info])],
        path = to_string(chunks[:compile_info][:source]),
        not test_support?(path),
        do: %{module: module, path: path, imports: chunks[:imports], exports: chunks[:exports]}
  end

  defp test_support?(path) do
    relative = Path.relative_to(path, Netsplit.Node.project().root)
    relative =~ ~r{\A(apps/[^/]+/)?test/}
  end

  @doc "Those that call one of `targets`, directly or through each other."
  @spec reaching([t], [module]) :: [t]
  def reaching(_modules, []), do: []

  def reaching(modules, targets) do
    {found, rest} = Enum.split_with(modules, &calls?(&1, targets))
    found ++ reaching(rest, Enum.map(found, & &1.module))
  end

  defp calls?(info, targets), do: Enum.any?(info.imports, &(elem(&1, 0) in targets))

  @spec web?(t) :: boolean
  def web?(info), do: {:action, 2} in info.exports or Enum.any?(@web, &(&1 in info.exports))

  @doc "Whether the module itself calls a function that writes."
  @spec writes?(t, [module]) :: boolean
  def writes?(info, repos), do: Enum.any?(info.imports, fn {m, f, _} -> write?(m, f, repos) end)

  defp write?(module, name, repos), do: name in @writes and module in [Ecto.Multi | repos]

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
  def functions(%{module: module, path: path, exports: public}, repos) do
    forms = forms(module)
    calls = calls_by_function(forms)
    private = Map.drop(calls, public)

    for {:function, anno, f, n, _} <- forms, {f, n} in public, plain?(f) do
      line = max(:erl_anno.line(anno), 1)
      writes? = reaches?(calls[{f, n}], private, &write?(&1, &2, repos))
      %{name: "#{inspect(module)}.#{f}", arity: n, path: path, line: line, writes: writes?}
    end
  end

  @doc "Not `__info__`, a macro or the like."
  @spec plain?(atom) :: boolean
  def plain?(name) do
    not String.starts_with?(Atom.to_string(name), ["_", "MACRO-", "module_info", "child_spec"])
  end

  @doc "Whether `module` branches on the result of `check`, and calls `write` in a branch."
  @spec branches?(module, {module, atom}, {module, atom}) :: boolean
  def branches?(module, check, write) do
    forms = forms(module)

    locals =
      Map.new(calls_by_function(forms), fn {{f, n}, calls} ->
        {{f, n}, [{:remote, module, f} | calls]}
      end)

    calls? = fn form, target -> reaches?(calls(form, []), locals, &({&1, &2} == target)) end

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

  defp calls_by_function(forms),
    do: for({:function, _, f, n, body} <- forms, into: %{}, do: {{f, n}, calls(body, [])})

  defp reaches?([], _locals, _target?), do: false

  defp reaches?([{:remote, m, f} | rest], locals, target?),
    do: target?.(m, f) or reaches?(rest, locals, target?)

  defp reaches?([{:local, f, n} | rest], locals, target?) do
    {more, locals} = Map.pop(locals, {f, n}, [])
    reaches?(more ++ rest, locals, target?)
  end

  defp calls({:remote, _, {:atom, _, m}, {:atom, _, f}}, acc), do: [{:remote, m, f} | acc]
  defp calls({:function, {:atom, _, m}, {:atom, _, f}, _}, acc), do: [{:remote, m, f} | acc]
  defp calls({:function, f, n}, acc), do: [{:local, f, n} | acc]
  defp calls({:call, _, {:atom, _, f}, xs}, acc), do: calls(xs, [{:local, f, length(xs)} | acc])
  defp calls(form, acc) when is_tuple(form), do: calls(Tuple.to_list(form), acc)
  defp calls(forms, acc) when is_list(forms), do: Enum.reduce(forms, acc, &calls/2)
  defp calls(_, acc), do: acc
end
