defmodule MessagesTest do
  use ExUnit.Case
  alias Ecto.Adapters.SQL.Sandbox
  alias Shop.{Chat, Repo}

  test "messages of a transaction are announced when they can be read" do
    :ok = Chat.subscribe("room")

    Repo.transaction(fn ->
      # More than the pool has connections, and others can still read.
      for id <- 1..30, do: :ok = Chat.post("room", id, "hello")
      refute_receive {:posted, "room"}, 500
      assert Task.await(Task.async(fn -> Chat.since("room") end), 30_000) == []
    end)

    assert_receive {:posted, "room"}
    assert length(Chat.since("room")) == 30
  end

  test "a transaction in the sandbox announces its message" do
    :ok = Supervisor.terminate_child(Shop.Supervisor, Repo)
    on_exit(fn -> Supervisor.restart_child(Shop.Supervisor, Repo) end)
    start_supervised!({Repo, pool: Sandbox})
    :ok = Sandbox.mode(Repo, :manual)
    :ok = Sandbox.checkout(Repo)

    :ok = Chat.subscribe("sandbox")
    assert Repo.transaction(fn -> Chat.post("sandbox", 1, "hello") end) == {:ok, :ok}
    assert_receive {:posted, "sandbox"}
  end
end
