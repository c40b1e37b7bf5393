defmodule Netsplit.Record.Plugs do
  @moduledoc """
  Wraps the plugs that receive the tests' requests. Recompiling every router and controller would
  be slow, so plugs other than endpoints are wrapped only if test code calls them.
  """

  alias Netsplit.{Patch, Rewrite}
  alias Netsplit.Record.{Modules, Requests}

  @doc "`own` are the application's modules. Those in `wrapped` already report to `Calls`."
  @spec start([Modules.t()], [Modules.t()]) :: :ok
  def start(own, wrapped) do
    plugs =
      for true <- [Patch.exists?(Plug.Test)],
          info <- own -- wrapped,
          {:call, 2} in info.exports,
          into: %{},
          do: {info.module, entry_functions(info)}

    :persistent_term.put(__MODULE__, plugs)
    {:ok, _} = Agent.start(fn -> plugs end, name: __MODULE__)
    for info <- own, {:__sockets__, 0} in info.exports, do: wrap({info.module, :call, 2})

    for support <- Netsplit.Node.modules() -- Enum.map(own, & &1.module),
        plugs != %{},
        {_, beam, _} <- [:code.get_object_code(support)],
        do: Enum.each(Rewrite.imports(beam), &wrap/1)

    :ok
  end

  defp entry_functions(%{exports: exports}) do
    if {:action, 2} in exports,
      do: for({name, 2} <- exports, Modules.ordinary_name?(name), do: {name, 2}),
      else: [call: 2]
  end

  @doc "Wraps the plug that a test file calls, if any. Invoked by the compiler tracer."
  @spec wrap_if_plug(mfa, Macro.Env.t()) :: :ok
  def wrap_if_plug({Phoenix.ConnTest, :dispatch, _}, %{module: test}) do
    if test && Module.open?(test),
      do: wrap({Module.get_attribute(test, :endpoint), :call, 2}),
      else: :ok
  end

  def wrap_if_plug(function, _env), do: wrap(function)

  defp wrap({module, name, arity}) do
    if {name, arity} in Map.get(:persistent_term.get(__MODULE__), module, []),
      do: Agent.update(__MODULE__, &wrap_if_pending(&1, module), :infinity),
      else: :ok
  end

  defp wrap_if_pending(pending, module) do
    with %{^module => functions} <- pending,
         do: Patch.load(module, functions, {Requests, :plug}, :code.which(module))

    Map.delete(pending, module)
  rescue
    # The plug has no debug info, or a test has mocked it. The calls it makes are still recorded.
    _ -> Map.delete(pending, module)
  end
end
