defmodule MyApp.Thing.Raft do
  @moduledoc """
  Many Raft groups with `:ra`, each on three of the nodes: the key selects the group.

  These nodes need stable names and persistent disks, as in a StatefulSet. When all are running,
  call `form/0` on one of them, only once. Never change the number of groups after that.

  Change one node at a time. `add/1`, `remove/1` and `replace/1` stop at the first group that
  fails: call them again.

  On a single node, as in development and tests, the groups form themselves.
  With `nodes: []`, that holds only in development, where a node with a name needs `form/0`.
  """

  alias MyApp.Thing.Group
  require Logger

  @groups 64
  @members 3

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  @doc false
  def start do
    # A release's `eval`, as for a migration, is no member.
    if System.get_env("RELEASE_COMMAND") == "eval", do: :ignore, else: start_node()
  end

  defp start_node do
    # Tries every group: members stay where they are when the configured nodes change.
    failed = for group <- groups(), {:error, reason} <- [Group.start(group)], do: {group, reason}
    unformed = if alone?(), do: form_groups(), else: groups()

    for {group, reason} <- failed, group in unformed, node() in place(group, nodes()) do
      Logger.warning("#{inspect(group)} does not run here: #{inspect(reason)}")
    end

    :ignore
  end

  @doc "Starts all groups for the first time, and returns those that failed: `[]` on success."
  def form, do: with(:ok <- check_members(), do: form_groups())

  defp form_groups do
    Enum.reject(groups(), &match?({:ok, _all, []}, Group.form({&1, nodes()}, place(&1, nodes()))))
  end

  @doc "Moves a share of the members to a new node. Add it to the configured nodes first."
  @spec add(node) :: :ok | {:error, term}
  def add(node) do
    if node in nodes(), do: each_group(&move(&1, nodes())), else: {:error, :not_configured}
  end

  @doc "Moves a node's members to the other nodes. Then take it out of the configured nodes."
  @spec remove(node) :: :ok | {:error, term}
  def remove(node), do: each_group(&move(&1, nodes() -- [node]))

  @doc "Replaces the members of a node that lost its disk with empty ones."
  @spec replace(node) :: :ok | {:error, term}
  def replace(node) do
    each_group(fn group -> with :ok <- Group.remove(group, node), do: move(group, nodes()) end)
  end

  defp move({name, _nodes} = group, nodes) do
    wanted = place(name, nodes)

    with {:ok, members} <- Group.members(group),
         :ok <- each(wanted -- members, &Group.add(group, &1)),
         do: each(members -- wanted, &Group.remove(group, &1))
  end

  defp each_group(step), do: each(groups(), &step.({&1, nodes()}))
  defp each(items, step), do: items |> Stream.map(step) |> Enum.find(:ok, &(&1 != :ok))

  @doc """
  Retries a command on the key's group, for at most 1.5 seconds times `attempts`. A refusal is final
  for its id, also `:unknown_command` during a deploy: use a new id to try again.
  """
  def command(key, id, command, attempts \\ 5),
    do: Group.command({group_of(key), nodes()}, id, command, attempts)

  @doc "Queries the leader of the key's group, which first confirms that it is still the leader."
  def query(key, function, arguments),
    do: Group.query({group_of(key), nodes()}, function, arguments)

  # Without named members, each node would form its own group of one.
  defp check_members do
    settings = Application.fetch_env!(:my_app, __MODULE__)
    development? = Keyword.get(settings, :development, not Node.alive?())

    if named_nodes() != [] or (development? and Node.list() == []),
      do: :ok,
      else: {:error, {:members_not_named, "Set CLUSTER_NODES on every node."}}
  end

  # A node with a name may get peers later, so it is alone only if the configuration says so.
  defp alone? do
    if named_nodes() == [],
      do: not Node.alive?() and check_members() == :ok,
      else: named_nodes() == [node()]
  end

  defp named_nodes, do: Application.fetch_env!(:my_app, __MODULE__)[:nodes]
  defp nodes, do: with([] <- named_nodes(), do: [node()])
  defp groups, do: for(i <- 0..(@groups - 1), do: :"thing_#{i}")
  defp group_of(key), do: :"thing_#{:erlang.phash2(key, @groups)}"

  # Always the same three, whichever nodes are up.
  defp place(group, nodes) do
    nodes
    |> Enum.sort_by(&:erlang.phash2({group, &1}))
    |> Enum.take(@members)
  end
end
