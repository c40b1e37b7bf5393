defmodule Netsplit.Steps.Sharing do
  @moduledoc """
  Makes both nodes use one copy of a store, to confirm that the store caused a failure. The copy
  is on the first node that has one. The results of a Registry or a supervisor are merged instead,
  since members must be local.
  """

  alias Netsplit.Steps.{Journal, Program, Remote, State, Stores}

  @type call :: {module, atom, list}

  @spec install() :: :ok
  def install do
    functions = [whereis_name: 1, lookup: 2, match: 4, select: 2, count: 1, dispatch: 4]
    Netsplit.Patch.replace(Registry, functions, {__MODULE__, :registry})
  end

  @spec any_shared?() :: boolean
  def any_shared?, do: State.get(:shared, []) != []

  @spec shared?(Journal.store()) :: boolean
  def shared?(store), do: store.name in State.get(:shared, [])

  @doc "Whether node b lacks a store only because a test or its helper has created it."
  @spec created_by_test?(Journal.store()) :: boolean
  def created_by_test?(%{target: target, name: name}) do
    not State.home?() and not Stores.exists?(target) and not State.get(:booting?, false) and
      State.at_home(fn -> Stores.exists?(target) and !State.get({:made, name}) end) and
      State.at_home(fn -> :application.get_application(owner(target)) == :undefined end)
  end

  def created_by_test?(_store), do: false

  defp owner(name), do: Process.whereis(name) || :ets.info(name, :owner)

  @doc "The arguments of `:ets.new/2` for a table that the other node can write to."
  @spec public_table_arguments(module, list) :: list
  def public_table_arguments(:ets, [name, options]),
    do: [name, if(State.second_node_joined?(), do: options ++ [:public], else: options)]

  def public_table_arguments(_module, arguments), do: arguments

  @spec call(atom, Journal.store(), call) :: term
  def call(family, store, {module, function, arguments} = call),
    do:
      if(shared?(store) and not per_node_line?(),
        do: call_shared(family, store, call),
        else: apply(module, function, arguments)
      )

  # The application merges the nodes' answers itself, so a shared copy would count twice.
  defp per_node_line? do
    with [_ | _] = lines <- State.get(:per_node, []),
         %{path: path, line: line} <- Program.current_location().place,
         do: "#{path}:#{line}" in lines,
         else: (_ -> false)
  end

  # As in `:rpc.multicall(Registry, :select, …)`, which has no line in the application.
  defp asked_by_node? do
    {_, stack} = Process.info(self(), :current_stacktrace)
    List.keymember?(stack, :erpc, 0)
  end

  defp call_shared(:registry, _store, {_, function, [_ | rest]} = call)
       when function in [:keys, :values],
       do: apply_on_node(node(List.last(rest)), call)

  defp call_shared(:children, %{target: name}, {module, function, _}) do
    State.on_both(fn ->
      if Process.whereis(name), do: [apply(module, function, [name])], else: []
    end)
    |> Enum.concat()
    |> Enum.reduce(&merge_children/2)
  end

  defp call_shared(:registry, _store, call), do: apply_on_node(node(), call)

  defp call_shared(:broadcast, _store, call),
    do: hd(Enum.map(State.nodes(), &apply_on_node(&1, call)))

  defp call_shared(:server, store, {_, :whereis, _}), do: whereis(store)

  defp call_shared(:server, store, {module, function, [server | rest]}),
    do: apply(module, function, [whereis(store) || server | rest])

  defp call_shared(:table, %{target: name}, call) do
    result = apply_on_node(node_with_store(name), call)
    if elem(call, 1) == :whereis and result != :undefined, do: name, else: result
  end

  defp call_shared(:table, store, {module, function, arguments}) do
    State.at_home(fn ->
      own = List.update_at(arguments, store.at, &State.get({:handle_of, store.name}, &1))
      apply(module, function, own)
    end)
  end

  defp call_shared(_family, _store, call), do: apply_on_node(State.home(), call)

  @spec apply_on_node(node, call) :: term
  def apply_on_node(node, {module, function, arguments}) do
    run = fn -> apply(module, function, arguments) end
    if node == State.home(), do: Remote.run_in_test_process(run), else: State.on(node, run)
  end

  defp node_with_store(name),
    do: Enum.find(State.nodes(), node(), &State.on(&1, fn -> Stores.exists?(name) end))

  @spec whereis(Journal.store()) :: pid | nil
  def whereis(%{server: server} = store) do
    node = if is_atom(server) and shared?(store), do: node_with_store(server), else: node()
    State.on(node, fn -> State.try_or_default(fn -> GenServer.whereis(server) end) end)
  end

  @spec start_unless_running(call) :: term
  def start_unless_running({module, function, arguments}) do
    with true <-
           any_shared?() and not State.get(:booting?, false) and
             Keyword.keyword?(List.last(arguments)),
         %{kind: :process} = store <- Stores.for_server(List.last(arguments)[:name]),
         pid when is_pid(pid) <- whereis(store),
         do: {:error, {:already_started, pid}},
         else: (_ -> apply(module, function, arguments))
  end

  @doc false
  @spec registry(atom, list, function) :: term
  def registry(_function, [name | _] = arguments, original) do
    if any_shared?() and shared?(Stores.for_registry(name)) and
         not (per_node_line?() or asked_by_node?()),
       do: Enum.reduce(State.on_both(fn -> apply(original, arguments) end), &merge_results/2),
       else: apply(original, arguments)
  end

  # `:supervisor.count_children/1` returns a keyword list, and Elixir's a map.
  defp merge_children(second, %{} = first), do: Map.merge(first, second, fn _, a, b -> a + b end)

  defp merge_children(second, [{_, _} | _] = first),
    do: Keyword.merge(first, second, fn _, a, b -> a + b end)

  # A child with an id runs on each node.
  defp merge_children(second, first),
    do:
      Enum.uniq_by(first ++ second, fn {id, pid, _, _} ->
        if id == :undefined, do: pid, else: id
      end)

  defp merge_results(second, first) when is_list(first), do: first ++ second
  defp merge_results(second, first) when is_integer(first), do: first + second
  defp merge_results(second, :undefined), do: second
  defp merge_results(_second, first), do: first
end
