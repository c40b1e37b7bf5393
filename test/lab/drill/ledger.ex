# Each node has all entries. A lone node refuses a write, and only `post/2` knows what `copy/1` needs.
defmodule Ledger do
  use GenServer
  def start_link(_), do: GenServer.start_link(__MODULE__, %{}, name: __MODULE__)

  def post(server \\ __MODULE__, text) when is_binary(text) do
    if Node.list() == [] do
      {:error, :no_replica}
    else
      entry = %{id: System.os_time(), text: text}
      GenServer.call(server, {:put, entry})
      copy(entry)
      {:ok, entry}
    end
  end

  def copy(entry), do: GenServer.abcast(Node.list(), __MODULE__, {:put, entry})
  def get(id), do: GenServer.call(__MODULE__, {:get, id})
  def archive(id), do: GenServer.abcast(__MODULE__, {:delete, id})
  def kill_count, do: GenServer.call(__MODULE__, :count)
  def wipe, do: GenServer.call(__MODULE__, :wipe)

  def init(entries), do: {:ok, entries}
  def handle_call({:put, entry}, _, entries), do: {:reply, :ok, Map.put(entries, entry.id, entry.text)}
  def handle_call({:get, id}, _, entries), do: {:reply, entries[id], entries}
  def handle_call(:count, _, entries), do: {:reply, map_size(entries), entries}
  def handle_call(:wipe, _, _), do: {:reply, :ok, %{}}
  def handle_cast({:put, %{id: id, text: "K" <> _ = text}}, entries), do: {:noreply, Map.put(entries, id, text)}
  def handle_cast({:delete, id}, entries), do: {:noreply, Map.delete(entries, id)}
end

# An election without a process.
defmodule Chair do
  def current, do: Enum.min([node() | Node.list()])
end
