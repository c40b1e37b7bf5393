version(5)

alias Shop.{Deploy, Stock}

drill "rules in the calling function and in a new command leave the log valid" do
  steps timeout: "10m" do
    on(:a, Stock.Raft.form(), timeout: "1m")
    wait_until(on(:a, Stock.deliver(1, :seat, 10)) == :ok)
    # Each of the new rules would refuse this order.
    wait_until(on(:a, Stock.reserve(1, :seat, 6)) == :ok)

    limit = "def reserve(_id, _item, quantity) when quantity > 4, do: {:error, :too_many}\n"

    command = """
    def change({:reserve_up_to_half, id, item, quantity}, now, state) do
      if quantity * 2 > available(item, state),
        do: {state, {:error, :over_half}},
        else: change({:reserve, id, item, quantity}, now, state)
    end
    """

    edits = [before("def reserve(", limit), before("def change({:reserve,", command)]
    on(nodes(), Deploy.stage(edits))

    for name <- nodes() do
      restart(name)
      wait_until(on(name, Stock.available(:seat)) == {:ok, 4}, timeout: "1m")
    end

    assert on(:a, Stock.reserve(2, :seat, 5)) == {:error, :too_many}
    wait_until(on(:a, reserve_up_to_half(3, 3)) == {:error, :over_half})
    wait_until(on(:a, reserve_up_to_half(4, 2)) == :ok)
    wait_until(on(nodes(), Stock.available(:seat) == {:ok, 2}))
  end
end

def before(text, addition), do: {text, addition <> text}

def reserve_up_to_half(id, quantity),
  do: Stock.Raft.command(id, {:reserve_up_to_half, id, :seat, quantity})
