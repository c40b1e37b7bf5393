defmodule MyApp.Thing do
  @moduledoc """
  Events in a Redis stream, with a consumer group for each service. Needs Redis 7.

      MyApp.Thing.publish(Jason.encode!(%{id: order.id, type: "paid"}))
      {MyApp.Thing, group: "billing", handle: &MyApp.Billing.handle/1}

  An event is acknowledged when `handle` returns anything but `:error` or `{:error, ...}`. After an
  error, a crash, a kill after `@longest`, or the death of its node, the event is delivered again a
  minute later, so give each event an id and skip duplicates. Return `:ok` for one that can never
  succeed. The nodes of one group work in parallel, in no common order.

  At `@keep` events, the oldest that every group has acknowledged make room. If there are none,
  `publish/1` raises. So remove the group of a retired service, with `XGROUP DESTROY`.
  """

  use GenServer
  require Logger

  @stream "thing:events"
  @keep 1_000_000
  @retry_after 60_000
  @longest 30_000

  # `MAXLEN` would also drop unread events. A group's name is its field 2, and its last read id 8.
  @append """
  if redis.call('XLEN', KEYS[1]) >= tonumber(ARGV[1]) then
    local groups, freed = redis.call('XINFO', 'GROUPS', KEYS[1]), 0
    for _, entry in ipairs(redis.call('XRANGE', KEYS[1], '-', '+', 'COUNT', 1000)) do
      local id, done = entry[1], #groups > 0
      for _, group in ipairs(groups) do
        done = done and #redis.call('XRANGE', KEYS[1], id, group[8], 'COUNT', 1) > 0
        done = done and #redis.call('XPENDING', KEYS[1], group[2], id, id, 1) == 0
      end
      if done then freed = freed + redis.call('XDEL', KEYS[1], id) end
    end
    if freed == 0 then return redis.error_reply('ERR the stream is full: see XINFO GROUPS') end
  end
  return redis.call('XADD', KEYS[1], '*', 'event', ARGV[2])
  """

  @doc "Appends an event, and returns its position. It raises without Redis, or if it is full."
  @spec publish(binary) :: String.t()
  def publish(event) when is_binary(event),
    do: redis(["EVAL", @append, 1, @stream, @keep, event])

  @spec child_spec(keyword) :: Supervisor.child_spec()
  def child_spec(options),
    do: %{id: {__MODULE__, options[:group]}, start: {__MODULE__, :start_link, [options]}}

  @spec start_link(group: String.t(), handle: (binary -> term)) :: GenServer.on_start()
  def start_link(options), do: GenServer.start_link(__MODULE__, Map.new(options))

  @impl true
  def init(%{group: group, handle: handle}) do
    Process.flag(:trap_exit, true)
    send(self(), :poll)
    {:ok, %{group: group, handle: handle, cursor: nil}}
  end

  # It polls, because a blocking read would block all other commands on the shared connection.
  @impl true
  def handle_info(:poll, %{group: group} = state) do
    # The group may be new, or lost in a failover. Where it exists, this returns an error.
    if !state.cursor,
      do: Redix.command(MyApp.Redix, ["XGROUP", "CREATE", @stream, group, "0", "MKSTREAM"])

    # One at a time: another node would claim the events that wait their turn in a slow batch.
    from = [@stream, group, node(), @retry_after, state.cursor || "0"]
    [cursor, abandoned | _trimmed] = redis(["XAUTOCLAIM" | from] ++ ["COUNT", 1])
    Enum.each(abandoned, &deliver(&1, state))
    read = redis(["XREADGROUP", "GROUP", group, node(), "COUNT", 1, "STREAMS", @stream, ">"])
    for [_stream, [entry]] <- read || [], do: deliver(entry, state)
    Process.send_after(self(), :poll, if(abandoned == [] and read == nil, do: 250, else: 0))
    {:noreply, %{state | cursor: cursor}}
  catch
    kind, reason ->
      Logger.error(Exception.format(kind, reason, __STACKTRACE__))
      Process.send_after(self(), :poll, 5_000)
      {:noreply, %{state | cursor: nil}}
  end

  def handle_info(_other, state), do: {:noreply, state}

  # In a task, so that neither a hang nor the crash of a linked process stops the consumer.
  defp deliver([position, fields], %{group: group, handle: handle}) do
    task = Task.async(fn -> handle.(event(fields)) end)

    case Task.yield(task, @longest) || Task.shutdown(task, :brutal_kill) do
      {:ok, result} when result == :error or elem(result, 0) == :error ->
        Logger.error("event #{position}: #{inspect(result)}")

      {:ok, _result} ->
        redis(["XACK", @stream, group, position])

      {:exit, reason} ->
        Logger.error("event #{position}: #{Exception.format_exit(reason)}")

      nil ->
        Logger.error("event #{position} took more than #{@longest} ms")
    end
  end

  defp event(["event", event]), do: event
  defp redis(command), do: Redix.command!(MyApp.Redix, command)
end
