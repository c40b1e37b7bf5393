defmodule Netsplit.Explore.Snapshot do
  @moduledoc """
  Reads the application's processes and ETS tables on all nodes, to detect a call's effects.
  """

  alias Netsplit.Drill.{Libraries, Places, Processes, Reports, State}

  @typedoc """
  `sizes` counts the elements in each server's state and the rows of each table. `names` has the
  cluster-wide names as each node sees them, and `crashes` what `Reports.crashes/0` returns there.
  """
  @type t :: %{
          processes: [pid],
          states: %{{term, term} => list},
          sizes: %{term => non_neg_integer},
          names: [list],
          crashes: [{node, {non_neg_integer, String.t()}}]
        }

  @max_hashed_rows 1_000
  @get_state_timeout_ms 200

  @spec take() :: t
  def take do
    parts =
      for {:ok, part} <- :erpc.multicall([node() | Node.list()], __MODULE__, :local, []), do: part

    Enum.reduce(parts, fn part, all ->
      Map.merge(all, part, fn
        _key, one, other when is_map(one) -> Map.merge(one, other)
        _key, one, other -> one ++ other
      end)
    end)
  end

  @doc """
  Takes this node's snapshot. Always runs in the same Agent, which caches idle servers' states.
  """
  @spec local() :: t
  def local do
    Agent.start(fn -> %{modules: %{}, sizes: %{}} end, name: __MODULE__)
    Agent.get_and_update(__MODULE__, &read_local/1, :infinity)
  end

  defp read_local(known) do
    {processes, modules} = Processes.list(known.modules)

    own =
      for {pid, module} <- processes, Places.user_module?(module), into: %{}, do: {pid, module}

    servers = State.read_states(Map.keys(own))

    sizes =
      Map.new(servers, fn {pid, _} = server ->
        {server, known.sizes[server] || state_size(pid)}
      end)

    tables = for table <- :ets.all(), is_map_key(own, :ets.info(table, :owner)), do: table

    states =
      for({pid, fields} <- servers, do: {{pid, own[pid]}, fields}) ++
        for table <- tables,
            do:
              {{{node(), table}, :ets.info(table, :name)},
               [%{field: "", digest: table_digest(table)}]}

    counts =
      for({{pid, _}, size} <- sizes, do: {pid, size}) ++
        for table <- tables, do: {{node(), table}, :ets.info(table, :size)}

    names =
      for {:name, registry, name, pid} when is_pid(pid) <- Libraries.read(processes),
          registry != :ra,
          do: {registry, name}

    {%{
       processes: Enum.filter(Map.keys(own), &Processes.behaviour/1),
       states: Map.new(states),
       sizes: for({owner, size} when is_integer(size) <- counts, into: %{}, do: {owner, size}),
       names: [Enum.sort(names)],
       crashes: [{node(), Reports.crashes()}]
     }, %{modules: modules, sizes: sizes}}
  end

  defp state_size(pid) do
    count_elements(:sys.get_state(pid, @get_state_timeout_ms))
  catch
    :exit, _busy_or_gone -> nil
  end

  defp count_elements([head | tail]), do: 1 + count_elements(head) + count_elements(tail)
  defp count_elements(map) when is_map(map), do: count_elements(Map.values(map))

  defp count_elements(tuple) when is_tuple(tuple),
    do: count_elements(Tuple.to_list(tuple)) - tuple_size(tuple)

  defp count_elements(_leaf), do: 0

  defp table_digest(table) do
    with size when size <= @max_hashed_rows <- :ets.info(table, :size),
         do: :erlang.phash2(:ets.tab2list(table))
  rescue
    ArgumentError -> :ets.info(table, :size)
  end
end
