defmodule Rooms.RoomLiveTest do
  use ExUnit.Case, async: true

  import Phoenix.ConnTest
  import Phoenix.LiveViewTest

  @endpoint Rooms.Endpoint

  test "two visitors of a room see each other's messages" do
    {:ok, ann, _html} = live(build_conn(), "/tea")
    ann |> form("form", text: "Anyone here?") |> render_submit()

    {:ok, bob, _html} = live(build_conn(), "/tea")
    assert has_element?(bob, "li", "Anyone here?")

    bob |> form("form", text: "Yes, me.") |> render_submit()
    assert has_element?(ann, "li", "Yes, me.")
  end
end
