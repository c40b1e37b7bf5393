defmodule OrdinaryTest do
  use ExUnit.Case
  alias Shop.{Boot, Clock, Keys, Lease, Leases, Revoked, Store}
  alias Shop.Store.Machine

  setup_all do
    server = {:my_cluster, node()}
    {:ok, _all, []} = :ra.start_cluster(:default, :my_cluster, {:module, Leases, %{}}, [server])
    %{server: server}
  end

  test "a used id is refused for another command with the same phash2" do
    for store <- [Store, Keys] do
      assert store.put(:country, :country, 0, :fr) == {:ok, 1}
      assert store.put(:country, :country, 0, :gb) == {:error, :id_reused}
      assert store.put(:country, :country, 0, :fr) == {:ok, 1}
    end
  end

  test "a snapshot without digests still recognises a retry" do
    command = {:put, :key, 0, :fr}
    recent = %{1 => {:erlang.phash2(command, 4_294_967_296), {:ok, 1}}}
    state = %{data: %{key: {1, :fr}}, recent: recent, older: %{}, since: 0}

    assert {^state, {:ok, 1}, _effect} =
             Machine.apply(%{index: 1, system_time: 0}, {:once, 1, command}, state)
  end

  test "a member follows a leader that has forgotten an id" do
    {state, :ok} = Machine.apply(%{}, {:machine_version, 0, 1}, Machine.init(%{}))

    state =
      Enum.reduce(1..2, state, fn n, state ->
        entry = {:tried, state.last, {"a", n}, {:id, {:put, n, 0, n}, 0}, {:changed, {:ok, 1}}}
        elem(Machine.apply(%{index: n}, entry, state), 0)
      end)

    assert Machine.read(:read, [2], state) == {1, 2}
  end

  test "the later of two expiries holds" do
    future = System.os_time(:second) + 60

    for {id, expiries} <- [{"longer", [1, future]}, {"shorter", [future, 1]}, {"over", [1, 2]}],
        expiry <- expiries ++ expiries,
        do: assert(Revoked.revoke(id, expiry) == :ok)

    assert Revoked.clean() == :ok
    assert Enum.filter(~w(longer shorter over), &Revoked.revoked?/1) == ~w(longer shorter)
  end

  test "the holder takes the lease machine's replies", %{server: server} do
    acquire = &Lease.acquire(fn -> :ra.process_command(server, {:acquire, :job, &1}) end)
    assert {:ok, lease} = acquire.(:ada)
    assert Lease.token(lease) == {:ok, lease.token}
    assert acquire.(:bob) == {:error, {:held_by, :ada}}
  end

  test "the application can restart while its member runs" do
    assert Boot.restart_member() == :ok
  end

  test "a clock's offset from itself is within the bound" do
    assert {:ok, offset, bound} = Clock.clock_skew(node())
    assert abs(offset) <= bound
    assert Clock.clock_skew(:"absent@127.0.0.1") == {:error, :noconnection}
  end

  test "Khepri takes a node's first write while the node stops" do
    script = """
    defmodule Buffer do
      use GenServer
      def start_link(_options), do: GenServer.start_link(__MODULE__, nil)
      def init(nil), do: {:ok, Process.flag(:trap_exit, true)}
      def terminate(_reason, _state), do: IO.inspect(Shop.Settings.put(:last, 1), label: "put")
    end

    Supervisor.start_child(Shop.Supervisor, Buffer)
    System.stop()
    Process.sleep(:infinity)
    """

    {output, 0} = System.cmd("mix", ["run", "-e", script], env: [{"MIX_ENV", "test"}])
    assert output =~ "put: :ok"
  end

  test "a clause that returns an error in place of the state erases nothing" do
    assert Store.put(:kept, :kept, 0, :value) == {:ok, 1}
    # On a busy machine, the first try can time out.
    replies = Stream.repeatedly(fn -> Store.Raft.command(:refuse, :refuse) end)
    reply = Enum.find(replies, &(&1 != {:error, :unknown}))
    assert Store.fetch(:kept) == {:ok, {1, :value}}
    assert reply == {:error, {:invalid_command, ArgumentError}}
  end
end
