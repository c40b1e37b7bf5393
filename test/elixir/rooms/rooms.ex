defmodule Rooms do
  def child_spec(_), do: %{id: __MODULE__, start: {__MODULE__, :start_link, []}, type: :supervisor}

  def start_link do
    children = [
      {Registry, keys: :unique, name: Rooms.Names},
      {DynamicSupervisor, name: Rooms.Supervisor}
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end

  def open(id) do
    case Registry.lookup(Rooms.Names, id) do
      [{pid, _}] -> {:ok, pid}
      [] -> DynamicSupervisor.start_child(Rooms.Supervisor, {Rooms.Room, id})
    end
  end

  def close(id) do
    [{pid, _}] = Registry.lookup(Rooms.Names, id)
    DynamicSupervisor.terminate_child(Rooms.Supervisor, pid)
  end

  def ids, do: Registry.select(Rooms.Names, [{{:"$1", :_, :_}, [], [:"$1"]}])
  def children, do: DynamicSupervisor.which_children(Rooms.Supervisor)
  def measure, do: Registry.count(Rooms.Names)
end

defmodule Rooms.Room do
  use GenServer

  def start_link(id), do: GenServer.start_link(__MODULE__, [], name: via(id))
  def join(id, pid), do: GenServer.call(via(id), {:join, pid})
  def members(id), do: GenServer.call(via(id), :members)

  defp via(id), do: {:via, Registry, {Rooms.Names, id}}

  @impl true
  def init(members), do: {:ok, members}

  @impl true
  def handle_call({:join, pid}, _from, members), do: {:reply, :ok, [pid | members]}

  def handle_call(:members, _from, members),
    do: {:reply, Enum.filter(members, &Process.alive?/1), members}
end

defmodule Rooms.Page do
  use Phoenix.LiveView

  def mount(%{"id" => id}, %{"member" => member}, _socket) do
    {:ok, _pid} = Rooms.open(id)
    Rooms.Room.join(id, member)
  end

  def handle_event("list", _params, _socket), do: {Enum.sort(Rooms.ids()), length(Rooms.children())}
  def handle_event("close", %{"id" => id}, _socket), do: Rooms.close(id)
end
