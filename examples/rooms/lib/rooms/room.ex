defmodule Rooms.Room do
  @moduledoc """
  A chat room: one process for each name, which the first visitor starts.

  The planted mistake: a registry lists only the processes of its own node.
  A visitor on a second node therefore gets a second room of the same name.
  """
  use GenServer

  @spec start_link(String.t()) :: GenServer.on_start()
  def start_link(name), do: GenServer.start_link(__MODULE__, name, name: via(name))

  @spec open(String.t()) :: {:ok, pid}
  def open(name) do
    case DynamicSupervisor.start_child(Rooms.RoomSupervisor, {__MODULE__, name}) do
      {:ok, room} -> {:ok, room}
      {:error, {:already_started, room}} -> {:ok, room}
    end
  end

  @spec messages(String.t()) :: [String.t()]
  def messages(name), do: GenServer.call(via(name), :messages)

  @spec say(String.t(), String.t()) :: :ok
  def say(name, text), do: GenServer.call(via(name), {:say, text})

  @doc "The caller then gets `{:messages, texts}` after each change."
  @spec subscribe(String.t()) :: :ok | {:error, term}
  def subscribe(name), do: Phoenix.PubSub.subscribe(Rooms.PubSub, "room:#{name}")

  defp via(name), do: {:via, Registry, {Rooms.Registry, name}}

  @impl true
  def init(name), do: {:ok, %{name: name, messages: []}}

  @impl true
  def handle_call(:messages, _from, room), do: {:reply, room.messages, room}

  def handle_call({:say, text}, _from, room) do
    messages = room.messages ++ [text]
    Phoenix.PubSub.broadcast(Rooms.PubSub, "room:#{room.name}", {:messages, messages})
    {:reply, :ok, %{room | messages: messages}}
  end
end
