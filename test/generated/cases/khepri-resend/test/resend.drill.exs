version(5)

alias Shop.Thing

drill "a write that is sent again does not erase a later one" do
  steps timeout: "5m" do
    [first | _] = names = Enum.map(nodes(), &node_name/1)
    wait_until(on(:a, Thing.form()) == :ok)
    for other <- [:b, :c], do: wait_until(on(other, Thing.join(first), timeout: "40s") == :ok)

    # Twice, because on a slow machine the write can time out before it is sent again.
    for key <- 1..2 do
      for name <- names, do: wait_until(on(name, Thing.put(:ready, key)) == :ok)
      {:ok, _members, {:khepri, leader}} = on(:a, :ra.members({:khepri, node()}))
      [writer, other] = names -- [leader]
      on(writer, Resend.overtake(key, leader, other), timeout: "90s")
      heal()
      wait_until(on(other, Thing.put(:done, key)) == :ok)
      assert on(other, Thing.get(key)) == {:ok, :later_value}
    end
  end
end
