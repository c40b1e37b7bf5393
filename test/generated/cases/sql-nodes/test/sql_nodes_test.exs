defmodule SqlNodesTest do
  use ExUnit.Case
  import Callers
  alias Shop.{Chat, Room}

  test "a message cannot commit before an earlier one of its topic" do
    post = &fn -> Chat.post(1, &1, "hello") end
    assert overlap(post.(:a), post.(:b)) == {:waited, :ok}
    assert [%{client_id: "a"}, %{client_id: "b"}] = Chat.since(1)
  end

  test "a process that has the topic already gets each message once" do
    Phoenix.PubSub.subscribe(Shop.PubSub, "chat:2")
    :ok = Chat.subscribe(2)
    Phoenix.PubSub.local_broadcast(Shop.PubSub, "chat:2", :hello)
    assert Process.info(self(), :messages) == {:messages, [:hello]}
  end

  test "an overtaken process saves nothing" do
    :ok = Room.call(1, {:put, :n, 1})
    sql(~s|UPDATE room SET data = '{"n": 2}', version = version + 1|)
    :ok = Room.call(1, {:put, :m, 3})
    assert sql("SELECT data FROM room") == [[%{"n" => 2, "m" => 3}]]
  end
end
