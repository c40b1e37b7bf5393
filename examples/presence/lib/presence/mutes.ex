defmodule Presence.Mutes do
  @moduledoc "The users whom a moderator has muted. Each node has a copy."
  use GenServer

  @spec start_link(term()) :: GenServer.on_start()
  def start_link(_opts), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @spec mute(integer()) :: :abcast
  def mute(user), do: GenServer.abcast(__MODULE__, {:mute, user})

  @spec muted?(integer()) :: boolean()
  def muted?(user), do: GenServer.call(__MODULE__, {:muted?, user})

  @impl true
  def init(nil), do: {:ok, MapSet.new()}

  @impl true
  def handle_call({:muted?, user}, _from, users), do: {:reply, user in users, users}

  @impl true
  def handle_cast({:mute, user}, users), do: {:noreply, MapSet.put(users, user)}
end
