Mox.defmock(Shop.PricesMock, for: Shop.Prices)

defmodule Shop.WebTest do
  use ExUnit.Case
  import Phoenix.{ConnTest, LiveViewTest}
  import Plug.Conn
  alias Shop.Repo

  @endpoint Shop.Endpoint

  setup do
    :ok = Ecto.Adapters.SQL.Sandbox.checkout(Repo)
    user = Repo.insert!(%Shop.User{token: :crypto.strong_rand_bytes(16)})
    conn = init_test_session(build_conn(), token: user.token)
    %{conn: conn, user: user, id: Repo.insert!(%Shop.Ferry{places: 3}).id}
  end

  test "a limit that no test reaches", %{conn: conn, id: id} do
    assert redirected_to(post(conn, "/ferries/#{id}/tickets")) == "/"
  end

  test "a limit in a plug", %{user: user, id: id} do
    Application.put_env(:shop, :prices, Shop.PricesMock)
    Mox.stub(Shop.PricesMock, :fare, fn -> 5 end)

    conn =
      build_conn() |> assign(:user, user) |> put_req_header("content-type", "application/json")

    assert post(conn, "/api/trial", Jason.encode!(%{ferry: id})).status == 201
    assert post(conn, "/api/trial", Jason.encode!(%{ferry: id})).status == 429
  end

  test "a lost update in the context, with the session in a cookie", %{conn: conn, id: id} do
    assert conn |> post("/notes", text: "hi") |> post("/ferries/#{id}/grow") |> response(204)
  end

  test "a lock in the controller", %{conn: conn, id: id} do
    assert response(post(conn, "/ferries/#{id}/shrink"), 204)
  end

  test "a limit in a LiveView", %{conn: conn, id: id} do
    {:ok, view, _} = live_isolated(conn, Shop.TicketLive, session: %{"id" => id})
    render_click(view, "buy")
  end
end
