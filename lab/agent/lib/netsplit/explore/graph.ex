defmodule Netsplit.Explore.Graph do
  @moduledoc """
  Computes what a function can reach through calls, messages, started processes, jobs,
  configuration and dependencies. Follows only static references. The fence catches the rest at
  runtime.
  """

  alias Netsplit.Drill.Places
  alias Netsplit.Explore.Modules

  @type function_name :: {:call, module, atom}

  # These dependencies are not followed: they are assumed to reach only the lab's nodes and
  # scratch database.
  @unfollowed_dependencies ~w(ecto ecto_sql db_connection postgrex oban phoenix phoenix_pubsub phoenix_live_view
                plug horde delta_crdt syn swarm libcluster ra khepri telemetry tzdata gettext)

  # Callbacks that a library invokes on a module passed to it. `init/1` is omitted, because the
  # fence blocks any connection it opens.
  @entry_callbacks ~w(perform process run apply state_enter)a
  @server_behaviours [GenServer, GenStateMachine, GenStage, :gen_server, :gen_statem, :gen_event]

  @doc "Returns the transitive callees of a function, without looking inside dependencies."
  @spec callees(function_name) :: MapSet.t()
  def callees(function), do: transitive_closure([function], &direct_callees/1, MapSet.new())

  @spec direct_callees(function_name) :: [function_name]
  def direct_callees({:call, module, name}) do
    uses = if Places.user_module?(module), do: Modules.get(module).functions[name] || [], else: []

    for({:local, f} <- uses, do: {:call, module, f}) ++
      for({:call, _, _} = call <- uses, do: call)
  end

  @doc "Returns all reachable calls and modules. Does not expand nodes for which `stop?` is true."
  @spec reachable(function_name, (term -> as_boolean(term))) :: MapSet.t()
  def reachable(function, stop?) do
    next = fn node ->
      if stop?.(node), do: [], else: Modules.memoize({:next, node}, fn -> successors(node) end)
    end

    transitive_closure([function], next, MapSet.new())
  end

  defp transitive_closure([], _next, seen), do: seen

  defp transitive_closure([node | rest], next, seen) do
    if MapSet.member?(seen, node),
      do: transitive_closure(rest, next, seen),
      else: transitive_closure(next.(node) ++ rest, next, MapSet.put(seen, node))
  end

  defp successors({:call, module, name}),
    do:
      if(followable?(module),
        do: follow_references(Modules.get(module).functions[name] || [], module),
        else: []
      )

  defp successors({:handler, module, name, tag}),
    do:
      for(
        {^name, ^tag, uses} <- Modules.get(module).handlers,
        node <- follow_references(uses, module),
        do: node
      )

  defp successors({:module, module}) do
    if followable?(module) and not Modules.get(module).framework? do
      %{exports: exports, handlers: clauses} = Modules.get(module)

      entries =
        for {name, arity} <- exports,
            name in @entry_callbacks or String.starts_with?("#{name}", "handle_") or
              (arity == 3 and {:callback_mode, 0} in exports),
            # The user's handlers are followed per message tag, a dependency's as whole functions.
            not (Places.user_module?(module) and List.keymember?(clauses, name, 0)),
            do: {:call, module, name}

      entries ++ for {_, _, _, nil} = handler <- handler_nodes(module), do: handler
    else
      []
    end
  end

  defp successors(_leaf), do: []

  defp follow_references(uses, module) do
    uses = uses ++ config_references(uses, module)
    atoms = for {:atom, atom} <- uses, do: atom
    receivers = if Enum.any?(uses, &sends?/1), do: message_receivers(module), else: []
    Enum.flat_map(uses, &follow_reference(&1, module, atoms)) ++ receivers
  end

  defp follow_reference({:local, name}, module, _atoms),
    do: [{:call, if(Modules.get(module).functions[name], do: module, else: :erlang), name}]

  # Treat a module atom plus the name of one of its exports as an MFA.
  defp follow_reference({:atom, atom}, module, atoms) do
    named = for name <- atoms, exports?(atom, name), do: {:call, atom, name}

    [{:module, atom} | named] ++
      if(atom && Places.user_module?(module), do: user_handlers_for_tag(atom), else: [])
  end

  defp follow_reference({:dynamic, name, _arity}, _module, atoms),
    do: for(module <- atoms, exports?(module, name), do: {:call, module, name})

  defp follow_reference(use, _module, _atoms), do: [use]

  # Assume that a dependency may message any of its servers: its client is often a separate module
  # that takes the server's name.
  defp message_receivers(module) do
    if Places.user_module?(module),
      do: [{:module, module}],
      else:
        for(
          {server, 1} <- Modules.modules_by_export(Modules.application(module))[:init] || [],
          do: {:module, server}
        )
  end

  defp sends?({:call, module, name}) when module in @server_behaviours,
    do: name in [:call, :cast, :multi_call, :abcast, :notify]

  defp sends?({:call, module, name}),
    do: module in [:erlang, Process] and name in [:send, :send_after]

  defp sends?(_use), do: false

  defp followable?(module),
    do: Modules.application(module) not in [nil | @unfollowed_dependencies]

  defp exports?(module, name) do
    if followable?(module),
      do: List.keymember?(Modules.get(module).exports, name, 0),
      else: module in [System, Port, :httpc, :gen_tcp, :gen_udp]
  end

  defp handler_nodes(module),
    do:
      for(
        {name, tag, _} <- Modules.get(module).handlers,
        uniq: true,
        do: {:handler, module, name, tag}
      )

  defp user_handlers_for_tag(tag) do
    Modules.memoize(:handlers, fn ->
      Modules.user_modules()
      |> Enum.reject(&Modules.get(&1).framework?)
      |> Enum.flat_map(&handler_nodes/1)
      |> Enum.group_by(&elem(&1, 3))
    end)[tag] || []
  end

  defp config_references(uses, module) do
    if Enum.any?(uses, &match?({:call, m, _} when m in [Application, :application], &1)),
      do:
        Enum.flat_map(
          for({:atom, key} <- uses, do: key),
          &(config_reference_index()[{Modules.application(module), &1}] || [])
        ),
      else: []
  end

  # Maps `{application, key}` to the atoms and functions in that config value.
  defp config_reference_index do
    Modules.memoize(:configuration, fn ->
      for path <- Enum.map(:code.get_path(), &to_string/1),
          Netsplit.Files.real(path) != path,
          name = Path.basename(Path.dirname(path)),
          name not in @unfollowed_dependencies,
          {key, value} <- Application.get_all_env(String.to_atom(name)),
          not (Places.user_module?(key) and Modules.get(key).framework?),
          into: %{},
          do: {{name, key}, references_in_term(value)}
    end)
  end

  defp references_in_term(atom) when is_atom(atom), do: [{:atom, atom}]

  defp references_in_term(tuple) when is_tuple(tuple),
    do: references_in_term(Tuple.to_list(tuple))

  defp references_in_term(map) when is_map(map), do: references_in_term(Map.values(map))

  defp references_in_term([head | tail]), do: references_in_term(head) ++ references_in_term(tail)

  defp references_in_term(fun) when is_function(fun),
    do: [{:call, Function.info(fun)[:module], Function.info(fun)[:name]}]

  defp references_in_term(_other), do: []
end
