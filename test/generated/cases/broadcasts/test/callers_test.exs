Application.put_env(:shop, Shop.Endpoint, pubsub_server: Shop.PubSub)

defmodule Shop.Endpoint do
  use Phoenix.Endpoint, otp_app: :shop
end

defmodule Shop.Room do
  use Phoenix.Channel

  def join(topic, _params, socket) do
    if topic == "early", do: Shop.Online.enter(topic, "ann")
    {:ok, socket}
  end

  def handle_in("enter", %{"user" => user}, socket),
    do: {:reply, Shop.Online.enter(socket.topic, user), socket}
end

defmodule Shop.Socket do
  use Phoenix.Socket
  channel "*", Shop.Room
  def connect(_params, socket, _info), do: {:ok, socket}
  def id(_socket), do: nil
end

defmodule Shop.CallersTest do
  use ExUnit.Case
  import Phoenix.ChannelTest
  alias Shop.{Counter, Events, News, Online, Places, Slots}

  @endpoint Shop.Endpoint

  test "a channel that enters its topic survives the next join" do
    start_supervised!(@endpoint)

    for topic <- ["early", "late"] do
      {:ok, _reply, socket} = join(socket(Shop.Socket), topic)

      for user <- ["ann", "bob", "eve"] do
        ref = push(socket, "enter", %{"user" => user})
        assert_reply ref, :ok
      end

      assert_push "presence_diff", %{joins: %{"eve" => _}}
      assert Registry.keys(Shop.PubSub, socket.channel_pid) == [topic]
      assert Online.online(topic) == ["ann", "bob", "eve"]
    end
  end

  test "a process that subscribes again gets each message once" do
    for user <- 1..2, do: {Online.enter("hall", user), News.subscribe(1), Events.subscribe("a")}
    Phoenix.PubSub.broadcast(Shop.PubSub, "hall", :hello)
    News.send_all(1, :hello)
    Events.publish("a", 0, :hello)

    for message <- [:hello, {:news, :hello}, {:events, "a", 1, :hello}] do
      assert_received ^message
      refute_received ^message
    end
  end

  test "counts that arrive after their node has left are ignored" do
    Counter.add(:sockets)
    Phoenix.PubSub.broadcast(Shop.PubSub, "counter", {:counts, [{{:sockets, :gone@host}, 5}]})
    :sys.get_state(Counter)
    assert Counter.total(:sockets) == 1
    assert :ets.lookup(Counter, {:sockets, :gone@host}) == []
  end

  test "a client gets no more slots than its share" do
    assert for(_ <- 1..3, do: Slots.take("ann", 2)) == [ok: 1, ok: 2, error: :full]
    Slots.release("ann", 1)
    assert Slots.take("ann", 2) == {:ok, 1}
  end

  test "a late holder gets no place, and a bad room fails only its caller" do
    assert Places.join("room", "bob", 1) == :ok
    assert Places.join("room", "ann", 1) == {:error, :full}
    assert_raise FunctionClauseError, fn -> apply(Places, :join, [7, "ann", 1]) end
    assert Places.holders("room", 2) == ["bob"]
  end
end
