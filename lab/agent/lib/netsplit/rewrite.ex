defmodule Netsplit.Rewrite do
  @moduledoc "Recompiles a module from its debug info, with some of its remote calls replaced."

  @type result :: {:ok, binary} | :unchanged | {:error, String.t()}
  @type form :: tuple
  @typedoc "What to replace, and a function from the arguments and the location to the new form."
  @type replacement :: {:calls | :calls_and_captures, ([form], term -> form)} | nil

  @doc """
  Whether the module calls a function that `wanted?` accepts, or captures one of `modules`. This is
  much faster than reading the debug info, and most modules call nothing of interest.
  """
  @spec calls?(binary, [module], (module, atom -> term)) :: boolean
  def calls?(beam, modules, wanted?) do
    {:ok, {_, [imports: imports]}} = :beam_lib.chunks(beam, [:imports])

    Enum.any?(imports, fn {module, function, _} -> wanted?.(module, function) end) or
      captures?(beam, modules)
  end

  # A capture such as `&:ets.insert/2` is a literal, not an import.
  defp captures?(beam, modules) do
    tags =
      for module <- modules,
          name = Atom.to_string(module),
          header <- [<<113, 119, byte_size(name)>>, <<113, 100, byte_size(name)::16>>],
          do: header <> name

    case :beam_lib.chunks(beam, [~c"LitT"]) do
      {:ok, {_, [{_, <<0::32, literals::binary>>}]}} -> String.contains?(literals, tags)
      {:ok, {_, [{_, <<_::32, zip::binary>>}]}} -> String.contains?(:zlib.uncompress(zip), tags)
      _none -> false
    end
  end

  @spec replace_calls(binary, (module, atom -> replacement)) :: result
  def replace_calls(beam, replace) do
    with {:ok, forms} <- forms(beam) do
      rewritten =
        Enum.map(forms, fn form ->
          if elem(form, 0) == :function, do: walk(form, replace), else: form
        end)

      cond do
        rewritten == forms -> :unchanged
        Enum.any?(forms, &match?({:attribute, _, :on_load, _}, &1)) -> {:error, "it has @on_load"}
        true -> compile(rewritten)
      end
    end
  end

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

  # The optimiser takes most of the time, and gains little in the lab.
  defp compile(forms) do
    with {:error, _, _} <- :compile.noenv_forms(forms, [:return_errors, :no_ssa_opt]),
         {:error, errors, _} <- :compile.noenv_forms(forms, [:return_errors]) do
      {:error, "it does not compile after rewriting: #{inspect(errors, limit: 10)}"}
    else
      {:ok, _module, code} -> {:ok, code}
    end
  end

  defp walk({:call, at, {:remote, _, {:atom, _, m}, {:atom, _, f}} = callee, arguments}, replace) do
    arguments = walk(arguments, replace)

    case replace.(m, f) do
      nil -> {:call, at, callee, arguments}
      {_, build} -> build.(arguments, at)
    end
  end

  defp walk({:op, at, :!, to, message}, replace),
    do: walk(remote_call(:erlang, :send, [to, message], at), replace)

  defp walk(
         {:fun, at, {:function, {:atom, _, m}, {:atom, _, f}, {:integer, _, n}}} = fun,
         replace
       ) do
    case replace.(m, f) do
      {:calls_and_captures, build} ->
        variables = for index <- 1..n//1, do: {:var, at, :"Netsplit@#{index}"}
        {:fun, at, {:clauses, [{:clause, at, variables, [], [build.(variables, at)]}]}}

      _ ->
        fun
    end
  end

  defp walk(form, replace) when is_tuple(form),
    do: form |> Tuple.to_list() |> walk(replace) |> List.to_tuple()

  defp walk(forms, replace) when is_list(forms), do: Enum.map(forms, &walk(&1, replace))
  defp walk(leaf, _replace), do: leaf
end
