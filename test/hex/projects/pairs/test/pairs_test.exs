defmodule PairsTest do
  use ExUnit.Case
  alias Shop.{Fixed, Limits, Member, Offer, Offers, Owners, Repo, Room, Seat, Team, User}

  setup do
    :ok = Ecto.Adapters.SQL.Sandbox.checkout(Repo)
    %{team: Repo.insert!(%Team{name: "team"})}
  end

  defp user, do: Repo.insert!(%User{email: "u#{System.unique_integer([:positive])}@example.com"})
  defp user(member), do: Repo.get!(User, member.user_id)
  defp offer(status, more \\ []), do: Repo.insert!(struct(%Offer{status: status}, more))

  defp members(team, roles) do
    for role <- roles, do: Repo.insert!(%Member{team_id: team.id, user_id: user().id, role: role})
  end

  defp token do
    token = Base.url_encode64(:crypto.strong_rand_bytes(24))
    offer("sent", token_hash: :crypto.hash(:sha256, token))
    token
  end

  defp fill(team),
    do: for(_ <- 1..2, do: Repo.insert!(%Seat{team_id: team.id, user_id: user().id}))

  test "a guest leaves", %{team: team} do
    [_, guest, _] = members(team, ~w(owner guest guest))
    assert {:ok, _} = Owners.leave(team, guest.user_id)
  end

  test "one of two owners leaves", %{team: team} do
    [owner, _, _] = members(team, ~w(owner owner guest))
    assert {:ok, _} = Owners.leave(team, owner.user_id)
  end

  test "an owner demotes another", %{team: team} do
    [actor, target] = members(team, ~w(owner owner))
    assert {:ok, _} = Owners.demote(%{user: user(actor)}, target)
  end

  test "an owner is suspended by email", %{team: team} do
    [owner, _] = members(team, ~w(owner owner))
    assert {:ok, _} = Owners.suspend(%{"email" => user(owner).email})
  end

  test "one of four owners is expelled", %{team: team} do
    [owner | _] = members(team, ~w(owner owner owner owner))
    assert {:ok, _} = Owners.expel(owner.id)
  end

  test "approve", do: assert({:ok, _} = Offers.approve(offer("open", user_id: user().id)))

  test "withdraw" do
    user = user()
    assert {:ok, _} = Offers.withdraw(%{"id" => "#{offer("open", user_id: user.id).id}"}, user)
  end

  test "won", do: assert({:ok, _} = Offers.decide(offer("review", code: "A-1").code, :won))
  test "lost", do: assert({:ok, _} = Offers.decide(offer("review", code: "B-22").code, :lost))
  test "confirm", do: assert({:ok, _} = Offers.confirm(token()))
  test "decline", do: assert({:ok, _} = Offers.decline(token()))

  test "a room", %{team: team} do
    assert {:ok, _} = Limits.add_room(%{team_id: team.id, slug: "room-1"})
  end

  test "no fourth room", %{team: team} do
    for n <- 1..3, do: Repo.insert!(%Room{team_id: team.id, slug: "room-#{n}"})
    assert {:error, :limit} = Limits.check_rooms(team.id)
  end

  test("a seat", %{team: team}, do: assert({:ok, _} = Limits.seat(team, user())))

  test "no third seat", %{team: team} do
    fill(team)
    assert {:error, :full} = Limits.seat(team, user())
  end

  test "a page", do: assert({:ok, _} = Limits.add_page("home"))

  describe "fixed" do
    test "leave", %{team: team} do
      [owner, _] = members(team, ~w(owner owner))
      assert {:ok, _} = Fixed.leave(team, owner.user_id)
    end

    test("a seat", %{team: team}, do: assert({:ok, _} = Fixed.seat(team, user())))

    test "no third seat", %{team: team} do
      fill(team)
      assert {:error, :full} = Fixed.seat(team, user())
    end

    test "sign", do: assert(:ok = Fixed.sign(offer("draft").id))
    test "void", do: assert(:ok = Fixed.void(offer("draft").id))
    test "pay", do: assert({:ok, _} = Fixed.pay(offer("due")))
    test "waive", do: assert({:ok, _} = Fixed.waive(offer("due")))
    test "bump", do: assert({:ok, _} = Fixed.bump(offer("old", code: "C")))
    test "a page", do: assert(Fixed.ensure_page("home"))
  end
end
