defmodule Shop.TicketController do
  use Phoenix.Controller, formats: []
  alias Shop.{Ferries, Repo}

  def create(conn, %{"id" => id}) do
    ferry = Ferries.get!(id)

    if Ferries.sold(ferry_id: ferry.id) < ferry.places do
      Ferries.sell(ferry_id: ferry.id, user_id: conn.assigns.user.id)
      conn |> put_flash(:info, "Booked") |> redirect(to: "/")
    else
      conn |> put_flash(:error, "Full") |> redirect(to: "/")
    end
  end

  def trial(conn, %{"ferry" => id}) do
    fare = Application.fetch_env!(:shop, :prices).fare()
    Repo.insert_all("tickets", [[ferry_id: id, user_id: conn.assigns.user.id]])
    conn |> put_status(201) |> json(%{fare: fare})
  end

  def grow(conn, %{"id" => id}) do
    ferry = Ferries.get!(id)
    {:ok, _} = Ferries.grow(ferry)
    send_resp(conn, 204, "")
  end

  def shrink(conn, %{"id" => id}) do
    Repo.transaction(fn -> Ferries.shrink(Ferries.lock!(id)) end)
    send_resp(conn, 204, "")
  end

  def note(conn, %{"text" => text}) do
    Ferries.note(text)
    send_resp(conn, 204, "")
  end
end

defmodule Shop.TicketLive do
  use Phoenix.LiveView
  alias Shop.Ferries

  def mount(_, %{"id" => id}, socket),
    do: {:ok, assign(socket, id: id, sold: Ferries.sold(ferry_id: id))}

  def render(assigns), do: ~H"<p>{@sold}</p>"

  def handle_event("buy", _, socket) do
    if socket.assigns.sold < 1, do: Ferries.sell(ferry_id: socket.assigns.id)
    {:noreply, socket}
  end
end

defmodule Shop.Router do
  use Phoenix.Router

  pipeline :browser do
    plug(:fetch_session)
    plug(:fetch_flash)
    plug(:protect_from_forgery)
    plug(:log_in)
  end

  pipeline(:api, do: plug(:first_ticket))

  scope "/api" do
    pipe_through(:api)
    post("/trial", Shop.TicketController, :trial)
  end

  scope "/" do
    pipe_through(:browser)
    post("/ferries/:id/tickets", Shop.TicketController, :create)
    post("/ferries/:id/grow", Shop.TicketController, :grow)
    post("/ferries/:id/shrink", Shop.TicketController, :shrink)
    post("/notes", Shop.TicketController, :note)
  end

  defp log_in(conn, _),
    do:
      Plug.Conn.assign(
        conn,
        :user,
        Shop.Repo.get_by!(Shop.User, token: get_session(conn, :token))
      )

  defp first_ticket(conn, _) do
    if Shop.Ferries.sold(user_id: conn.assigns.user.id) == 0,
      do: conn,
      else: conn |> send_resp(429, "") |> halt()
  end
end

defmodule Shop.Endpoint do
  use Phoenix.Endpoint, otp_app: :shop

  plug(Plug.Parsers, parsers: [:urlencoded, :multipart, :json], json_decoder: Jason)
  plug(Plug.Session, store: :cookie, key: "shop", signing_salt: "saltsalt")
  plug(Shop.Router)
end
