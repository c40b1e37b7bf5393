version(5)

alias Shop.Thing

drill "a node serves stale reads through a cut that it has not noticed" do
  steps timeout: "3m" do
    assert on(:a, Thing.form(), timeout: "60s") == :ok
    assert on(:a, Thing.update(:key, fn _ -> :old end)) == {:ok, :old}
    cut(:a, noticed: [:b, :c])
    wait_until(on(:b, Thing.update(:key, fn _ -> :new end)) == {:ok, :new})
    assert on(:a, Thing.get(:key)) == {:ok, :old}
  end
end
