defmodule Shop.GameButton do
  use Phoenix.LiveComponent

  def update(%{id: id}, socket), do: {:ok, assign(socket, id: id, games: Shop.Clubs.count(id))}

  def render(assigns),
    do: ~H|<button disabled={@games > 5} phx-click="add" phx-target={@myself} />|

  def handle_event("add", _, socket) do
    Shop.Clubs.add(%{id: socket.assigns.id}, true)
    {:noreply, socket}
  end
end

defmodule Shop.ClubLive do
  use Phoenix.LiveView

  def mount(_, %{"id" => id}, socket) do
    if connected?(socket), do: send(self(), :load)
    {:ok, assign(socket, id: id, funds: 0)}
  end

  def handle_info(:load, socket),
    do: {:noreply, assign(socket, funds: Shop.Store.get!(Shop.Club, socket.assigns.id).funds)}

  def render(assigns) do
    ~H"""
    <.live_component module={Shop.GameButton} id={@id} />
    <a :if={@funds > 0} phx-click="gated" />
    <a phx-click="unrelated" />
    """
  end

  def handle_event("checked", _, socket) do
    Shop.Clubs.locked(Ecto.put_meta(%Shop.Club{id: socket.assigns.id}, state: :loaded))
    {:noreply, socket}
  end

  def handle_event(text, _, socket) do
    Shop.Ferries.note(text)
    {:noreply, socket}
  end
end

defmodule Shop.GamePlug do
  def call(conn, _) do
    free? = conn.assigns.scope.club.games == []
    if free?, do: Shop.Clubs.add(conn.assigns.scope.club, true)
    Plug.Conn.send_resp(conn, if(free?, do: 201, else: 409), "")
  end

  def init(options), do: options
end
