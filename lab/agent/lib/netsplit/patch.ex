defmodule Netsplit.Patch do
  @moduledoc "Wraps functions of a library in memory. Its files stay as they are."

  alias Netsplit.{Cache, Rewrite}

  @doc "`:code.which/1` would list every directory of the code path."
  @spec exists?(module) :: boolean
  def exists?(module),
    do: :erlang.module_loaded(module) or :code.get_object_code(module) != :error

  @doc """
  Makes each of `functions` that the module has call `hook.(name, arguments, original)`. Raises if
  it has none of them. The compiled result is cached between runs.
  """
  @spec wrap(module, [{atom, arity}], {module, atom}, charlist | nil) :: :ok
  def wrap(module, functions, hook, path \\ nil) do
    path = path || :code.which(module)
    load(module, functions, hook, path)
    patch = %{md5: module.module_info(:md5), arguments: {module, functions, hook, path}}
    :persistent_term.put(__MODULE__, Map.put(wrapped(), module, patch))
  end

  @doc "The arguments of each call of `wrap/4` whose hook is in one of these modules."
  @spec hooked_by([module]) :: [{module, [{atom, arity}], {module, atom}, charlist}]
  def hooked_by(owners) do
    for {_, %{arguments: {_, _, {owner, _}, _} = arguments}} <- wrapped(),
        owner in owners,
        do: arguments
  end

  @doc "Like `wrap/4`, for a module that may be replaced later."
  @spec load(module, [{atom, arity}], {module, atom}, charlist) :: :ok
  def load(module, functions, hook, path) do
    beam = File.read!(path)
    key = key(beam, functions, hook)
    code = Cache.fetch("#{module}-#{key}", key, fn -> compile(module, beam, functions, hook) end)

    :code.purge(module)
    {:module, ^module} = :code.load_binary(module, path, code)
    :ok
  end

  @doc """
  Like `wrap/4`, for a module of OTP or Elixir. The result is a file that all projects share, and
  that the module can be rewritten from once more.
  """
  @spec replace(module, [{atom, arity}], {module, atom}) :: :ok
  def replace(module, functions, hook) do
    {^module, beam, _} = :code.get_object_code(module)
    agent = Path.dirname(:code.which(__MODULE__))
    file = Path.join([agent, "patched", key(beam, functions, hook), "#{module}.beam"])

    code =
      with {:ok, code} <- File.read(file),
           {:ok, ^module, _} <- :beam_lib.all_chunks(code) do
        code
      else
        _ -> tap(compile(module, beam, functions, hook, [:debug_info]), &Cache.write(file, &1))
      end

    :code.unstick_mod(module)
    {:module, ^module} = :code.load_binary(module, String.to_charlist(file), code)
    :ok
  end

  @doc "Raises if a wrapped module has been replaced since."
  @spec verify() :: :ok
  def verify do
    for {module, %{md5: md5}} <- wrapped(), module.module_info(:md5) != md5 do
      raise "#{inspect(module)} was reloaded, so the lab can no longer isolate it."
    end

    :ok
  end

  @spec wrapped?(module) :: boolean
  def wrapped?(module), do: Map.has_key?(wrapped(), module)

  defp wrapped, do: :persistent_term.get(__MODULE__, %{})

  defp key(beam, functions, hook) do
    versions = for module <- [__MODULE__, Rewrite], do: module.module_info(:md5)
    Base.encode16(:erlang.md5([beam, versions, :erlang.term_to_binary({functions, hook})]))
  end

  @doc "Returns the code that `wrap/4` would load."
  @spec compile(module, binary, [{atom, arity}], {module, atom}, list) :: binary
  def compile(module, beam, functions, hook, options \\ []) do
    with {:ok, forms} <- Rewrite.forms(beam),
         changed when changed != forms <- Enum.map(forms, &wrap_form(&1, functions, hook)),
         {:ok, _, code} <- :compile.forms(changed, [:return_errors, :no_ssa_opt | options]) do
      code
    else
      _ ->
        names = Enum.map_join(functions, " or ", fn {name, arity} -> "#{name}/#{arity}" end)

        raise "the lab cannot isolate this version of #{inspect(module)}: it needs #{names}, " <>
                "compiled with debug_info. See docs/lab/README.md for tested versions."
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
