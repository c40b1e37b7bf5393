defmodule Netsplit.Steps.Stores do
  @moduledoc """
  Identifies the store that a call accesses. Store names omit pids and serial numbers, so that
  they match across nodes and runs.
  """

  alias Netsplit.Steps.{Journal, Libraries, Program, State}

  @compile {:no_warn_undefined, Horde.Registry}

  @server_modules [GenServer, Agent, :gen_server, :gen_statem, GenStateMachine]
  @supervisors [Supervisor, DynamicSupervisor, Horde.DynamicSupervisor]
  @listing_functions ~w(which_children count_children)a
  @cluster_functions %{
    :global => ~w(whereis_name register_name re_register_name registered_names send)a,
    :syn => ~w(lookup whereis_name register members join publish multi_call send)a,
    :pg => ~w(get_members join)a,
    :rpc => ~w(call multicall)a,
    :erpc => ~w(call multicall)a,
    GenServer => ~w(multi_call)a,
    Horde.Registry => ~w(lookup whereis_name register select match dispatch count)a,
    Horde.DynamicSupervisor => @listing_functions,
    Swarm => ~w(whereis_name register_name whereis_or_register_name members send)a
  }
  @server_functions ~w(call cast get update get_and_update stop whereis)a
  @keyed_ets_functions ~w(lookup lookup_element member delete take update_counter update_element)a
  @pubsub [Phoenix.PubSub, Phoenix.Channel.Server]
  @broadcast_functions ~w(broadcast broadcast! broadcast_from broadcast_from!)a
  @write_functions ~w(insert insert_new delete delete_object delete_all_objects match_delete select_delete
             select_replace take update_counter update_element put erase add add_get sub sub_get exchange
             compare_exchange put_env delete_env register unregister update_value dispatch
             local_broadcast local_broadcast_from)a

  @spec write?(atom) :: boolean
  def write?(function), do: function in @write_functions

  @spec intercepted?(module, atom) :: boolean
  def intercepted?(module, function), do: call_category(module, function) != nil

  @spec call_category(module, atom) :: atom
  def call_category(m, f) when m in [:ets, :counters, :atomics] and f == :new, do: :new
  def call_category(:dets, :open_file), do: :new

  def call_category(m, f) when m in [:ets, :dets, :counters, :atomics] and f != :fun2ms,
    do: :table

  def call_category(:persistent_term, f) when f in [:get, :put, :erase], do: :term
  def call_category(m, f) when m in @server_modules and f in [:start, :start_link], do: :start
  def call_category(m, :start_child) when m in @supervisors, do: :start
  def call_category(DynamicSupervisor, :terminate_child), do: :pid
  def call_category(:erlang, :is_process_alive), do: :pid

  def call_category(m, f)
      when m in [Supervisor, DynamicSupervisor, :supervisor] and f in @listing_functions,
      do: :children

  for {module, functions} <- @cluster_functions,
      do: def(call_category(unquote(module), f) when f in unquote(functions), do: :cluster)

  def call_category(m, f) when m in @server_modules and f in @server_functions, do: :server
  def call_category(Process, :whereis), do: :server
  def call_category(Ecto.Repo.Supervisor, :start_link), do: :repo
  def call_category(_, f) when f in [:start_link, :child_spec, :__struct__], do: nil
  def call_category(Registry, _), do: :registry
  def call_category(m, _) when m in [Redix, Req, Finch, HTTPoison, Tesla, :httpc], do: :source
  def call_category(m, _) when m in [File, :file], do: :file

  def call_category(m, f) when m in @pubsub and f in [:local_broadcast, :local_broadcast_from],
    do: :broadcast

  def call_category(m, f) when m in @pubsub and f in @broadcast_functions, do: :publish

  # On node a, the environment is a store only if the application calls `put_env`: most only read
  # it. Node b lacks that information, and always treats it as one.
  def call_category(Application, f)
      when f in ~w(put_env delete_env get_env fetch_env fetch_env!)a,
      do: if(State.get({:called, Application, :put_env}) || not State.home?(), do: :term)

  def call_category(module, _), do: if(Libraries.stateful_dependency(module), do: :library)

  @doc """
  Returns the store that a call accesses, or nil. `target` is its registered or table name, and
  `at` the index of the table argument.
  """
  @spec for_call(atom, module, atom, list) :: Journal.store() | nil
  def for_call(:table, module, function, arguments) do
    at = if function in [:foldl, :foldr], do: 2, else: 0
    with %{} = store <- for_table(module, Enum.at(arguments, at)), do: Map.put(store, :at, at)
  end

  def for_call(:term, :persistent_term, _, [key | _]),
    do: new_store(:term, "the persistent term", key)

  def for_call(:term, Application, _, [_, key | _]),
    do: new_store(:term, "the application setting", key)

  def for_call(:server, _, _, [server | _]), do: for_server(server)
  def for_call(:registry, _, _, [name | _]), do: Map.put(for_registry(name), :target, name)
  def for_call(:children, _, _, [supervisor | _]), do: for_children(supervisor)
  def for_call(:broadcast, _, _, _), do: %{kind: :broadcast, name: "the local broadcast"}

  def for_call(:library, module, _, arguments) do
    library = Libraries.stateful_dependency(module)
    title = "the #{Macro.camelize(to_string(library))} store"
    name = List.first(arguments)

    if is_atom(name) and State.on_both(fn -> exists?(name) end) |> Enum.any?(),
      do: Map.merge(new_store(:library, title, name), %{target: name, library: library}),
      else: %{kind: :library, name: title, library: library}
  end

  def for_call(_family, _module, _function, _arguments), do: nil

  @doc "Returns a hash of the key that the call accesses, or nil if it has no single key."
  @spec key_hash(Journal.store(), {module, atom, list}) :: integer | nil
  def key_hash(_, {:persistent_term, _, [key | _]}), do: :erlang.phash2(key)
  def key_hash(_, {:ets, f, [_, key | _]}) when f in @keyed_ets_functions, do: :erlang.phash2(key)

  def key_hash(_, {:ets, f, [table, row]}) when f in [:insert, :insert_new],
    do: State.try_or_default(fn -> :erlang.phash2(elem(row, :ets.info(table, :keypos) - 1)) end)

  def key_hash(%{kind: :library, target: _}, {_, _, [_, key | _]})
      when is_binary(key) or is_tuple(key) or is_integer(key),
      do: :erlang.phash2(key)

  def key_hash(_store, _call), do: nil

  @spec for_table(module, term) :: Journal.store() | nil
  def for_table(:dets, name), do: new_store(:table, "the DETS table", name)

  def for_table(:ets, name) when is_atom(name) and name != nil,
    do:
      Map.put(
        State.get({:handle, name}) || new_store(:table, "the ETS table", name),
        :target,
        name
      )

  def for_table(_module, handle), do: State.get({:handle, handle})

  @doc """
  Returns the store for a server's pid or name. The `server` field is a name usable on either
  node.
  """
  @spec for_server(term) :: Journal.store() | nil
  def for_server(pid) when is_pid(pid),
    do: for_server(State.on(node(pid), fn -> name_of(pid) end))

  def for_server(nil), do: nil

  def for_server(name),
    do: with(%{} = store <- store_for_name(name), do: Map.put(store, :server, name))

  @doc "The application's named servers on this node that get a broadcast with these arguments."
  @spec subscribers(list) :: [Journal.store()]
  def subscribers([pubsub | rest]) do
    topic = Enum.find(rest, &is_binary/1)

    for {pid, _} <- State.try_or_default(fn -> Registry.lookup(pubsub, topic) end, []),
        {:registered_name, name} when is_atom(name) <- [Process.info(pid, :registered_name)],
        module = module_of(pid),
        Program.app_source_path(module) != nil and function_exported?(module, :handle_info, 2),
        do: for_server(name)
  end

  defp store_for_name({:global, name}), do: new_store(:cluster, "the global process", name)
  defp store_for_name({:via, :global, name}), do: store_for_name({:global, name})

  defp store_for_name({:via, Registry, key}),
    do: Map.put(for_registry(key), :target, elem(key, 0))

  defp store_for_name({:via, _, key}), do: new_store(:cluster, "the registry", key)
  defp store_for_name({name, node}) when node == node(), do: store_for_name(name)

  # Name the store after the module, since a name such as `:"room_#{code}"` differs between runs.
  defp store_for_name(name) when is_atom(name) do
    module = fn node -> State.on(node, fn -> module_of(Process.whereis(name)) end) end
    own = if Program.app_source_path(name) == nil, do: Enum.find_value(State.nodes(), module)
    shown = if Program.app_source_path(own), do: own, else: name
    Map.put(new_store(:process, "the process", shown), :target, name)
  end

  defp store_for_name(_other), do: nil

  defp name_of(pid) do
    with [registered_name: name, links: links] <- Process.info(pid, [:registered_name, :links]) do
      global = Enum.find(:global.registered_names(), &(:global.whereis_name(&1) == pid))

      cond do
        global -> {:global, global}
        name != [] -> name
        true -> Enum.find_value(links, &State.try_or_default(fn -> via_name(&1, pid) end))
      end
    end
  end

  # Finds a process's `:via` name through one of its links, since a registry links to its members.
  defp via_name(link, pid) do
    {:registered_name, name} = Process.info(link, :registered_name)

    {module, registry} =
      case module_of(link) do
        Registry.Partition -> {Registry, registry_of_partition(name)}
        Horde.RegistryImpl -> {Horde.Registry, name}
      end

    if module.meta(registry, :pubsub) == :error,
      do: {:via, module, {registry, hd(module.keys(registry, pid))}}
  end

  defp registry_of_partition(name) do
    {_, dictionary} = Process.info(Process.whereis(name), :dictionary)
    hd(dictionary[:"$ancestors"])
  end

  @doc "The callback module of a process of this node."
  @spec module_of(term) :: module | nil
  def module_of(pid) do
    with true <- is_pid(pid),
         {_, dictionary} <- Process.info(pid, :dictionary),
         {_, {module, _, _}} <- List.keyfind(dictionary, :"$initial_call", 0),
         do: module,
         else: (_ -> nil)
  end

  @spec exists?(term) :: boolean
  def exists?(name),
    do: is_atom(name) and (Process.whereis(name) != nil or :ets.whereis(name) != :undefined)

  @doc "The store of a supervisor's children, if each node has a supervisor of that name."
  @spec for_children(term) :: Journal.store() | nil
  def for_children(name) when is_atom(name),
    do: Map.put(new_store(:children, "the child list of", name), :target, name)

  def for_children(pid) when is_pid(pid) and node(pid) == node() do
    with {:registered_name, name} when is_atom(name) <- Process.info(pid, :registered_name),
         do: for_children(name),
         else: (_ -> nil)
  end

  def for_children(_other), do: nil

  @doc "Stands for any cluster-wide registry, and for a call to other nodes."
  @spec cluster() :: Journal.store()
  def cluster, do: %{kind: :cluster, name: "the cluster", asks: true}

  @spec for_registry(term) :: Journal.store()
  def for_registry(name), do: new_store(:registry, "the Registry", name)

  defp new_store(kind, title, key), do: %{kind: kind, name: title <> name_suffix(key)}

  defp name_suffix(key) when is_tuple(key) and key != {}, do: name_suffix(elem(key, 0))
  defp name_suffix(key) when is_atom(key), do: " " <> mask_serial_numbers(inspect(key))
  defp name_suffix(_key), do: ""

  defp mask_serial_numbers(name) do
    if :binary.last(name) in ?0..?9 or :binary.last(name) == ?",
      do: String.replace(name, ~r/\d{2,}|(?<=[_-])\d/, "N"),
      else: name
  end
end
