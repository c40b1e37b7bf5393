defmodule MyApp.Thing do
  @moduledoc """
  Values on three or five nodes with Khepri: writes need a majority, and each member reads from
  local memory. These nodes need stable names and persistent disks, as in a StatefulSet.

  Call `form/0` on the first member, and `join/1` on each of the others. A member that has lost its
  disk stays out until you call `join/1` on it again, with the name of a member that has the data.

  A write that returns an error may still have been applied. Keys are stored as text, so `:a` and
  `"a"` are one key, as are `1` and `"1"`. A list, tuple, map or nil raises.
  """

  # By default Khepri waits forever for a majority.
  @timeout 5_000

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  # On an empty disk, Khepri would start a second store, and vote without its old log.
  @doc false
  def start do
    # A release's `eval`, as for a migration, is no member.
    if System.get_env("RELEASE_COMMAND") == "eval", do: :ignore, else: start_node()
  end

  defp start_node do
    # Transactions use Horus, whose first call would fail while the node stops.
    _loaded = :horus.to_standalone_fun(&:erlang.node/0)
    has_log? = :filelib.wildcard(~c"**/*.wal", directory()) != []
    if has_log? or alone?(), do: with({:ok, _store} <- open(), do: :ignore), else: :ignore
  end

  @doc "Starts a new store. Call it only once, on the first member, and never after a lost disk."
  @spec form() :: :ok | {:error, term}
  def form, do: with({:ok, _store} <- open(), do: :ok)

  @doc """
  Joins the store of another node. It is safe to repeat. It returns `{:error, :has_data}` where it
  would erase this node's data: to do that, restart the node with an empty directory.
  """
  def join(node) when node == node(), do: :ok

  def join(node) do
    within(30_000, fn ->
      with :ok <- joined(), {:ok, members, _leader} <- :ra.members({:khepri, node}, @timeout) do
        if {:khepri, node()} in members, do: :ok, else: {:error, :has_data}
      else
        {:error, :not_joined} -> enter(node)
        error -> error
      end
    end)
  end

  @doc "Removes another member for good, also a dead one. It is safe to repeat."
  @spec remove(node) :: :ok | {:error, term}
  def remove(node) when node != node(), do: within(30_000, fn -> drop(node, node()) end)

  def put(key, value), do: write(name(key), value)

  @doc "Writes only if the value is still `seen`, nil for a new key: `:ok` or `{:error, reason}`."
  def put(key, seen, value) do
    # `:khepri.compare_and_swap/3` takes `seen` as a pattern, which a map with more keys matches.
    same = {:if_data_matches, :"$1", [{:"=:=", :"$1", {:const, seen}}], :undefined}
    unchanged = if seen == nil, do: {:if_any, [{:if_node_exists, false}, same]}, else: same
    write({:if_all, [name(key), unchanged]}, value)
  end

  @doc """
  A local read that may be stale: `{:ok, value}`, `{:ok, nil}` or `{:error, reason}`. It can time
  out while the link to a silent member is full.
  """
  def get(key) do
    options = %{favor: :low_latency, timeout: @timeout}
    :khepri.get_or([:thing, name(key)], nil, options)
  end

  @doc """
  Like `get/1`, but sees every acknowledged write, and returns an error without a majority. It goes
  through the log, so it costs as much as a write. `:khepri.fence/1` and `favor: :consistency` do
  not replace it: they can succeed on a leader that is cut off.
  """
  @spec get_latest(String.Chars.t()) :: {:ok, term} | {:error, term}
  def get_latest(key), do: commit(&:khepri_tx.get_or/2, [[:thing, name(key)], nil])

  # Khepri sends a write again when it loses the leader, and deduplicates only transactions.
  defp write(key, value),
    do: commit(&:khepri_tx.put/2, [[:thing, key], :khepri_payload.data(value)])

  defp commit(function, args) do
    within(@timeout, fn ->
      with :ok <- if(alone?(), do: :ok, else: joined()), do: transaction(function, args)
    end)
  end

  # Up to 0.19, Khepri wraps the result in `{:ok, _}`. Since 0.20, it raises its own errors.
  @spec transaction(function, list) :: term
  defp transaction(function, args) do
    result = :khepri.transaction(:khepri, function, args, :rw, %{timeout: @timeout})
    wrapped? = Version.match?("#{Application.spec(:khepri, :vsn)}", "< 0.20.0")
    with {:ok, inner} when wrapped? <- result, do: inner
  catch
    :error, {:khepri, :tx_submission_error, %{reason: error}} -> error
  end

  defp joined do
    case :ra.members({:local, {:khepri, node()}}, @timeout) do
      {:ok, [_, _ | _], _server} -> :ok
      {:timeout, _server} -> {:error, :timeout}
      _alone_or_stopped -> {:error, :not_joined}
    end
  end

  defp enter(node) do
    with :ok <- drop(node(), node),
         {:ok, _store} <- open(),
         # A join that was interrupted leaves this store without a leader.
         :ok <- :ra.trigger_election({:khepri, node()}, @timeout),
         true <- :khepri.is_empty(:khepri, %{favor: :consistency, timeout: @timeout}),
         :ok <- :khepri_cluster.join(node, 20_000) do
      :khepri.fence(:khepri, 20_000)
    else
      false -> {:error, :has_data}
      error -> error
    end
  end

  # `:ra` replies before the change is committed. The fence waits for that.
  defp drop(node, member) do
    case :ra.remove_member({:khepri, member}, {:khepri, node}, @timeout) do
      {:error, :cluster_change_not_permitted} -> Process.sleep(200) && drop(node, member)
      {tag, reason} when reason != :not_member -> {tag, reason}
      _removed -> :rpc.call(member, :khepri, :fence, [:khepri, 20_000], 20_000)
    end
  end

  # A send on a full link blocks, whatever the call's timeout. So another process makes the call.
  defp within(timeout, call) do
    {pid, ref} = spawn_monitor(fn -> exit({:returned, call.()}) end)
    {:ok, timer} = :timer.kill_after(timeout, pid)
    outcome = receive(do: ({:DOWN, ^ref, :process, _pid, reason} -> reason))
    :timer.cancel(timer)

    case outcome do
      {:returned, {:timeout, _server}} -> {:error, :timeout}
      {:returned, {:badrpc, reason}} -> {:error, reason}
      {:returned, result} -> result
      :killed -> {:error, :timeout}
      reason -> {:error, reason}
    end
  end

  defp name(key) when key != nil and not is_list(key), do: to_string(key)
  defp open, do: :khepri.start(directory(), :khepri, @timeout)
  defp directory, do: String.to_charlist(Application.fetch_env!(:my_app, :khepri_dir))
  defp alone?, do: Application.get_env(:my_app, :khepri_alone, false)
end
