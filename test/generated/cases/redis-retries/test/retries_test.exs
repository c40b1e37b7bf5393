defmodule RetriesTest do
  use ExUnit.Case
  alias Shop.{Cart, Events, Once, Revoked, Values}

  defp redis(command), do: Redix.command!(Shop.Redix, command)
  defp await(check), do: check.() || (Process.sleep(20) && await(check))

  test "an event whose handler returns an error is delivered again" do
    test = self()

    handle = fn event ->
      send(test, {:handling, event, self()})
      receive do: (result -> result)
    end

    start_supervised!({Events, group: "billing", handle: handle})
    Events.publish("paid")

    for result <- [{:error, :timeout}, :error, {:error, :step, :invalid, %{}}, {:ok, :error}] do
      assert_receive {:handling, "paid", handler}
      send(handler, result)
    end

    await(fn -> hd(redis(["XPENDING", "events:events", "billing"])) == 0 end)
  end

  test "work keeps its key for as long as it runs" do
    key = "slow-#{System.os_time()}"

    work = fn ->
      redis(["EXPIRE", "once:#{key}", 10])
      await(fn -> redis(["TTL", "once:#{key}"]) not in 0..10 end)
      {:ok, Once.once(key, fn -> {:ok, :twice} end)}
    end

    assert Once.once(key, work) == {:ok, {:error, :in_progress}}
    assert redis(["TTL", "once:#{key}"]) > 60
  end

  test "failed work no longer renews its key" do
    key = "failed-#{System.os_time()}"
    assert Once.once(key, fn -> {:error, :declined} end) == {:error, :declined}

    expire = fn _try ->
      redis(["PEXPIRE", "once:#{key}", 500])
      Process.sleep(600)
      redis(["EXISTS", "once:#{key}"]) == 0
    end

    # One renewal may have been on its way.
    assert Enum.any?(1..3, expire)
  end

  test "a removal renews the cart" do
    for item <- [:book, :pen], do: Cart.put("ada", item, 1)
    redis(["EXPIRE", "cart:ada", 100])
    assert Cart.put("ada", :pen, 0) == :ok
    assert redis(["TTL", "cart:ada"]) > 100
    assert Cart.items("ada") == %{"book" => 1}
  end

  test "a load that overlaps a change stores nothing" do
    key = "price-#{System.os_time()}"
    assert Values.fetch(key, &(Values.delete(&1) && :old)) == :old
    assert Values.fetch(key, fn _key -> :new end) == :new
    assert Values.fetch(key, fn _key -> :loaded_again end) == :new
    assert redis(["TTL", "values:1:#{key}"]) > 0

    Values.delete(key)
    Values.fetch(key, &(Values.put(&1, :written) && :old))
    assert Values.get(key) == :written
  end

  test "a second revocation can extend the first, but not end it" do
    now = System.os_time(:second)
    for expires_at <- [now + 600, now + 60_000, now + 60, 1], do: Revoked.revoke("a", expires_at)
    assert redis(["TTL", "revoked:a"]) > 60_000
  end
end
