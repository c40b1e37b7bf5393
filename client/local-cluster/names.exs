defmodule Netsplit.LocalNode.Names do
  @moduledoc """
  Finds the names of `:global` and of Horde's registries that had several processes before a heal,
  what became of those copies, and who has each name now. `Netsplit.LocalNode.Report` puts that
  into words.
  """

  @compile {:no_warn_undefined, Horde.Registry}

  @call_ms 5_000
  @agree_ms 15_000
  # A process that traps exits ends some time after it has lost its name.
  @exit_ms 3_000
  # Horde may end the winner too, in one of its next rounds.
  @quiet_ms 1_000

  # Each node of a new Phoenix project starts this development mailbox.
  @mailbox {:global, Swoosh.Adapters.Local.Storage.Memory}

  @typedoc "`:global` or a Horde registry, and a name in it."
  @type key :: {atom, term}
  @typedoc "A process, and its module if that is one of the project's."
  @type copy :: {pid, module | nil}
  @typedoc "Who has a name: one of the copies, or a process that started since."
  @type holder :: {:copy | :new, node} | :nobody | :disputed
  @typedoc "A `:nameless` copy still runs, but no node finds it under its name."
  @type state :: :named | :nameless | :ended | :unknown
  @type outcome :: %{key: key, modules: [module], holder: holder, copies: [{node, state}]}

  @doc "Records the names whose process runs on this node. Call it before the nodes reconnect."
  @spec record([atom]) :: :ok
  def record(apps) do
    own =
      for {{_registry, name} = key, pid} <- holders(),
          node(pid) == node() and key != @mailbox,
          do: {key, {pid, module_of(pid, name, apps)}}

    :persistent_term.put(__MODULE__, {node(), registries(), own})
  end

  @doc "Returns the nodes that replied, their registries, and the names with several copies."
  @spec compare([node]) :: {[node], [atom], [{key, [copy]}]}
  def compare(nodes) do
    records =
      for {_, _, _} = record <- ask(nodes, :persistent_term, :get, [__MODULE__]), do: record

    copies = records |> Enum.flat_map(&elem(&1, 2)) |> Enum.group_by(&elem(&1, 0), &elem(&1, 1))
    registries = records |> Enum.flat_map(&elem(&1, 1)) |> Enum.uniq()
    twice = for {_key, [_, _ | _]} = entry <- Enum.sort(copies), do: entry
    {Enum.map(records, &elem(&1, 0)), registries, twice}
  end

  @doc "Waits until the nodes agree on who has each name, and the other copies have ended."
  @spec settle([{key, [copy]}], [node]) :: [outcome]
  def settle(twice, nodes) do
    keys = Enum.map(twice, &elem(&1, 0))
    agree? = fn -> match?([_], Enum.uniq(ask(nodes, __MODULE__, :holders, [keys]))) end
    await(agree?, now() + @agree_ms)
    await(fn -> quiet?(twice, nodes) and agree?.() end, now() + @exit_ms)
    outcomes(twice, nodes)
  end

  @doc "The process that has each of these names, as this node sees it."
  @spec holders([key]) :: %{key => pid}
  def holders(keys), do: Map.take(holders(), keys)

  @doc "Whether each of these processes is alive, leaving out those of other nodes."
  @spec states([pid]) :: [{pid, :runs | :ended}]
  def states(pids) do
    for pid <- pids, node(pid) == node() do
      {pid, if(Process.alive?(pid), do: :runs, else: :ended)}
    end
  end

  # Whether the copies that lost their name have ended, and nothing changes for a moment.
  defp quiet?(twice, nodes) do
    before = outcomes(twice, nodes)
    Process.sleep(@quiet_ms)

    Enum.all?(before, &(:nameless not in Keyword.values(&1.copies))) and
      outcomes(twice, nodes) == before
  end

  defp outcomes(twice, nodes) do
    views = ask(nodes, __MODULE__, :holders, [Enum.map(twice, &elem(&1, 0))])
    pids = for {_key, copies} <- twice, {pid, _module} <- copies, do: pid
    pids = Enum.uniq(pids ++ Enum.flat_map(views, &Map.values/1))
    states = nodes |> ask(__MODULE__, :states, [pids]) |> Enum.concat() |> Map.new()

    for {key, copies} <- twice do
      # A registry lists a process for a moment after it has ended.
      named = for view <- views, uniq: true, do: if(states[view[key]] != :ended, do: view[key])

      %{
        key: key,
        modules: for({_pid, module} <- copies, module, uniq: true, do: module),
        holder: holder(named, copies),
        copies: for({pid, _module} <- copies, do: {node(pid), state(states[pid], pid in named)})
      }
    end
  end

  defp holder([nil], _copies), do: :nobody

  defp holder([pid], copies),
    do: {if(List.keymember?(copies, pid, 0), do: :copy, else: :new), node(pid)}

  defp holder(_several, _copies), do: :disputed

  defp state(:runs, named?), do: if(named?, do: :named, else: :nameless)
  defp state(:ended, _named?), do: :ended
  defp state(nil, _named?), do: :unknown

  defp registries do
    horde =
      for name <- Process.registered(),
          pid = Process.whereis(name),
          is_pid(pid) and match?({Horde.RegistryImpl, _, _}, :proc_lib.initial_call(pid)),
          do: name

    [:global | Enum.sort(horde)]
  end

  defp holders do
    for registry <- registries(), {name, pid} <- entries(registry), is_pid(pid), into: %{} do
      {{registry, name}, pid}
    end
  end

  defp entries(:global), do: Enum.map(:global.registered_names(), &{&1, :global.whereis_name(&1)})

  defp entries(registry) do
    Horde.Registry.select(registry, [{{:"$1", :"$2", :_}, [], [{{:"$1", :"$2"}}]}])
  rescue
    # The registry has just exited, and its tables with it.
    ArgumentError -> []
  end

  # A supervisor's initial call is `{:supervisor, module, 1}`. Libraries that run a singleton, such
  # as Highlander, have its module in the name.
  defp module_of(pid, name, apps) do
    {module, function, _arity} = :proc_lib.translate_initial_call(pid)
    parts = if is_tuple(name), do: Tuple.to_list(name), else: [name]

    Enum.find(
      [module, function | parts],
      &(is_atom(&1) and Application.get_application(&1) in apps)
    )
  end

  # Leaves out the nodes that do not reply, and dials none.
  defp ask(nodes, module, function, arguments) do
    connected = Enum.filter(nodes, &(&1 in [node() | Node.list()]))

    for {:ok, reply} <- :erpc.multicall(connected, module, function, arguments, @call_ms),
        do: reply
  end

  defp await(done?, deadline) do
    if not done?.() and now() < deadline do
      Process.sleep(100)
      await(done?, deadline)
    end
  end

  defp now, do: System.monotonic_time(:millisecond)
end
