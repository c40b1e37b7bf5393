defmodule MyApp.Thing.Raft do
  @moduledoc """
  Runs `MyApp.Thing` on three or five nodes with `:ra`: all of them apply the same commands in the
  same order.

  These nodes need stable names and persistent disks, as in a StatefulSet, because the log is tied
  to the name. When all are running, call `form/0` on one of them, only once. A node that lost its
  disk has lost its votes and log, and does not rejoin: call `replace/1` on another node.

  Change one member at a time. After an error, call `add/1`, `remove/1` or `replace/1` again.

  A group of one node, as in development and tests, forms itself.
  With `nodes: []`, that holds only in development, where a node with a name needs `form/0`.
  """

  alias MyApp.Thing.Group
  require Logger

  @cluster :thing

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  @doc false
  def start do
    # A release's `eval`, as for a migration, is no member.
    if System.get_env("RELEASE_COMMAND") == "eval", do: :ignore, else: start_node()
  end

  defp start_node do
    case if(node() in nodes(), do: Group.start(@cluster), else: :ok) do
      :ok -> :ignore
      {:error, :name_not_registered} -> start_without_data(alone?())
      {:error, reason} -> {:error, reason}
    end
  end

  defp start_without_data(true = _alone?), do: with({:ok, _started, []} <- form(), do: :ignore)

  defp start_without_data(false) do
    Logger.warning("#{inspect(__MODULE__)} has no data here: call form/0 or replace/1, once")
    :ignore
  end

  @doc "Starts the members for the first time."
  def form, do: with(:ok <- check_members(), do: Group.form(group(), nodes()))

  @doc "Replaces a member that lost its disk with an empty one."
  def replace(node), do: with(:ok <- remove(node), do: add(node))

  @doc "Makes a new node a member. Add it to the configured nodes first."
  def add(node), do: Group.add(group(), node)

  @doc "Removes a member and its log. A node that only leaves the configuration still counts."
  @spec remove(node) :: :ok | {:error, term}
  def remove(node), do: Group.remove(group(), node)

  @doc """
  Retries a command until a majority replies, for at most 1.5 seconds times `attempts`. Its id
  deduplicates it for an hour. A refusal is final for that id, also `:unknown_command` during a
  deploy: use a new id to try again.
  """
  def command(id, command, attempts \\ 5), do: Group.command(group(), id, command, attempts)

  @doc """
  Queries the leader, which first confirms that it is still the leader. A query that raises returns
  `{:error, {:invalid_query, exception_module}}`.
  """
  def query(function, arguments), do: Group.query(group(), function, arguments)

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
  defp group, do: {@cluster, nodes()}
end
