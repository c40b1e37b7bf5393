defmodule MyApp.Thing do
  @moduledoc """
  Tracks online users in Postgres, with batched writes. Every second each node writes its joins
  and leaves, and one heartbeat for itself. Users of a stopped node go offline 15 seconds later.

      if connected?(socket), do: MyApp.Thing.enter("user-1")

  As in `Phoenix.Presence`, the caller is linked: if the writer stops, its client must reconnect.
  """

  use GenServer
  require Logger
  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  @online """
  SELECT 1 FROM "thing" JOIN "thing_nodes" USING (node) WHERE id = $1 AND alive_until > now()
  """
  @beat """
  INSERT INTO "thing_nodes" (node, alive_until) VALUES ($1, now() + interval '15 seconds')
  ON CONFLICT (node) DO UPDATE SET alive_until = excluded.alive_until RETURNING xmax = 0 AS new
  """
  @came ~s|INSERT INTO "thing" (node, id) SELECT $1, unnest($2::text[]) ON CONFLICT DO NOTHING|
  @left ~s|DELETE FROM "thing" WHERE node = $1 AND id = ANY($2)|
  @clean """
  WITH dead AS
    (DELETE FROM "thing_nodes" WHERE alive_until < now() - interval '1 day' RETURNING node)
  DELETE FROM "thing" WHERE node IN (SELECT node FROM dead)
  """

  @doc "Starts this node's writer. Put it after the repo."
  @spec start_link(term) :: GenServer.on_start()
  def start_link(_options), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @doc "Lists the user until this process exits, leaves, or enters as another user."
  @spec enter(id) :: :ok
  def enter(id) when id != nil and not is_list(id) do
    id = to_string(id)

    # One id that Postgres rejects would fail every later write.
    if byte_size(id) > 1_000 or not String.valid?(id) or String.contains?(id, <<0>>),
      do: raise(ArgumentError, "an id must be text of at most 1,000 bytes")

    GenServer.cast(__MODULE__, {:enter, self(), id})
  end

  @doc "Stops listing this process's user."
  @spec leave() :: :ok
  def leave, do: GenServer.cast(__MODULE__, {:leave, self()})

  @doc "Whether a live node lists the user."
  @spec online?(id) :: boolean
  def online?(id), do: Repo.query!(@online, [to_string(id)]).num_rows > 0

  @impl true
  def init(nil) do
    Process.flag(:trap_exit, true)
    Process.send_after(self(), :write, 1_000)
    {:ok, start_over(%{node: nil, ids: %{}, counts: %{}, changed: nil})}
  end

  @impl true
  def handle_cast({:enter, pid, id}, state) do
    state = drop(state, pid)
    Process.link(pid)
    {:noreply, count(put_in(state.ids[pid], id), id, 1)}
  end

  def handle_cast({:leave, pid}, state), do: {:noreply, drop(state, pid)}

  @impl true
  def handle_info({:EXIT, pid, _reason}, state), do: {:noreply, drop(state, pid)}

  def handle_info(:write, state) do
    state = write(state)
    Process.send_after(self(), :write, 1_000)
    {:noreply, state}
  end

  # After a day without a heartbeat, another node has deleted this one's rows.
  def handle_info(:relist, state),
    do: {:noreply, %{state | changed: MapSet.new(Map.keys(state.counts))}}

  def handle_info(_other, state), do: {:noreply, state}

  defp drop(state, pid) when not is_map_key(state.ids, pid), do: state

  defp drop(state, pid) do
    Process.unlink(pid)
    {id, state} = pop_in(state.ids[pid])
    count(state, id, -1)
  end

  defp count(state, id, by) do
    %{
      state
      | counts: Map.update(state.counts, id, by, &(&1 + by)),
        changed: MapSet.put(state.changed, id)
    }
  end

  defp write(state) do
    {came, left} = Enum.split_with(state.changed, &(state.counts[&1] > 0))
    if Repo.query!(@beat, [state.node]).rows == [[true]], do: send(self(), :relist)
    Repo.query!(@came, [state.node, came])
    Repo.query!(@left, [state.node, left])
    Repo.query!(@clean)
    %{state | counts: Map.drop(state.counts, left), changed: MapSet.new()}
  rescue
    # Ecto's sandbox, in tests.
    DBConnection.OwnershipError -> state
  catch
    kind, reason ->
      Logger.warning("Write postponed: #{Exception.format_banner(kind, reason)}")
      # Bounds the backlog in a long outage.
      if MapSet.size(state.changed) > 100_000, do: start_over(state), else: state
  end

  # Lists everyone under a new node name: the rows under the old one expire with its heartbeat.
  defp start_over(state) do
    counts = Map.filter(state.counts, fn {_id, count} -> count > 0 end)
    node = Base.encode16(:crypto.strong_rand_bytes(8))
    %{state | node: node, counts: counts, changed: MapSet.new(Map.keys(counts))}
  end
end
