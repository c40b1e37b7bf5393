defmodule ServersTest do
  use ExUnit.Case
  import Locks
  alias Shop.Repo

  defp silence(process) do
    :sys.suspend(process)
    on_exit(fn -> :sys.resume(process) end)
  end

  test "work ends when its session, key or lease is gone" do
    holders = for lock <- [Shop.Long, Shop.Redis, Shop.Etcd], do: hold(lock, "gone", &stubborn/0)
    Repo.query!("SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory'")
    Redix.command!(Shop.Redix, ["SET", "redis:lock:gone", "next holder"])
    {:ok, %{leases: leases}} = :eetcd_lease.leases(:operator)
    for %{ID: lease} <- leases, do: :eetcd_lease.revoke(:operator, lease)

    for holder <- holders, pid <- [holder.worker, holder.first], do: assert_ends(pid)
    assert_receive {:returned, {:error, :lost}}
    assert Redix.command!(Shop.Redix, ["GET", "redis:lock:gone"]) == "next holder"
  end

  test "work ends with its Postgres connection, before the next ping" do
    holder = hold(Shop.Patient, "closed")
    Repo.query!("SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'advisory'")
    assert_ends(holder.worker)
  end

  test "work ends when its Postgres session is silent" do
    {relay, port} = Relay.start("DATABASE_URL")
    config = Application.fetch_env!(:shop, Repo)
    on_exit(fn -> Application.put_env(:shop, Repo, config) end)
    Application.put_env(:shop, Repo, Keyword.put(Repo.config(), :port, port))
    holder = hold(Shop.Long, "silent")
    silence(relay)
    assert_ends(holder.worker)
  end

  test "a holder that is cut off from etcd ends before the next starts, and connected ones go on" do
    connected = hold(Shop.Long, "renewed")
    holder = hold(Shop.Etcd, "silent")
    silence(:etcd_link)
    {:ok, %{ID: lease}} = :eetcd_lease.grant(:operator, 120)
    request = :eetcd_lock.with_timeout(:eetcd_lock.new(:operator), 60_000)
    assert {:ok, _key} = :eetcd_lock.lock(request, "etcd/silent", lease)
    refute Process.alive?(holder.worker)
    assert Process.alive?(connected.worker)
    send(connected.worker, :finish)
  end

  test "a request that Redis grants too late leaves no lock" do
    silence(Shop.Redix)
    assert {:error, %{reason: :timeout}} = Shop.Redis.run("late", fn -> flunk("ran") end, 6_000)
    :sys.resume(Shop.Redix)
    assert free?(Shop.Redis, "late")
  end

  test "a caller's transaction keeps the short lock, and is refused the long one" do
    Repo.transaction(fn ->
      assert free?(Shop.Short, "outer")
      refute Task.await(Task.async(fn -> free?(Shop.Short, "outer") end), :infinity)
      assert_raise ArgumentError, ~r/before the transaction/, fn -> free?(Shop.Long, "outer") end
    end)
  end

  test "a snapshot that is older than the lock is refused" do
    Repo.transaction(fn ->
      Repo.query!("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")
      assert_raise ArgumentError, ~r/REPEATABLE READ/, fn -> free?(Shop.Short, "snapshot") end
    end)
  end
end
