defmodule Shop.Room do
  use GenServer, restart: :temporary

  def open(:syn, id),
    do: DynamicSupervisor.start_child(Shop.LocalRooms, {__MODULE__, via(:syn, id)})

  def open(:horde, id),
    do: Horde.DynamicSupervisor.start_child(Shop.Rooms, {__MODULE__, via(:horde, id)})

  def say(registry, id, text), do: GenServer.call(via(registry, id), {:say, text})
  def messages(registry, id), do: GenServer.call(find(registry, id), :messages)
  def backlog(registry, id), do: Process.info(find(registry, id), :message_queue_len)

  def greet(registry, id, name) do
    :ets.insert(guests(registry), {name})
    GenServer.call(via(registry, id), {:greet, guests(registry), name})
  end

  defp guests(registry), do: :"#{registry}_guests"

  defp via(:syn, id), do: {:via, :syn, {:rooms, id}}
  defp via(:horde, id), do: {:via, Horde.Registry, {Shop.Names, id}}

  defp find(:syn, id), do: elem(:syn.lookup(:rooms, id), 0)
  defp find(:horde, id), do: elem(hd(Horde.Registry.lookup(Shop.Names, id)), 0)

  def start_link(name), do: GenServer.start_link(__MODULE__, [], name: name)
  def init(messages), do: {:ok, messages}
  def handle_call(:messages, _, messages), do: {:reply, messages, messages}
  def handle_call({:say, text}, _, messages), do: {:reply, :ok, [text | messages]}

  def handle_call({:greet, table, name}, _, messages),
    do: {:reply, :ets.member(table, name), messages}
end
