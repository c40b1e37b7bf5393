defmodule Netsplit.Drill.Script.Shadow do
  @moduledoc """
  A shadow is a copy of a module of the project or a dependency, whose calls go through
  `Netsplit.Drill.Script.Outside`. The script's VM compiles it on first use. The original stays
  loaded, because closures that travel to and from the nodes need its exact code.
  """

  alias Netsplit.Drill.{Clock, Places}
  alias Netsplit.Drill.Script.Outside
  alias Netsplit.{Rewrite, Source}

  @prefix "#{__MODULE__}."

  @doc "Whether a module belongs to the project or a dependency."
  @spec covers?(module) :: boolean
  # Code that only computes may still emit events.
  def covers?(:telemetry), do: false

  def covers?(module) do
    case :code.which(module) do
      [_ | _] = path ->
        not (standard?(path) or agent?(module) or Source.Modules.from_file?(module))

      _not_on_disk ->
        false
    end
  end

  defp standard?(path) do
    roots =
      for root <- [:code.lib_dir(), Path.dirname(:code.lib_dir(:elixir))],
          do: Path.expand(root) <> "/"

    String.starts_with?(Path.expand(path), roots)
  end

  defp agent?(module), do: String.starts_with?(Atom.to_string(module), "Elixir.Netsplit.")

  @doc "Returns the module to call in place of `module`, which is itself if it has no shadow."
  @spec of(module) :: module
  def of(module) when is_atom(module) do
    key = {__MODULE__, module}

    once = fn ->
      :persistent_term.get(key, nil) || tap(build(module), &:persistent_term.put(key, &1))
    end

    :persistent_term.get(key, nil) || :global.trans({key, self()}, once, [node()])
  end

  def of(other), do: other

  @doc "Whether a term holds a closure that a shadow made."
  @spec closure_in?(term) :: boolean
  def closure_in?(function) when is_function(function) do
    info = Function.info(function)
    String.starts_with?(Atom.to_string(info[:module]), @prefix) or closure_in?(info[:env])
  end

  def closure_in?([head | tail]), do: closure_in?(head) or closure_in?(tail)
  def closure_in?(tuple) when is_tuple(tuple), do: closure_in?(Tuple.to_list(tuple))
  def closure_in?(map) when is_map(map), do: closure_in?(Map.to_list(map))
  def closure_in?(_leaf), do: false

  defp build(module) do
    name = String.to_atom(@prefix <> Atom.to_string(module))

    with true <- covers?(module) and (Places.user_module?(module) or not running?(module)),
         {_, beam, _} <- :code.get_object_code(module),
         true <- copyable?(module, beam),
         {:ok, forms} <- Rewrite.forms(beam),
         forms = Enum.flat_map(forms, &copy(&1, module, name)),
         {:ok, _, code} <- :compile.noenv_forms(forms, [:return_errors, :no_ssa_opt]),
         {:module, _} <- :code.load_binary(name, ~c"shadow", code) do
      name
    else
      _ -> module
    end
  end

  # A library that runs in this VM, such as an HTTP client that the script started, needs no node.
  defp running?(module),
    do:
      List.keymember?(Application.started_applications(), Application.get_application(module), 0)

  # A copy would lack the native functions of a module, and what the lab has patched in it.
  defp copyable?(module, beam) do
    Code.ensure_loaded?(module) and module.module_info(:nifs) == [] and
      not function_exported?(module, :__protocol__, 1) and
      (loaded?(module, beam) or loaded?(module, Clock.rewrite_or_keep(beam)))
  end

  defp loaded?(module, beam), do: :beam_lib.md5(beam) == {:ok, {module, module.module_info(:md5)}}

  defp copy({:attribute, at, :module, _}, _module, name), do: [{:attribute, at, :module, name}]
  defp copy({:attribute, _, kind, _}, _module, _name) when kind in [:on_load, :spec], do: []
  defp copy({:function, _, _, _, _} = function, module, _name), do: [redirect(function, module)]
  defp copy(form, _module, _name), do: [form]

  defp redirect({:clause, at, patterns, guards, body}, caller),
    do: {:clause, at, patterns, guards, redirect(body, caller)}

  defp redirect({:call, at, {:remote, _, module, name} = callee, arguments}, caller) do
    arguments = redirect(arguments, caller)

    if watched?(module, name) do
      call = [{:atom, at, caller}, redirect(module, caller), name, Rewrite.list(arguments, at)]
      Rewrite.remote_call(Outside, :call_from, call, at)
    else
      {:call, at, callee, arguments}
    end
  end

  # Erlang imports these.
  defp redirect({:call, at, {:atom, _, name}, arguments} = call, caller)
       when name in [:node, :nodes, :whereis] do
    if function_exported?(caller, :__info__, 1) or
         function_exported?(caller, name, length(arguments)) or
         not :erl_internal.bif(name, length(arguments)),
       do: put_elem(call, 3, redirect(arguments, caller)),
       else: redirect(Rewrite.remote_call(:erlang, name, arguments, at), caller)
  end

  defp redirect({:fun, at, {:function, module, name, {:integer, _, arity}}} = capture, caller) do
    variables = for index <- 1..arity//1, do: {:var, at, :"Netsplit@#{index}"}
    body = redirect({:call, at, {:remote, at, module, name}, variables}, caller)

    if watched?(module, name),
      do: {:fun, at, {:clauses, [{:clause, at, variables, [], [body]}]}},
      else: capture
  end

  defp redirect(form, caller) when is_tuple(form),
    do: form |> Tuple.to_list() |> redirect(caller) |> List.to_tuple()

  defp redirect(forms, caller) when is_list(forms), do: Enum.map(forms, &redirect(&1, caller))
  defp redirect(leaf, _caller), do: leaf

  defp watched?({:atom, _, module}, {:atom, _, name}), do: Outside.watches?(module, name)
  defp watched?(_module, _name), do: true
end
