defmodule StreamTest do
  use ExUnit.Case
  alias Shop.Events

  @stream "events:events"

  test "a full stream drops only events that every group has acknowledged" do
    redis(["DEL", @stream])
    [a, b, _c] = Enum.map(~w(a b c), &Events.publish/1)
    assert_full()

    for group <- ~w(billing mail), do: redis(["XGROUP", "CREATE", @stream, group, "0"])
    read("billing", 3)
    redis(["XACK", @stream, "billing", a, b])
    assert_full()
    read("mail", 2)
    assert_full()

    # An event that keeps failing does not hold up the others.
    redis(["XACK", @stream, "mail", b])
    Events.publish("d")
    assert for([_id, [_field, event]] <- redis(["XRANGE", @stream, "-", "+"]), do: event) == ~w(a c d)
  end

  defp assert_full, do: assert_raise(Redix.Error, ~r/is full/, fn -> Events.publish("refused") end)

  defp read(group, count),
    do: redis(["XREADGROUP", "GROUP", group, "node", "COUNT", count, "STREAMS", @stream, ">"])

  defp redis(command), do: Redix.command!(Shop.Redix, command)
end
