defmodule DeltaCrdt do
  @moduledoc """
  A stand-in for the Hex package, which CI cannot fetch: an add-wins map that replicates between
  real nodes, behind the functions that generated code calls.

  It sends its whole state, so it has no deltas or Merkle trees, and ignores `max_sync_size`.
  """

  use GenServer

  @sync_interval 200

  def start_link(_type, options),
    do: GenServer.start_link(__MODULE__, options, Keyword.take(options, [:name]))

  def set_neighbours(crdt, neighbours), do: GenServer.call(crdt, {:neighbours, neighbours})
  def put(crdt, key, value, timeout \\ 5_000), do: merge(crdt, %{key => value}, timeout)
  def merge(crdt, map, timeout \\ 5_000), do: write(crdt, map, [], timeout)
  def delete(crdt, key, timeout \\ 5_000), do: drop(crdt, [key], timeout)
  def drop(crdt, keys, timeout \\ 5_000), do: write(crdt, %{}, keys, timeout)
  def get(crdt, key, timeout \\ 5_000), do: to_map(crdt, timeout)[key]
  def take(crdt, keys, timeout \\ 5_000), do: GenServer.call(crdt, {:read, keys}, timeout)
  def to_map(crdt, timeout \\ 5_000), do: GenServer.call(crdt, :to_map, timeout)

  defp write(crdt, added, removed, timeout) do
    :ok = GenServer.call(crdt, {:write, added, removed}, timeout)
    crdt
  end

  # `entries` is `%{key => %{{replica, count} => {time, value}}}`, `clock` a version vector.
  @impl true
  def init(options) do
    send(self(), {:sync, Keyword.get(options, :sync_interval, @sync_interval)})
    on_diffs = Keyword.get(options, :on_diffs, & &1)
    state = %{id: make_ref(), entries: %{}, clock: %{}, neighbours: [], on_diffs: on_diffs}
    {:ok, Map.put(state, :max_sync_size, Keyword.get(options, :max_sync_size, 200))}
  end

  @impl true
  def handle_call({:neighbours, neighbours}, _from, state),
    do: {:reply, :ok, offer(%{state | neighbours: neighbours})}

  def handle_call(:to_map, _from, state), do: {:reply, read(state.entries), state}

  def handle_call({:read, keys}, _from, state),
    do: {:reply, read(Map.take(state.entries, keys)), state}

  def handle_call({:write, added, removed}, _from, %{id: id} = state) do
    clock = Map.update(state.clock, id, 1, &(&1 + 1))
    dots = fn value -> %{{id, clock[id]} => {System.os_time(), value}} end

    changes =
      for({key, value} <- added, do: {key, dots.(value)}) ++ for(key <- removed, do: {key, %{}})

    {:reply, :ok, commit(state, changes, clock)}
  end

  # As in the library, changes flow only towards a replica's neighbours.
  @impl true
  def handle_info({:sync, interval}, state) do
    Process.send_after(self(), {:sync, interval}, interval)
    {:noreply, offer(state)}
  end

  def handle_info({:offer, from, neighbour, clock}, state) do
    unless Enum.all?(clock, &seen?(state.clock, &1)), do: send(from, {:request, neighbour})
    {:noreply, state}
  end

  def handle_info({:request, neighbour}, state) do
    send(neighbour, {:state, state.entries, state.clock})
    {:noreply, state}
  end

  # A write that one side has seen and no longer holds was removed or overwritten there.
  def handle_info({:state, entries, clock}, state) do
    changes =
      for key <- Map.keys(Map.merge(state.entries, entries)),
          state.entries[key] != entries[key] do
        {ours, theirs} = {Map.get(state.entries, key, %{}), Map.get(entries, key, %{})}

        kept =
          Map.filter(ours, fn {dot, _} -> is_map_key(theirs, dot) or not seen?(clock, dot) end)

        {key, Map.merge(kept, Map.reject(theirs, fn {dot, _} -> seen?(state.clock, dot) end))}
      end

    {:noreply, commit(state, changes, Map.merge(state.clock, clock, fn _, a, b -> max(a, b) end))}
  end

  defp offer(state) do
    for to <- state.neighbours, do: send(to, {:offer, self(), to, state.clock})
    state
  end

  defp read(entries), do: Map.new(entries, fn {key, dots} -> {key, latest(dots)} end)

  defp commit(state, changes, clock) do
    {removed, added} = Enum.split_with(changes, fn {_key, dots} -> dots == %{} end)
    keys = for {key, _dots} <- removed, is_map_key(state.entries, key), do: key

    diffs =
      Enum.map(keys, &{:remove, &1}) ++ for({key, dots} <- added, do: {:add, key, latest(dots)})

    if diffs != [], do: notify(state.on_diffs, diffs)
    %{state | entries: Enum.into(added, Map.drop(state.entries, keys)), clock: clock}
  end

  defp notify({module, function, args}, diffs), do: apply(module, function, args ++ [diffs])
  defp notify(function, diffs), do: function.(diffs)

  defp seen?(clock, {replica, count}), do: Map.get(clock, replica, 0) >= count
  defp latest(dots), do: dots |> Map.values() |> Enum.max() |> elem(1)
end
