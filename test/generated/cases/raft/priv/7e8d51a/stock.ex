defmodule Shop.Stock do
  @moduledoc """
  Stock that is never oversold: a majority of the nodes commits every change, in a single order.

  `order_id` and `delivery_id` are idempotency keys. `{:error, :unknown}` means that no majority
  replied in time, and the command may still commit. Retry with the same arguments within an hour,
  and it is applied once.
  """

  alias Shop.Stock.Raft

  @remembered :timer.hours(1)

  @doc "Adds to the stock. The same delivery and item with another quantity: `{:error, :id_reused}`."
  def deliver(delivery_id, item, quantity) when is_integer(quantity) and quantity > 0,
    do: Raft.command({:deliver, delivery_id, item}, {:deliver, item, quantity})

  @doc """
  Takes a quantity: `:ok`, or `{:error, reason}` with `:sold_out`, `:unknown`,
  `{:already_reserved, quantity}` when the order has another quantity of the item, or `:sold` or
  `:released` when the order is closed.
  """
  def reserve(order_id, item, quantity) when is_integer(quantity) and quantity > 0,
    do: command({:reserve, order_id, item, quantity})

  @doc "Releases the order's stock. Call it for orders that are not paid."
  def release(order_id), do: command({:close, order_id, :released})

  @doc "Marks the order as paid, so that its stock is never released."
  def sell(order_id), do: command({:close, order_id, :sold})

  @doc "The available stock: `{:ok, quantity}`, or `{:error, :unknown}` without a majority."
  def available(item), do: Raft.query(:available, [item])

  # The order's state makes these idempotent. A cached reply could be stale.
  defp command(command), do: Raft.command(:crypto.strong_rand_bytes(16), command)

  # Called by `Shop.Stock.Machine` on each member. It must be deterministic: no clock, random
  # number, process or node name.

  @doc false
  def new, do: %{stock: %{}, reserved: %{}, closed: %{}, closed_earlier: %{}, since: 0}

  @doc false
  def change({:deliver, item, quantity}, _now, state) do
    {update_in(state.stock[item], &((&1 || 0) + quantity)), :ok}
  end

  def change({:reserve, order_id, item, quantity}, _now, state) do
    left = available(item, state) - quantity

    case order(order_id, state) do
      {status, %{^item => ^quantity}} when status != :released ->
        {state, :ok}

      {:open, %{^item => reserved}} ->
        {state, {:error, {:already_reserved, reserved}}}

      {:open, _items} when left < 0 ->
        {state, {:error, :sold_out}}

      {:open, items} ->
        state = put_in(state.stock[item], left)
        {put_in(state.reserved[order_id], Map.put(items, item, quantity)), :ok}

      {closed, _items} ->
        {state, {:error, closed}}
    end
  end

  def change({:close, order_id, status}, now, state) do
    case order(order_id, state) do
      {^status, _items} -> {state, :ok}
      {:open, items} when items == %{} -> {state, {:error, :not_reserved}}
      {:open, items} -> {state |> forget(now) |> close(order_id, status, items), :ok}
      {closed, _items} -> {state, {:error, closed}}
    end
  end

  @doc false
  def available(item, state), do: Map.get(state.stock, item, 0)

  defp order(id, state),
    do: state.closed[id] || state.closed_earlier[id] || {:open, Map.get(state.reserved, id, %{})}

  defp close(state, id, status, items) do
    returned = if status == :released, do: items, else: %{}
    stock = Map.merge(state.stock, returned, fn _item, left, taken -> left + taken end)
    closed = Map.put(state.closed, id, {status, items})
    %{state | stock: stock, reserved: Map.delete(state.reserved, id), closed: closed}
  end

  defp forget(%{since: since} = state, now) when abs(now - since) > @remembered,
    do: %{state | closed: %{}, closed_earlier: state.closed, since: now}

  defp forget(state, _now), do: state
end

