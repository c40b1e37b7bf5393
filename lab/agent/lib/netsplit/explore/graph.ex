defmodule Netsplit.Explore.Graph do
  @moduledoc """
  Computes what a function can reach through calls, messages, started processes, jobs,
  configuration and dependencies. Follows only static references. The fence catches the rest at
  runtime.
  """

  alias Netsplit.Drill.Places
  alias Netsplit.Explore.Modules

  @type function_name :: {:call, module, atom}

  # These dependencies are not followed: they reach only the lab's nodes and scratch database.
  @contained_dependencies ~w(ecto ecto_sql db_connection postgrex oban phoenix phoenix_pubsub phoenix_live_view
                plug horde delta_crdt syn swarm libcluster ra khepri telemetry tzdata gettext)

  # Callbacks that a library invokes on a module passed to it. `init/1` is omitted, because the
  # fence blocks any connection it opens.
  @entry_callbacks ~w(perform process run apply state_enter)a
  @servers [GenServer, GenStateMachine, GenStage, :gen_server, :gen_statem, :gen_event]

  @doc "Returns the transitive callees of a function, without looking inside dependencies."
  @spec callees(function_name) :: MapSet.t()
  def callees(function), do: closure([function], &calls/1, MapSet.new())

  @spec calls(function_name) :: [function_name]
  def calls({:call, module, name}) do
    uses = if Places.own?(module), do: Modules.get(module).functions[name] || [], else: []

    for({:local, f} <- uses, do: {:call, module, f}) ++
      for({:call, _, _} = call <- uses, do: call)
  end

  @doc "Returns all reachable calls and modules. Does not expand nodes for which `stop?` is true."
  @spec reachable(function_name, (term -> as_boolean(term))) :: MapSet.t()
  def reachable(function, stop?) do
    next = fn node ->
      if stop?.(node), do: [], else: Modules.memoize({:next, node}, fn -> successors(node) end)
    end

    closure([function], next, MapSet.new())
  end

  defp closure([], _next, seen), do: seen

  defp closure([node | rest], next, seen) do
    if MapSet.member?(seen, node),
      do: closure(rest, next, seen),
      else: closure(next.(node) ++ rest, next, MapSet.put(seen, node))
  end

  defp successors({:call, module, name}),
    do:
      if(followable?(module),
        do: follow(Modules.get(module).functions[name] || [], module),
        else: []
      )

  defp successors({:handler, module, name, tag}),
    do:
      for(
        {^name, ^tag, uses} <- Modules.get(module).handlers,
        node <- follow(uses, module),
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
            not (Places.own?(module) and List.keymember?(clauses, name, 0)),
            do: {:call, module, name}

      entries ++ for {_, _, _, nil} = handler <- handlers(module), do: handler
    else
      []
    end
  end

  defp successors(_leaf), do: []

  defp follow(uses, module) do
    uses = uses ++ config_references(uses, module)
    atoms = for {:atom, atom} <- uses, do: atom
    receivers = if Enum.any?(uses, &sends?/1), do: receivers(module), else: []
    Enum.flat_map(uses, &follow(&1, module, atoms)) ++ receivers
  end

  defp follow({:local, name}, module, _atoms),
    do: [{:call, if(Modules.get(module).functions[name], do: module, else: :erlang), name}]

  # Treat a module atom plus the name of one of its exports as an MFA.
  defp follow({:atom, atom}, module, atoms) do
    named = for name <- atoms, exports?(atom, name), do: {:call, atom, name}
    [{:module, atom} | named] ++ if(atom && Places.own?(module), do: own_handlers(atom), else: [])
  end

  defp follow({:dynamic, name, _arity}, _module, atoms),
    do: for(module <- atoms, exports?(module, name), do: {:call, module, name})

  defp follow(use, _module, _atoms), do: [use]

  # Assume that a dependency may message any of its servers: its client is often a separate module
  # that takes the server's name.
  defp receivers(module) do
    if Places.own?(module),
      do: [{:module, module}],
      else:
        for(
          {server, 1} <- Modules.modules_by_export(Modules.application(module))[:init] || [],
          do: {:module, server}
        )
  end

  defp sends?({:call, module, name}) when module in @servers,
    do: name in [:call, :cast, :multi_call, :abcast, :notify]

  defp sends?({:call, module, name}),
    do: module in [:erlang, Process] and name in [:send, :send_after]

  defp sends?(_use), do: false

  defp followable?(module), do: Modules.application(module) not in [nil | @contained_dependencies]

  defp exports?(module, name) do
    if followable?(module),
      do: List.keymember?(Modules.get(module).exports, name, 0),
      else: module in [System, Port, :httpc, :gen_tcp, :gen_udp]
  end

  defp handlers(module),
    do:
      for(
        {name, tag, _} <- Modules.get(module).handlers,
        uniq: true,
        do: {:handler, module, name, tag}
      )

  defp own_handlers(tag) do
    Modules.memoize(:handlers, fn ->
      Modules.own()
      |> Enum.reject(&Modules.get(&1).framework?)
      |> Enum.flat_map(&handlers/1)
      |> Enum.group_by(&elem(&1, 3))
    end)[tag] || []
  end

  defp config_references(uses, module) do
    if Enum.any?(uses, &match?({:call, m, _} when m in [Application, :application], &1)),
      do:
        Enum.flat_map(
          for({:atom, key} <- uses, do: key),
          &(configuration()[{Modules.application(module), &1}] || [])
        ),
      else: []
  end

  # Maps `{application, key}` to the atoms and functions in that config value.
  defp configuration do
    Modules.memoize(:configuration, fn ->
      for path <- Enum.map(:code.get_path(), &to_string/1),
          Netsplit.Files.real(path) != path,
          name = Path.basename(Path.dirname(path)),
          name not in @contained_dependencies,
          {key, value} <- Application.get_all_env(String.to_atom(name)),
          not (Places.own?(key) and Modules.get(key).framework?),
          into: %{},
          do: {{name, key}, mentions(value)}
    end)
  end

  defp mentions(atom) when is_atom(atom), do: [{:atom, atom}]
  defp mentions(tuple) when is_tuple(tuple), do: mentions(Tuple.to_list(tuple))
  defp mentions(map) when is_map(map), do: mentions(Map.values(map))

  defp mentions([head | tail]), do: mentions(head) ++ mentions(tail)

  defp mentions(fun) when is_function(fun),
    do: [{:call, Function.info(fun)[:module], Function.info(fun)[:name]}]

  defp mentions(_other), do: []
end
