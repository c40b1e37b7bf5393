version(5)

alias Shop.Guard

drill "checks answer on full links" do
  steps do
    wait_until(on(:a, :persistent_term.get(:quorum, nil)) == :reached)
    b = node_name(:b)
    wait_until(match?({:ok, _offset, _error}, on(:a, Shop.Skew.of(b))))
    cut_link(:a, :b, traffic: true)
    wait_until(on(:a, Guard.run(fn -> :ran end)) == {:ok, :ran})
    assert on(:a, Shop.Skew.of(b, 200)) == {:error, :timeout}

    cut_link(:a, :c, traffic: true)
    assert {{:error, {:no_quorum, %{visible: visible}}}, {:messages, []}} = on(:a, trapping())
    assert visible < 2
    wait_until(on(:a, :persistent_term.get(:quorum)) == :lost, timeout: "15s")
    assert b in on(:a, Node.list())
  end
end

def trapping do
  Process.flag(:trap_exit, true)
  {Guard.run(fn -> :ran end), Process.info(self(), :messages)}
end
