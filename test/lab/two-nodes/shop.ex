# A comment at the end of a line names the store that is reported there.
defmodule Shop do
  def start(_, _) do
    for name <- [:codes, :prices, :rates, :synced, :quota, :seats],
        do: :ets.new(name, [:named_table, :public])

    :persistent_term.put(Shop.Hits, :counters.new(1, []))

    Supervisor.start_link(
      [
        %{id: Shop.Board, start: {Shop.Board, :start_link, []}},
        {Registry, keys: :unique, name: Shop.Rooms},
        {DynamicSupervisor, name: Shop.RoomSupervisor},
        %{id: Stash, start: {Stash, :start_link, [:drafts]}}
      ],
      strategy: :one_for_one
    )
  end

  def issue(user), do: apply(Application.get_env(:shop, :tables, :ets), :insert, [:codes, {user, "7"}]) # the ETS table :codes
  def redeem(user), do: hd(Enum.zip_with([:codes], [user], &:ets.take/2))

  def price(id), do: cached(:prices, id)
  def rate(id), do: cached(:rates, id)

  def reprice(id, cents) do
    source().put(id, cents)
    :ets.delete(:prices, :unrelated)
    :ets.delete(:prices, id) # the ETS table :prices
  end

  defp cached(table, id) do
    case :ets.lookup(table, id) do
      [{_, value}] -> value
      [] -> tap(source().get(id), &:ets.insert(table, {id, &1}))
    end
  end

  defp source, do: Application.fetch_env!(:shop, :source)

  def sync(key) do
    for node <- Node.list(), do: :erpc.cast(node, :timer, :apply_after, [100, __MODULE__, :note, [key]])
    note(key)
  end

  def note(key), do: :ets.insert(:synced, {key})
  def synced?(key), do: :ets.member(:synced, key)

  def within_quota?, do: :ets.update_counter(:quota, :all, 1, {:all, 0}) <= 100
  def reserve(seat, tables \\ :ets), do: Enum.zip_with([:seats], [{seat}], &tables.insert/2)

  def allow? do
    :counters.add(:persistent_term.get(Shop.Hits), 1, 1) # the :counters array of shop.ex
    :counters.get(:persistent_term.get(Shop.Hits), 1) <= 2
  end

  def open(room) do
    start = {Agent, :start_link, [fn -> room end, [name: {:via, Registry, {Shop.Rooms, room}}]]}
    DynamicSupervisor.start_child(Shop.RoomSupervisor, %{id: room, start: start}) # the Registry Shop.Rooms
  end

  def open?(room), do: Registry.lookup(Shop.Rooms, room) != []

  def export(text) do
    path = Path.join(System.tmp_dir!(), "export.csv")
    File.write!(path, text) # the folder $TMPDIR
    path
  end

  def download(path), do: File.read(path)

  def save(draft), do: Application.get_env(:shop, :stash, Stash).put(:drafts, "mine", draft) # the Stash store :drafts
  def draft, do: Task.await(Task.async(Stash, :get, [:drafts, "mine"]))

  def add(item) do
    Agent.start(fn -> [] end, name: {:global, :cart})
    Agent.update({:global, :cart}, &[item | &1])
  end

  def cart, do: if(GenServer.whereis({:global, :cart}), do: Agent.get({:global, :cart}, & &1))
end

defmodule Shop.Board do
  def start_link, do: Agent.start_link(fn -> [] end, name: __MODULE__)
  def pin(note), do: Agent.update(__MODULE__, &[note | &1]) # the process Shop.Board
  def notes, do: Agent.get(__MODULE__, & &1)
end

defmodule Shop.Tickets do
  use GenServer
  def start_link(name), do: GenServer.start_link(__MODULE__, 0, name: name)
  def next(name), do: GenServer.call(name, :next) # the process Shop.Tickets
  def init(count), do: {:ok, count}
  def handle_call(:next, _, count), do: {:reply, count + 1, count + 1}
end
