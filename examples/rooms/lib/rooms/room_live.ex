defmodule Rooms.RoomLive do
  @moduledoc "Shows the messages of the room that the URL names."
  use Phoenix.LiveView

  alias Rooms.Room

  @impl true
  def mount(params, _session, socket) do
    name = Map.get(params, "name", "lobby")
    if connected?(socket), do: Room.subscribe(name)
    {:ok, _room} = Room.open(name)
    {:ok, assign(socket, name: name, messages: Room.messages(name))}
  end

  @impl true
  def handle_event("say", %{"text" => text}, socket) do
    :ok = Room.say(socket.assigns.name, text)
    {:noreply, socket}
  end

  @impl true
  def handle_info({:messages, messages}, socket),
    do: {:noreply, assign(socket, messages: messages)}
end
