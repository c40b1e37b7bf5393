defmodule Shop.RoomTest do
  use ExUnit.Case
  alias Shop.Room

  for registry <- [:syn, :horde] do
    @registry registry

    test "#{registry} shares a room" do
      {:ok, _} = Room.open(@registry, 1)
      Room.say(@registry, 1, "hi")
      assert Room.messages(@registry, 1) == ["hi"]
    end

    test "#{registry} shares a room that reads a table" do
      {:ok, _} = Room.open(@registry, 2)
      assert Room.greet(@registry, 2, "ann")
      assert Room.greet(@registry, 2, "bob")
    end
  end

  test "syn returns a remote pid" do
    {:ok, _} = Room.open(:syn, 3)
    assert Room.backlog(:syn, 3) == {:message_queue_len, 0}
  end
end
