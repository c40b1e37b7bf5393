defmodule Netsplit.Patch do
  @moduledoc "Wraps functions of a library in memory. Its files stay as they are."

  alias Netsplit.{Cache, Rewrite}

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
    versions = for module <- [__MODULE__, Rewrite], do: module.module_info(:md5)
    key = Base.encode16(:erlang.md5([beam, versions, :erlang.term_to_binary({functions, hook})]))
    code = Cache.fetch("#{module}-#{key}", key, fn -> compile(module, beam, functions, hook) end)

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
    with {:ok, forms} <- Rewrite.forms(beam),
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

      arguments = [
        {:atom, at, name},
        Rewrite.list(variables, at),
        {:fun, at, {:clauses, clauses}}
      ]

      call = Rewrite.remote_call(module, hook, arguments, at)
      {:function, at, name, arity, [{:clause, at, variables, [], [call]}]}
    else
      form
    end
  end

  defp wrap_form(form, _functions, _hook), do: form
end
