defmodule Shop.ClubsTest do
  use ExUnit.Case
  import Ecto.Query
  import Phoenix.{ConnTest, LiveViewTest}
  alias Shop.{Club, Clubs, Game, Repo, Samples}

  @endpoint Shop.Endpoint

  setup do
    :ok = Ecto.Adapters.SQL.Sandbox.checkout(Repo)
    %{club: Samples.insert!(:club), open: where(Game, open: ^true)}
  end

  test("plain", c, do: Clubs.plain(Repo.preload(c.club, :games)))
  test("returned", c, do: Clubs.returned(Repo.preload(c.club, :games)))
  test("query", c, do: Clubs.by_query(Repo.one(preload(Club, games: ^c.open))))
  test("by hand", c, do: Clubs.by_hand(%{c.club | games: []}))
  test("locked", c, do: Clubs.locked(%{c.club | games: []}))
  test("filter", c, do: Clubs.filtered(Repo.preload(c.club, games: c.open)))
  test("function", c, do: Clubs.filtered_by_function(Repo.preload(c.club, games: fn _ -> [] end)))
  test("many", c, do: Clubs.admit(Repo.preload(c.club, :users), Repo.insert!(%Shop.User{}).id))
  test("parent", c, do: Clubs.pay(Samples.insert!(:game, club: %{c.club | fee: 2})))

  test "join" do
    Clubs.by_join(
      Repo.one(from(c in Club, left_join: g in assoc(c, :games), preload: [games: g]))
    )
  end

  test "filtered join" do
    query = from(c in Club, left_join: g in assoc(c, :games), on: g.open, preload: [games: g])
    Clubs.filtered_join(Repo.one(query))
  end

  test "nested", %{club: club} do
    Clubs.nested(%{game: Repo.preload(Samples.insert!(:game, club_id: club.id), club: :games)})
  end

  test "order", %{club: club} do
    Samples.insert!(:game, club_id: club.id)
    Clubs.ordered(Repo.preload(club, games: order_by(Game, desc: :id)))
  end

  test "assigns", %{club: club} do
    scope = %{club: Repo.preload(club, :games)}
    Shop.GamePlug.call(Plug.Conn.assign(build_conn(:post, "/"), :scope, scope), [])
  end

  test "events", %{club: club} do
    {:ok, view, _} = live_isolated(build_conn(), Shop.ClubLive, session: %{"id" => club.id})
    for event <- ~w(gated unrelated checked), do: render_click(view, event)
    view |> element("button") |> render_click()
  end
end
