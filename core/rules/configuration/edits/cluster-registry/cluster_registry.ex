defmodule MyApp.ClusterRegistry do
  @moduledoc """
  Makes each key of a unique `Registry` unique among the connected nodes.

  A process stays in the `Registry` and under the supervisor of its own node, and `:global`
  decides which node has the key. Each function takes the arguments of its namesake in `Registry`,
  `DynamicSupervisor` or `Process`. There is nothing to add to the supervision tree.

      {:via, MyApp.ClusterRegistry, {registry, key}}

  What `:global` cannot do:

    * It keeps no state. A node that stops takes its processes with it, and the next start of such
      a key begins afresh.
    * In a partition, or before a new node has connected, a key can run twice. When the nodes
      connect, the younger process, by the nodes' clocks, is stopped and its state is lost.
    * It waits for a silent node until that node is declared down, which takes over a minute by
      default. So do starts, restarts, listings and lookups of that node's keys. The timeout of a
      call by name begins only after the lookup.
    * All starts share one lock. That suits rooms and games, but not a key for each request.
    * It needs a full mesh of nodes that all have this module. Starts wait for as long as a node
      with `-connect_all false` is connected, unless that node is hidden.
  """

  require Logger

  @type name :: {atom, Registry.key()} | {atom, Registry.key(), Registry.value()}

  @doc "Finds the process with this key, on any node."
  @spec lookup(Registry.registry(), Registry.key()) :: [{pid, Registry.value()}]
  def lookup(registry, key) do
    with [] <- lookup_here(registry, key),
         do: ask_holder({registry, key}, __MODULE__, :lookup_here, [registry, key]) || []
  end

  @doc "Registers the calling process, unless a process on any node has the key."
  @spec register(Registry.registry(), Registry.key(), Registry.value()) ::
          {:ok, pid} | {:error, {:already_registered, pid}}
  def register(registry, key, value) do
    case whereis_name({registry, key}) do
      :undefined -> claim(registry, key, value)
      pid -> {:error, {:already_registered, pid}}
    end
  end

  @doc "Gives up a key of the calling process."
  @spec unregister(Registry.registry(), Registry.key()) :: :ok
  def unregister(registry, key) do
    Registry.unregister(registry, key)
    recheck({registry, key})
  end

  @doc """
  Starts a child on this node. If it crashes and its key is taken before the restart, the restart
  is dropped. `DynamicSupervisor` would repeat it until it exits itself, with all its children.
  """
  @spec start_child(Supervisor.supervisor(), Supervisor.child_spec() | {module, term} | module) ::
          DynamicSupervisor.on_start_child()
  def start_child(supervisor, child) do
    caller = :erlang.alias()
    result = DynamicSupervisor.start_child(supervisor, wrap_start(child, caller))
    :erlang.unalias(caller)

    receive do
      {^caller, taken} -> taken
    after
      0 -> result
    end
  end

  @doc "Stops a child through the supervisor of this name on the child's node."
  @spec terminate_child(Supervisor.supervisor(), pid) :: :ok | {:error, :not_found}
  def terminate_child(supervisor, pid) when node(pid) != node() do
    ask(pid, DynamicSupervisor, :terminate_child, [supervisor, pid]) || {:error, :not_found}
  end

  def terminate_child(supervisor, pid), do: DynamicSupervisor.terminate_child(supervisor, pid)

  @doc "Whether a process is alive. One on a node that cannot be reached is not."
  @spec alive?(pid) :: boolean
  def alive?(pid) when node(pid) != node(), do: ask(pid, Process, :alive?, [pid]) == true
  def alive?(pid), do: Process.alive?(pid)

  ## Listings of all nodes

  @spec select(Registry.registry(), Registry.spec()) :: [term]
  def select(registry, spec), do: Enum.concat(ask_all(Registry, :select, [registry, spec]))

  @spec count(Registry.registry()) :: non_neg_integer
  def count(registry), do: Enum.sum(ask_all(Registry, :count, [registry]))

  @spec match(Registry.registry(), Registry.key(), term, list) :: [{pid, Registry.value()}]
  def match(registry, key, pattern, guards \\ []),
    do: Enum.concat(ask_all(Registry, :match, [registry, key, pattern, guards]))

  @spec dispatch(Registry.registry(), Registry.key(), ([{pid, Registry.value()}] -> term)) :: :ok
  def dispatch(registry, key, fun) do
    with [_] = entries <- lookup(registry, key), do: fun.(entries)
    :ok
  end

  @spec which_children(atom) :: [{:undefined, pid | :restarting, atom, [module] | :dynamic}]
  def which_children(supervisor) when is_atom(supervisor),
    do: Enum.concat(ask_all(DynamicSupervisor, :which_children, [supervisor]))

  @spec count_children(atom) :: %{atom => non_neg_integer}
  def count_children(supervisor) when is_atom(supervisor) do
    ask_all(DynamicSupervisor, :count_children, [supervisor])
    |> Enum.reduce(&Map.merge(&1, &2, fn _kind, one, other -> one + other end))
  end

  ## The callbacks of a :via name

  @doc false
  @spec whereis_name(name) :: pid | :undefined
  def whereis_name({registry, key, _value}), do: whereis_name({registry, key})

  def whereis_name(name) do
    with :undefined <- Registry.whereis_name(name),
         do: ask_holder(name, Registry, :whereis_name, [name]) || :undefined
  end

  @doc false
  @spec register_name(name, pid) :: :yes | :no
  def register_name({registry, key}, pid), do: register_name({registry, key, nil}, pid)

  def register_name({registry, key, value}, pid) when pid == self() do
    case register(registry, key, value) do
      {:ok, _registry} -> :yes
      {:error, _taken} -> :no
    end
  end

  @doc false
  @spec unregister_name(name) :: :ok
  def unregister_name(name), do: unregister(elem(name, 0), elem(name, 1))

  @doc false
  @spec send(name, message) :: message when message: term
  def send(name, message) do
    case whereis_name(name) do
      :undefined -> :erlang.error(:badarg, [name, message])
      pid -> Kernel.send(pid, message)
    end
  end

  ## Starts and restarts

  defp wrap_start(%{start: {module, _, _} = start} = spec, caller),
    do: Map.put_new(%{spec | start: {__MODULE__, :start, [start, caller]}}, :modules, [module])

  defp wrap_start({_module, _arg} = child, caller),
    do: wrap_start(Supervisor.child_spec(child, []), caller)

  defp wrap_start(module, caller) when is_atom(module), do: wrap_start({module, []}, caller)
  defp wrap_start(other, _caller), do: other

  # Runs in the supervisor, which ignores a taken key. Only the caller of `start_child/2` is told.
  @doc false
  @spec start({module, atom, list}, reference) :: term
  def start({module, function, args} = start, caller) do
    case apply(module, function, args) do
      # The process that had the key has exited since.
      {:error, {:already_started, :undefined}} ->
        start(start, caller)

      {:error, {reason, _pid}} = taken when reason in [:already_started, :already_registered] ->
        Kernel.send(caller, {caller, taken})
        :ignore

      result ->
        result
    end
  end

  # For a supervisor with one of `:extra_arguments`.
  @doc false
  @spec start(term, {module, atom, list}, reference) :: term
  def start(extra, {module, function, args}, caller),
    do: start({module, function, [extra | args]}, caller)

  ## Keepers

  # `:global` allows a process one name, and a `Registry` many keys. So each key has a small
  # process, its keeper, which holds the `:global` name for as long as the owner has the key.
  defp claim(registry, key, value) do
    owner = self()
    keeper = spawn(fn -> keep(registry, key, owner) end)

    case :global.register_name({__MODULE__, {registry, key}}, keeper, &__MODULE__.resolve/3) do
      :yes ->
        result = Registry.register(registry, key, value)
        Kernel.send(keeper, :registered)
        result

      # Another process is about to register the key, or has just given it up.
      :no ->
        Process.exit(keeper, :kill)
        recheck({registry, key})
        Process.sleep(1)
        register(registry, key, value)
    end
  end

  defp keep(registry, key, owner) do
    Process.put(:since, System.os_time())
    Process.monitor(owner)

    receive do
      :registered -> watch(registry, key, owner)
      {:DOWN, _, _, _, _} -> :ok
    end
  end

  defp watch(registry, key, owner) do
    receive do
      :recheck ->
        check(registry, key, owner)

      {:lost_to, node} ->
        Logger.warning("Stopping #{inspect({registry, key})}: an older one runs on #{node}")
        stop(owner)

      {:DOWN, _, _, _, _} ->
        :ok
    after
      5_000 -> check(registry, key, owner)
    end
  end

  # If a link drops while nodes exchange their names, `:global` can lose one without a conflict.
  defp check(registry, key, owner) do
    name = {__MODULE__, {registry, key}}

    if Registry.values(registry, key, owner) != [] do
      case :global.whereis_name(name) do
        keeper when keeper == self() -> :ok
        :undefined -> :global.register_name(name, self(), &__MODULE__.resolve/3)
        other -> resolve(name, self(), other)
      end

      watch(registry, key, owner)
    end
  end

  defp recheck(name) do
    keeper = :global.whereis_name({__MODULE__, name})
    if is_pid(keeper), do: Kernel.send(keeper, :recheck)
    :ok
  end

  # A supervisor neither restarts a child that it has stopped, nor counts it in `:max_restarts`.
  defp stop(pid) do
    with {:parent, parent} when node(parent) == node() <- Process.info(pid, :parent),
         {:supervisor, _, _} <- :proc_lib.translate_initial_call(parent),
         do: DynamicSupervisor.terminate_child(parent, pid)

    Process.exit(pid, :kill)
  end

  # `:global` holds its lock during this call, so it must not wait for an owner or a supervisor.
  @doc false
  @spec resolve(term, pid, pid) :: pid
  def resolve(_name, one, other) do
    [older, younger] = Enum.sort_by([one, other], &{since(&1), &1})
    Kernel.send(younger, {:lost_to, node(older)})
    older
  end

  defp since(keeper) do
    case ask(keeper, Process, :info, [keeper, :dictionary]) do
      {:dictionary, dictionary} -> Keyword.get(dictionary, :since, :infinity)
      nil -> :infinity
    end
  end

  ## Other nodes

  # A `Registry` lists a process for a moment after its exit, when another node may have the key.
  @doc false
  @spec lookup_here(Registry.registry(), Registry.key()) :: [{pid, Registry.value()}]
  def lookup_here(registry, key),
    do: Enum.filter(Registry.lookup(registry, key), fn {pid, _value} -> Process.alive?(pid) end)

  defp ask_holder(name, module, function, args) do
    keeper = with :undefined <- :global.whereis_name({__MODULE__, name}), do: after_sync(name)
    if is_pid(keeper), do: ask(keeper, module, function, args)
  end

  # A node that has just connected may have names that `:global` has yet to exchange.
  defp after_sync(name) do
    if Node.list() != [], do: :global.sync()
    :global.whereis_name({__MODULE__, name})
  end

  defp ask(pid, module, function, args) do
    with {:badrpc, _reason} <- :rpc.call(node(pid), module, function, args, :infinity), do: nil
  end

  # Leaves out the nodes that fail, such as one that is still booting.
  defp ask_all(module, function, args) do
    here = apply(module, function, args)
    {results, down} = :rpc.multicall(Node.list(), module, function, args, :infinity)
    if down != [], do: Logger.warning("A listing leaves out #{inspect(down)}: no connection")
    [here | Enum.reject(results, &match?({:badrpc, _reason}, &1))]
  end
end
