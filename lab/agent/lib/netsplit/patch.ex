defmodule Netsplit.Patch do
  @moduledoc "Wraps functions of a library in memory. Its files stay as they are."

  @spec exists?(module) :: boolean
  def exists?(module), do: :code.which(module) != :non_existing

  @doc """
  Makes each of `functions` that the module has call `hook.(name, arguments, original)`. Raises if
  it has none of them. The compiled result is cached between runs.
  """
  @spec wrap(module, [{atom, arity}], {module, atom}) :: :ok
  def wrap(module, functions, hook) do
    path = :code.which(module)
    beam = File.read!(path)
    key = [beam, :erlang.term_to_binary({functions, hook, __MODULE__.module_info(:md5)})]
    name = "#{module}-#{Base.encode16(:erlang.md5(key))}"
    cached = Path.join(Netsplit.Node.project().cache, name)

    code =
      case File.read(cached) do
        {:ok, code} -> code
        {:error, _} -> module |> compile(beam, functions, hook) |> store(cached)
      end

    :code.purge(module)
    {:module, ^module} = :code.load_binary(module, path, code)
    :persistent_term.put(__MODULE__, Map.put(wrapped(), module, module.module_info(:md5)))
  end

  @doc "Raises if a wrapped module has been replaced since."
  @spec verify() :: :ok
  def verify do
    for {module, md5} <- wrapped(), module.module_info(:md5) != md5 do
      raise "#{inspect(module)} was reloaded, so the lab can no longer isolate it."
    end

    :ok
  end

  @spec wrapped?(module) :: boolean
  def wrapped?(module), do: Map.has_key?(wrapped(), module)

  defp wrapped, do: :persistent_term.get(__MODULE__, %{})

  defp compile(module, beam, functions, hook) do
    with {:ok, {_, [debug_info: {_, backend, data}]}} <- :beam_lib.chunks(beam, [:debug_info]),
         {:ok, forms} <- backend.debug_info(:erlang_v1, module, data, []),
         changed when changed != forms <- Enum.map(forms, &wrap_form(&1, functions, hook)),
         {:ok, _, code} <- :compile.forms(changed, [:return_errors, :no_ssa_opt]) do
      code
    else
      _ ->
        names = Enum.map_join(functions, " or ", fn {name, arity} -> "#{name}/#{arity}" end)

        raise "the lab cannot isolate this version of #{inspect(module)}: it needs #{names}, " <>
                "compiled with debug_info. See docs/lab.md for the supported versions."
    end
  end

  defp wrap_form({:function, at, name, arity, clauses} = form, functions, {module, hook}) do
    if {name, arity} in functions do
      variables = for index <- 1..arity//1, do: {:var, at, :"Netsplit#{index}"}
      list = List.foldr(variables, {nil, at}, &{:cons, at, &1, &2})
      target = {:remote, at, {:atom, at, module}, {:atom, at, hook}}
      call = {:call, at, target, [{:atom, at, name}, list, {:fun, at, {:clauses, clauses}}]}
      {:function, at, name, arity, [{:clause, at, variables, [], [call]}]}
    else
      form
    end
  end

  defp wrap_form(form, _functions, _hook), do: form

  # Several nodes may store the same file at once.
  defp store(code, file) do
    partial = "#{file}.#{System.pid()}"
    File.mkdir_p!(Path.dirname(file))
    File.write!(partial, code)
    File.rename!(partial, file)
    code
  end
end
