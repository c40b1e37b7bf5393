defmodule FollowersBootTest do
  use ExUnit.Case

  alias Shop.Values

  test "a node without a copy never takes a key for absent" do
    :ok = Values.put(1, :colour, :red)
    :ok = Supervisor.terminate_child(Shop.Supervisor, Values)
    :sys.suspend(:values)
    {:ok, _pid} = Supervisor.restart_child(Shop.Supervisor, Values)
    assert_raise RuntimeError, ~r/no copy yet/, fn -> Values.get(:colour) end

    :sys.resume(:values)
    :sys.get_state(Values, :infinity)
    send(Values, :ask)
    assert {Values.get(:colour), Values.get(:other)} == {:red, nil}
  end
end
