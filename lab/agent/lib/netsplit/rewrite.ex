defmodule Netsplit.Rewrite do
  @moduledoc "Replaces some of the remote calls of a compiled module."

  @type result :: {:ok, binary} | :unchanged | {:error, String.t()}
  @type form :: tuple
  @typedoc """
  Which uses to replace, and a function that builds the new form from arguments and location.
  `:dynamic` is for `:erlang.apply`, and also replaces calls and captures through a variable.
  """
  @type replacement :: {:calls | :calls_and_captures | :dynamic, ([form], term -> form)} | nil

  @doc "The remote calls of a module. This is much faster than reading its debug info."
  @spec imports(binary) :: [mfa]
  def imports(beam) do
    {:ok, {_, [imports: imports]}} = :beam_lib.chunks(beam, [:imports])
    imports
  end

  @doc """
  Whether the BEAM file captures one of `targets`, each `[module]` or `[module, function]`. A
  capture such as `&:ets.insert/2` is a literal, so the import table does not show it.
  """
  @spec captures?(binary, [[atom]]) :: boolean
  def captures?(beam, targets) do
    tags =
      for atoms <- targets,
          header <- [&<<119, byte_size(&1)>>, &<<100, byte_size(&1)::16>>],
          do:
            for(
              atom <- atoms,
              name = Atom.to_string(atom),
              into: <<113>>,
              do: header.(name) <> name
            )

    String.contains?(literals(beam), tags)
  end

  @doc "The table of a module's literals, each in the external term format."
  @spec literals(binary) :: binary
  def literals(beam) do
    case :beam_lib.chunks(beam, [~c"LitT"]) do
      {:ok, {_, [{_, <<0::32, literals::binary>>}]}} -> literals
      {:ok, {_, [{_, <<_::32, zip::binary>>}]}} -> :zlib.uncompress(zip)
      _none -> ""
    end
  end

  @spec loads_nif?(binary) :: boolean
  def loads_nif?(beam), do: {:erlang, :load_nif, 2} in imports(beam)

  @doc """
  A module with `@on_load` is an error, unless `on_load: true` says that the caller can handle a
  failure to load the result.
  """
  @spec replace_calls(binary, (module, atom -> replacement), keyword) :: result
  def replace_calls(beam, replace, options \\ []),
    do: replace_calls_in(beam, fn _, m, f -> replace.(m, f) end, options)

  @doc "Like `replace_calls/3`, but `replace` also receives the enclosing function."
  @spec replace_calls_in(binary, ({atom, arity}, module, atom -> replacement), keyword) :: result
  def replace_calls_in(beam, replace, options \\ []) do
    with {:ok, forms} <- forms(beam) do
      rewritten =
        Enum.map(forms, fn form ->
          with {:function, _, name, arity, _} <- form,
               do: replace_in_form(form, &replace.({name, arity}, &1, &2))
        end)

      cond do
        rewritten == forms -> :unchanged
        loads_nif?(beam) -> {:error, "it loads a NIF"}
        on_load?(forms) and !options[:on_load] -> {:error, "it has @on_load"}
        true -> compile(rewritten)
      end
    end
  end

  defp on_load?(forms), do: Enum.any?(forms, &match?({:attribute, _, :on_load, _}, &1))

  @doc """
  Points calls at other functions by changing the import table, which takes no compilation and no
  debug info. It does not change captures, nor calls that the compiler turns into instructions.
  """
  @spec relink(binary, %{mfa => {module, atom}}) :: binary
  def relink(beam, targets) do
    {:ok, {_, [atoms: atoms, indexed_imports: imports]}} =
      :beam_lib.chunks(beam, [:atoms, :indexed_imports])

    {:ok, _, chunks} = :beam_lib.all_chunks(beam)
    {_, <<count::signed-32, names::binary>>} = List.keyfind(chunks, ~c"AtU8", 0)

    calls =
      for {_, m, f, arity} <- List.keysort(imports, 0),
          do: {Map.get(targets, {m, f, arity}, {m, f}), arity}

    known = Map.new(atoms, fn {index, atom} -> {atom, index} end)
    added = for {{m, f}, _} <- calls, atom <- [m, f], known[atom] == nil, uniq: true, do: atom
    index = Enum.into(Enum.with_index(added, abs(count) + 1), known)
    names = IO.iodata_to_binary([names | Enum.map(added, &atom_entry(Atom.to_string(&1), count))])

    table =
      for {{m, f}, arity} <- calls, into: <<>>, do: <<index[m]::32, index[f]::32, arity::32>>

    count = if count < 0, do: -map_size(index), else: map_size(index)

    {:ok, code} =
      chunks
      |> List.keyreplace(~c"AtU8", 0, {~c"AtU8", <<count::signed-32, names::binary>>})
      |> List.keyreplace(~c"ImpT", 0, {~c"ImpT", <<length(calls)::32, table::binary>>})
      |> :beam_lib.build_module()

    code
  end

  # Since OTP 28 the count is negative, and a length is encoded like the operand of an instruction.
  defp atom_entry(name, count) when count > 0, do: <<byte_size(name), name::binary>>

  defp atom_entry(name, _) when byte_size(name) < 16,
    do: <<byte_size(name)::4, 0::4, name::binary>>

  defp atom_entry(name, _), do: <<8, byte_size(name), name::binary>>

  @doc "The debug info of an Elixir module, in which macros, aliases and imports are expanded."
  @spec elixir_debug_info(binary) :: map | nil
  def elixir_debug_info(beam) do
    case :beam_lib.chunks(beam, [:debug_info]) do
      {:ok, {_, [debug_info: {_, _, {:elixir_v1, module, _}}]}} -> module
      _other -> nil
    end
  end

  @doc "The functions and macros in `elixir_debug_info/1`. Without it, there are none."
  @spec definitions(binary) :: [{{atom, arity}, atom, keyword, [tuple]}]
  def definitions(beam), do: elixir_debug_info(beam)[:definitions] || []

  @spec forms(binary) :: {:ok, [form]} | {:error, String.t()}
  def forms(beam) do
    with {:ok, {module, [debug_info: {:debug_info_v1, backend, data}]}} <-
           :beam_lib.chunks(beam, [:debug_info]),
         {:ok, forms} <- backend.debug_info(:erlang_v1, module, data, []) do
      {:ok, forms}
    else
      _missing -> {:error, "it was compiled without debug info"}
    end
  end

  @spec remote_call(module, atom, [form], term) :: form
  def remote_call(module, function, arguments, at),
    do: {:call, at, {:remote, at, {:atom, at, module}, {:atom, at, function}}, arguments}

  @spec list([form], term) :: form
  def list(items, at), do: List.foldr(items, {nil, at}, &{:cons, at, &1, &2})

  # The optimiser takes most of the time, and gains little in the lab.
  defp compile(forms) do
    with {:error, _, _} <- :compile.noenv_forms(forms, [:return_errors, :no_ssa_opt]),
         {:error, errors, _} <- :compile.noenv_forms(forms, [:return_errors]) do
      {:error, "it does not compile after rewriting: #{inspect(errors, limit: 10)}"}
    else
      {:ok, _module, code} -> {:ok, code}
    end
  end

  defp replace_in_form(
         {:call, at, {:remote, _, {:atom, _, m}, {:atom, _, f}} = callee, arguments},
         replace
       ) do
    arguments = replace_in_form(arguments, replace)

    case replace.(m, f) do
      nil -> {:call, at, callee, arguments}
      {_, build} -> build.(arguments, at)
    end
  end

  defp replace_in_form({:call, at, {:remote, remote_at, m, f}, arguments}, replace) do
    [m, f | arguments] = replace_in_form([m, f | arguments], replace)

    case replace.(:erlang, :apply) do
      {:dynamic, build} -> build.([m, f, list(arguments, at)], at)
      _ -> {:call, at, {:remote, remote_at, m, f}, arguments}
    end
  end

  defp replace_in_form(
         {:fun, at, {:function, {:var, _, _} = m, f, {:integer, _, n}}} = fun,
         replace
       ) do
    case replace.(:erlang, :apply) do
      {:dynamic, build} -> closure(n, at, &build.([m, f, list(&1, at)], at))
      _ -> fun
    end
  end

  defp replace_in_form({:op, at, :!, to, message}, replace),
    do: replace_in_form(remote_call(:erlang, :send, [to, message], at), replace)

  defp replace_in_form(
         {:fun, at, {:function, {:atom, _, m}, {:atom, _, f}, {:integer, _, n}}} = fun,
         replace
       ) do
    case replace.(m, f) do
      {:calls_and_captures, build} -> closure(n, at, &build.(&1, at))
      _ -> fun
    end
  end

  defp replace_in_form(form, replace) when is_tuple(form),
    do: form |> Tuple.to_list() |> replace_in_form(replace) |> List.to_tuple()

  defp replace_in_form(forms, replace) when is_list(forms),
    do: Enum.map(forms, &replace_in_form(&1, replace))

  defp replace_in_form(leaf, _replace), do: leaf

  defp closure(arity, at, body) do
    variables = for index <- 1..arity//1, do: {:var, at, :"Netsplit@#{index}"}
    {:fun, at, {:clauses, [{:clause, at, variables, [], [body.(variables)]}]}}
  end
end
