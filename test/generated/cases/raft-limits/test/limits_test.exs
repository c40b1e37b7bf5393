defmodule LimitsTest do
  use ExUnit.Case
  alias Shop.{StartupProbe, Stock}
  alias Shop.Stock.Machine

  defmodule Other do
    @behaviour :ra_machine
    def init(_config), do: %{backlog: [:job]}
    def apply(_meta, _command, state), do: {state, :ok}
  end

  @source File.read!("lib/shop/stock.ex")

  test "the probe fails until the member has code that can apply its log" do
    assert Stock.deliver(1, :seat, 100) == :ok
    assert Stock.reserve(1, :seat, 12) == :ok
    assert StartupProbe.check!() == :ok

    load(String.replace(@source, "when left < 0", "when left < 0 or quantity > 10"))
    :ok = :ra.stop_server(:default, {:stock, node()})
    :ok = :ra.restart_server(:default, {:stock, node()})
    assert_raise RuntimeError, ~r/stock cannot apply its log/, &StartupProbe.check!/0

    # The backlog stays until the next command, as it does after a restart from a snapshot.
    load(@source)
    assert StartupProbe.check!() == :ok
    assert Stock.available(:seat) == {:ok, 88}
  end

  test "the probe passes another machine that has a backlog" do
    servers = [{:other, node()}]
    {:ok, _all, []} = :ra.start_cluster(:default, :other, {:module, Other, %{}}, servers)
    assert StartupProbe.check!() == :ok
  end

  test "snapshots get rarer as the state grows" do
    entries = &Map.from_keys(Enum.to_list(1..&1), nil)
    state = Machine.init(%{})
    assert snapshots(state) == [4_099, 8_198, 12_297, 16_396]
    assert snapshots(%{state | older: entries.(70_000)}) == [8_198, 16_396]
    assert snapshots(put_in(state.data.closed, entries.(140_000))) == [16_396]
  end

  defp load(source),
    do: ExUnit.CaptureIO.capture_io(:stderr, fn -> Code.compile_string(source) end)

  # The indexes at which the machine offers a snapshot.
  defp snapshots(state) do
    command = {:once, :new, {:deliver, :seat, 1}}

    for index <- 1..20_000,
        {_state, :ok, effect} = Machine.apply(%{index: index, system_time: 0}, command, state),
        match?({:release_cursor, ^index, _state}, effect),
        do: index
  end
end
