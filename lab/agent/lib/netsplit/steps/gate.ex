defmodule Netsplit.Steps.Gate do
  @moduledoc "Intercepts calls to stores, and records whether each one read or wrote."

  alias Netsplit.Steps.{Declarations, Disk, Journal, Libraries, Program, Restart, Sandbox}
  alias Netsplit.Steps.{Indirect, Sharing, State, Stores}

  @miss_results [[], nil, false, :error, :miss, :not_found, :undefined, {:ok, nil}, {:ok, false}]
  @state_timeout 100

  @spec call(module, atom, list) :: term
  def call(module, function, arguments),
    do: intercept(Stores.call_category(module, function), {module, function, arguments})

  defp intercept(:repo, {_, _, arguments}), do: Sandbox.start_repo(arguments)
  defp intercept(:file, {:file, function, arguments}), do: Disk.call(:file, function, arguments)

  defp intercept(:source, {module, function, arguments}) do
    Journal.record_access(nil, :read)
    apply(module, function, arguments)
  end

  defp intercept(:cluster, {module, function, arguments}) do
    Journal.record_access(Stores.cluster(), :read)
    apply(module, function, arguments)
  end

  defp intercept(:new, {module, function, [name | _] = arguments}) do
    handle = apply(module, function, Sharing.public_table_arguments(module, arguments))

    if is_atom(handle), do: alias_test_table(handle)

    cond do
      is_atom(handle) or module == :dets -> note_created(Stores.for_table(module, name))
      not Journal.serving_step?() -> note_created(register_unnamed_table(module, name, handle))
      true -> nil
    end

    handle
  end

  defp intercept(:start, call) do
    result = Sharing.start_unless_running(call)

    with {:ok, pid} when is_pid(pid) <- result, %{} = store <- started_server(pid, call) do
      if store.kind != :registry, do: note_created(store)
      if Journal.serving_step?(), do: Restart.register_cleanup({Process, :exit, [pid, :kill]})

      if store.kind == :cluster and node(pid) != node(),
        do: State.at_home(fn -> State.put({:test, {:placed, pid}}, store.server) end)

      record(store, :write, if(elem(call, 1) != :start_link, do: call))
    end

    with {:error, {:already_started, pid}} <- result,
         %{} = store <- started_server(pid, call),
         do: Journal.record_access(store, :read)

    if is_tuple(result) and elem(result, 0) == :ok, do: record_children_change(call, call)
    result
  end

  defp intercept(:pid, {module, function, arguments} = call) do
    pid = List.last(arguments)
    store = if function == :terminate_child and is_pid(pid), do: Stores.for_server(pid)
    if store, do: record(store, :write, nil)
    record_children_change(call, nil)

    if Sharing.any_shared?() and is_pid(pid),
      do: Sharing.apply_on_node(node(pid), call),
      else: apply(module, function, arguments)
  end

  # A broadcast writes to each server whose state it changes.
  defp intercept(family, {_, function, arguments} = call) when family in [:broadcast, :publish] do
    before =
      for store <- Stores.subscribers(arguments),
          do: {store, store_version(:server, store, function)}

    result = access_store(family, call)

    for {store, {:state, _} = old} <- before,
        {:state, _} = now <- [store_version(:server, store, function)],
        now !== old,
        do: record(store, :write, replay_call(store, call, now))

    result
  end

  defp intercept(family, call), do: Indirect.seen(family, fn -> access_store(family, call) end)

  # A pid does not show its name in every registry, such as syn.
  defp started_server(pid, {_, _, arguments}) do
    options = List.last(arguments)
    Stores.for_server(pid) || if Keyword.keyword?(options), do: Stores.for_server(options[:name])
  end

  defp record_children_change({module, function, [supervisor | _]}, replayed)
       when module in [Supervisor, DynamicSupervisor] and
              function in [:start_child, :terminate_child] do
    with %{} = store <- Stores.for_children(supervisor), do: record(store, :write, replayed)
  end

  defp record_children_change(_call, _replayed), do: nil

  defp access_store(family, {module, function, arguments} = call) do
    store = Stores.for_call(family, module, function, arguments)

    cond do
      store == nil ->
        apply(module, function, arguments)

      Sharing.created_by_test?(store) ->
        Sharing.apply_on_node(State.home(), call)

      true ->
        run_and_record_access(family, Map.put(store, :key, Stores.key_hash(store, call)), call)
    end
  end

  # Whether a server or library call wrote is known only afterwards. A `:miss` is recorded first,
  # so that the queries it makes meanwhile are ordered after the access.
  defp run_and_record_access(family, store, {_, function, _} = call) do
    State.put({:inside, self()}, true)
    opaque? = family in [:server, :library]
    before = store_version(family, store, function)

    may_load? = family == :library or function in [:call, :get_and_update]

    if may_load?, do: Journal.record_access(store, :miss)

    result =
      try do
        Sharing.call(family, store, call)
      catch
        kind, reason ->
          Journal.record_access(store, :miss)
          :erlang.raise(kind, reason, __STACKTRACE__)
      end

    now = store_version(family, store, function)
    store = Map.put(store, :saw, :erlang.phash2(stable_shape(result, 3)))

    cond do
      if(opaque?, do: now !== before, else: Stores.write?(function)) ->
        record(store, :write, replay_call(store, call, now))

      miss?(call, result) ->
        Journal.record_access(store, :miss)

      true ->
        Journal.record_access(store, :read)
    end

    result
  after
    State.take({:inside, self()})
  end

  # Reduces a result to parts that are usually equal between runs: atoms, small integers and
  # sizes.
  defp stable_shape(term, _) when is_atom(term) or term in 0..10_000, do: term
  defp stable_shape(_term, 0), do: nil

  defp stable_shape(term, depth) when is_tuple(term),
    do: Enum.map(Tuple.to_list(term), &stable_shape(&1, depth - 1))

  defp stable_shape(list, depth) when length(list) > 0,
    do: {length(list), stable_shape(hd(list), depth - 1)}

  defp stable_shape(term, _), do: is_map(term) && map_size(term)

  defp miss?({:persistent_term, :get, [_, default]}, result), do: result === default
  defp miss?(_call, result), do: result in @miss_results or match?({:error, _}, result)

  defp store_version(:library, _store, _function),
    do: Enum.sum(State.on_both(&Libraries.write_count/0))

  defp store_version(:server, store, function) when function != :whereis do
    with pid when is_pid(pid) and pid != self() <- Sharing.whereis(store),
         module when module != nil <- State.on(node(pid), fn -> Stores.module_of(pid) end),
         do:
           State.try_or_default(
             fn -> {:state, :sys.get_state(pid, @state_timeout)} end,
             make_ref()
           )
  end

  defp store_version(_family, _store, _function), do: nil

  defp replay_call(store, _call, {:state, state}),
    do: {:sys, :replace_state, [store.server, fn _ -> state end]}

  defp replay_call(_store, call, _version), do: call

  defp record(store, :write, call) do
    Journal.record_access(Map.put(store, :blind, blind_write?(store, call)), :write)
    Restart.note_write(store, call)
  end

  defp blind_write?(%{kind: :children}, _call), do: true

  defp blind_write?(%{kind: kind}, {_, function, _}) when kind in [:table, :term],
    do: function in [:insert, :put, :put_env]

  defp blind_write?(_store, _call), do: false

  defp note_created(store) do
    Declarations.record_declaration(store)
    # This outlasts the test, as the store may.
    State.at_home(fn -> State.put({:made, store.name}, Journal.serving_step?()) end)
  end

  # A test may start a server with a custom table name. Treat that table as the same store as the
  # first one created at that source line.
  defp alias_test_table(table) do
    {store, place} = {Stores.for_table(:ets, table), Program.current_location().place}

    first =
      State.at_home(fn ->
        State.put_new({:table_at, place}, store)
        State.get({:table_at, place})
      end)

    by_test? = :application.get_application() == :undefined and not Journal.serving_step?()
    if by_test? and place != nil, do: State.put({:handle, table}, first)
  end

  defp register_unnamed_table(module, name, handle) do
    name =
      case {module, Program.current_location().place} do
        {:ets, _} ->
          Stores.for_table(:ets, name || :unnamed).name

        {_, place} ->
          "the #{inspect(module)} array of #{Path.basename(place[:path] || "a macro")}"
      end

    State.put({:handle_of, name}, handle)
    tap(%{kind: :table, name: name}, &State.put({:handle, handle}, &1))
  end
end