defmodule Shop.Stock.Raft do
  @moduledoc """
  Runs `Shop.Stock` on three or five nodes with `:ra`: all of them apply the same commands in the
  same order.

  These nodes need stable names and persistent disks, as in a StatefulSet, because the log is tied
  to the name. When all are running, call `form/0` on one of them, only once. A node that lost its
  disk has lost its votes and log, and does not rejoin: call `replace/1` on another node.

  A group of one node, as in development and tests, forms itself.
  """

  require Logger

  @cluster :stock

  def child_spec(_options), do: %{id: __MODULE__, start: {__MODULE__, :start, []}}

  @doc false
  def start do
    case if(node() in nodes(), do: start_member(), else: :ok) do
      :ok ->
        :ignore

      {:error, {:already_started, _pid}} ->
        :ignore

      {:error, :name_not_registered} ->
        start_without_data(nodes())

      {:error, reason} ->
        {:error, reason}
    end
  end

  defp start_without_data([_this_node]), do: with({:ok, _started, []} <- form(), do: :ignore)

  defp start_without_data(_nodes) do
    Logger.warning("#{inspect(__MODULE__)} has no data here: call form/0 or replace/1, once")
    :ignore
  end

  # Starting the `:ra` application does not start a Ra system.
  defp start_member do
    # Without this setting, `:ra` would keep its log in the working directory.
    Application.fetch_env!(:ra, :data_dir)

    case :ra_system.start_default() do
      {:error, {:already_started, _pid}} -> :ra.restart_server(:default, server(node()))
      {:ok, _pid} -> :ra.restart_server(:default, server(node()))
      {:error, reason} -> {:error, reason}
    end
  end

  @doc "Starts the members for the first time."
  def form do
    case Enum.uniq(:erpc.multicall(nodes(), :ra_directory, :uid_of, [:default, @cluster], 5_000)) do
      [{:ok, :undefined}] -> :ra.start_cluster(:default, @cluster, machine(), servers())
      _other -> {:error, :formed_before_or_node_missing}
    end
  end

  @doc "Replaces a member that lost its disk with an empty one."
  def replace(node) do
    with {:ok, _reply, _leader} <- :ra.remove_member(servers() -- [server(node)], server(node)) do
      :ra.force_delete_server(:default, server(node))
      add(node)
    end
  end

  @doc "Makes a new node a member, one at a time. Add it to the configured nodes first."
  def add(node) do
    others = servers() -- [server(node)]

    with :ok <- :ra.start_server(:default, @cluster, server(node), machine(), others),
         {:ok, _reply, _leader} <- :ra.add_member(others, server(node)),
         do: :ok
  end

  @doc "Retries a command until a majority replies. Its id deduplicates it for an hour."
  def command(id, command, attempts \\ 5) do
    case :ra.process_command(servers(), {:once, id, command}, 1_000) do
      {:ok, reply, _leader} -> reply
      _unknown when attempts == 1 -> {:error, :unknown}
      _unknown -> Process.sleep(100) && command(id, command, attempts - 1)
    end
  end

  @doc "Queries the leader, which first confirms that it is still the leader."
  def query(function, arguments) do
    case :ra.consistent_query(servers(), {Shop.Stock.Machine, :read, [function, arguments]}) do
      {:ok, value, _leader} -> {:ok, value}
      _unknown -> {:error, :unknown}
    end
  end

  defp nodes, do: Application.fetch_env!(:shop, __MODULE__)[:nodes]
  defp server(node), do: {@cluster, node}
  defp servers, do: Enum.map(nodes(), &server/1)
  defp machine, do: {:module, Shop.Stock.Machine, %{}}
end

defmodule Shop.Stock.Machine do
  @moduledoc """
  Applies the commands of `Shop.Stock` on each member of a Raft group, and deduplicates them: for
  an hour, a retried command gets its first reply. A different command with the same id is
  rejected with `{:error, :id_reused}`.
  """

  @behaviour :ra_machine

  @remembered :timer.hours(1)

  @impl true
  def init(_config), do: %{data: Shop.Stock.new(), recent: %{}, older: %{}, since: 0}

  @impl true
  def apply(%{index: index, system_time: now}, {:once, id, command}, state) do
    state = forget(state, now)
    hash = :erlang.phash2(command, 4_294_967_296)

    case state.recent[id] || state.older[id] do
      {^hash, reply} ->
        {state, reply}

      {_other_hash, _reply} ->
        {state, {:error, :id_reused}}

      nil ->
        {data, reply} = Shop.Stock.change(command, now, state.data)
        state = put_in(%{state | data: data}.recent[id], {hash, reply})
        # Lets `:ra` periodically take a snapshot and truncate the log.
        {state, reply, {:release_cursor, index, state}}
    end
  rescue
    FunctionClauseError -> {state, {:error, :unknown_command}}
    # The command is in the log: raising would crash every member, and again after each restart.
    error -> {state, {:error, {:invalid_command, error.__struct__}}}
  end

  # An unmatched command would crash every member, and again after each restart.
  def apply(_meta, _unknown, state), do: {state, {:error, :unknown_command}}

  # The leader's timestamp is part of the command, so all members expire the same ids.
  defp forget(%{since: since} = state, now) when abs(now - since) > @remembered,
    do: %{state | recent: %{}, older: state.recent, since: now}

  defp forget(state, _now), do: state

  @doc "A query: it runs on the member that holds the state."
  def read(function, arguments, state),
    do: Kernel.apply(Shop.Stock, function, arguments ++ [state.data])
end
