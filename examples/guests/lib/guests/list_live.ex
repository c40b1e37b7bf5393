defmodule Guests.ListLive do
  @moduledoc "Shows the guest list, and finds it again when its process is gone."
  use Phoenix.LiveView

  @impl true
  def mount(_params, _session, socket) do
    if connected?(socket) do
      Guests.List.subscribe()
      {:ok, follow_list(socket)}
    else
      {:ok, assign(socket, guests: [])}
    end
  end

  @impl true
  def handle_event("add", %{"name" => name}, socket) do
    :ok = Guests.List.add(socket.assigns.list, name)
    {:noreply, socket}
  end

  @impl true
  def handle_info({:guests, guests}, socket), do: {:noreply, assign(socket, guests: guests)}

  def handle_info({:DOWN, _, :process, _list, _reason}, socket),
    do: {:noreply, follow_list(socket)}

  defp follow_list(socket) do
    list = Guests.List.find_or_start()
    Process.monitor(list)
    assign(socket, list: list, guests: Guests.List.guests(list))
  end

  @impl true
  def render(assigns) do
    ~H"""
    <h1>Guest list</h1>
    <form id={"add-#{length(@guests)}"} phx-submit="add">
      <input name="name" aria-label="Name" placeholder="Name" required />
      <button>Sign up</button>
    </form>
    <ol>
      <li :for={guest <- @guests}>{guest}</li>
    </ol>
    """
  end
end
