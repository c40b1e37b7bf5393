defmodule MyApp.Thing do
  @moduledoc """
  Stock that is never oversold: a majority of the nodes commits every change, in a single order.

  `order_id` and `delivery_id` are idempotency keys. `{:error, :unknown}` means that no majority
  replied in time, and the command may still commit. Retry with the same arguments, and it is
  applied once, as long as its delivery or order is remembered. A delivery is remembered for an
  hour. So is a closed order, unless 360,000 others close sooner: in six minutes at 1,000 a second.
  After that, its id counts as a new order's.
  """

  alias MyApp.Thing.Machine
  alias MyApp.Thing.Raft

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
    do: repeatable({:reserve, order_id, item, quantity})

  @doc """
  Releases the order's stock. Call it for every order that is not paid, also after `:unknown`.
  While it is remembered, the order then refuses reservations, also one that commits late.
  """
  def release(order_id) do
    with {:error, :not_reserved} <- repeatable({:close, order_id, :released}),
         do: repeatable({:release_early, order_id})
  end

  @doc "Marks the order as paid, so that its stock is never released."
  def sell(order_id), do: repeatable({:close, order_id, :sold})

  @doc "The available stock: `{:ok, quantity}`, or `{:error, :unknown}` without a majority."
  def available(item), do: Raft.query(:available, [item])

  @doc """
  Lets a closed order be forgotten once `count` others have closed. `form/0` sets this limit,
  unless the majority is lost at that moment.

  An older group gets it only by this call, after which code without this function cannot run it.
  """
  @spec limit_closed(pos_integer) :: :ok | {:error, term}
  def limit_closed(count \\ 360_000) when is_integer(count) and count > 0,
    do: command({:limit_closed, count})

  defp command(command), do: Raft.command(:crypto.strong_rand_bytes(16), command)

  # The first try keeps no reply, so a retry runs it again. The state must make it idempotent.
  defp repeatable(command),
    do: Raft.command({Machine, :repeatable, :crypto.strong_rand_bytes(16)}, command)

  # Called by `MyApp.Thing.Machine` on each member. It must be deterministic: no clock, random
  # number, process or node name.

  @doc false
  def new, do: %{stock: %{}, reserved: %{}, closed: %{}, closed_earlier: %{}, since: 0}

  # A restart replays the log, and refusing a logged command stops the group. So once deployed, put
  # a new rule in the calling function, or in a new command if it needs the state.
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

  def change({:release_early, order_id}, now, state) do
    with {state, {:error, :not_reserved}} <- change({:close, order_id, :released}, now, state),
         do: {state |> forget(now) |> close(order_id, :released, %{}), :ok}
  end

  def change(:formed, now, state), do: change({:limit_closed, 360_000}, now, state)

  # Older code would ignore a snapshot's limit, and diverge. Without `closed_earlier`, it stops.
  def change({:limit_closed, count}, _now, state) do
    limited = Map.merge(state, %{limit: count, earlier: earlier(state)})
    {Map.delete(limited, :closed_earlier), :ok}
  end

  @doc false
  def available(item, state), do: Map.get(state.stock, item, 0)

  defp order(id, state),
    do: state.closed[id] || earlier(state)[id] || {:open, Map.get(state.reserved, id, %{})}

  defp earlier(state), do: state[:earlier] || state.closed_earlier

  defp close(state, id, status, items) do
    returned = if status == :released, do: items, else: %{}
    stock = Map.merge(state.stock, returned, fn _item, left, taken -> left + taken end)
    closed = Map.put(state.closed, id, {status, items})
    %{state | stock: stock, reserved: Map.delete(state.reserved, id), closed: closed}
  end

  defp forget(%{limit: limit, since: since, closed: closed} = state, now)
       when abs(now - since) > @remembered or map_size(closed) >= limit,
       do: %{state | closed: %{}, earlier: closed, since: now}

  defp forget(%{since: since} = state, now) when abs(now - since) > @remembered,
    do: %{state | closed: %{}, closed_earlier: state.closed, since: now}

  defp forget(state, _now), do: state
end
