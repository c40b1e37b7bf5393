defmodule Shop.Room do
  use GenServer

  alias Shop.ClusterRegistry

  def via(id), do: {:via, ClusterRegistry, {Shop.Rooms, id}}
  def start_link(id), do: GenServer.start_link(__MODULE__, [], name: via(id))

  def open(id, supervisor \\ Shop.RoomSupervisor) do
    case ClusterRegistry.start_child(supervisor, {__MODULE__, id}) do
      {:ok, pid} -> pid
      {:error, {:already_started, pid}} -> pid
    end
  end

  def join(id, user), do: GenServer.call(open(id), {:join, user})
  def users(id), do: GenServer.call(via(id), :users)

  def init(users), do: {:ok, users}
  def handle_call({:join, user}, _from, users), do: {:reply, :ok, [user | users]}
  def handle_call(:users, _from, users), do: {:reply, Enum.sort(users), users}
  def handle_call({:run, fun}, _from, users), do: {:reply, fun.(), users}
  def handle_info({:join, user}, users), do: {:noreply, [user | users]}
end

defmodule Shop.Nodes do
  @moduledoc "The parts of the tests that run on a node."

  alias Shop.{ClusterRegistry, Room}

  def join_together(nodes, id), do: :erpc.multicall(nodes, Room, :join, [id, :user])

  def in_room(id, function, args) do
    GenServer.call(Room.via(id), {:run, fn -> apply(ClusterRegistry, function, args) end})
  end

  def dispatch(id) do
    ClusterRegistry.dispatch(Shop.Rooms, id, &Process.put(:entries, &1))
    Process.get(:entries)
  end

  # The registry hears of the exit only when it is resumed.
  def kill_unnoticed(id) do
    :sys.suspend(Shop.Rooms.PIDPartition0)
    ClusterRegistry.terminate_child(Shop.RoomSupervisor, Room.open(id))
  end

  # Asks while `:global` cannot yet exchange its names with `other`.
  def lookup_on_connect(other, id) do
    :sys.suspend(:global_name_server)
    true = Node.connect(other)
    task = Task.async(fn -> GenServer.whereis(Room.via(id)) end)
    early = Task.yield(task, 200)
    :sys.resume(:global_name_server)
    if early, do: elem(early, 1), else: Task.await(task, :infinity)
  end
end
