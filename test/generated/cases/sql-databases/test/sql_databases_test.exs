defmodule SqlDatabasesTest do
  use ExUnit.Case
  alias Shop.{Repo, Shards}
  alias Shop.Repo.Replica

  defp one(repo, statement), do: hd(hd(repo.query!(statement).rows))

  defp await_replica(condition) do
    if not match?({:ok, %{rows: [[true]]}}, Replica.query("SELECT #{condition}")),
      do: receive(after: (10 -> await_replica(condition)))
  end

  defp catch_up do
    position = one(Repo, "SELECT pg_current_wal_flush_lsn()::text")
    await_replica("pg_last_wal_replay_lsn() >= '#{position}'")
  end

  test "the replica lags, catches up, and refuses writes" do
    Repo.query!("CREATE TABLE pages AS SELECT 1 AS version")
    catch_up()
    Replica.query!("SELECT pg_wal_replay_pause()")
    await_replica("pg_get_wal_replay_pause_state() = 'paused'")
    Repo.query!("UPDATE pages SET version = 2")
    assert one(Replica, "TABLE pages") == 1
    Replica.query!("SELECT pg_wal_replay_resume()")
    catch_up()
    assert one(Replica, "TABLE pages") == 2
    assert_raise Postgrex.Error, ~r/read-only/, fn -> Replica.query!("DELETE FROM pages") end
  end

  test "the replica returns only the rows of the tenant that the primary scopes to" do
    import Ecto.Query, only: [from: 2]
    Repo.query!("CREATE TABLE notes AS SELECT generate_series(1, 2) AS tenant")
    catch_up()
    Process.put(:tenant, 2)
    assert Replica.all(from(note in "notes", select: note.tenant)) == [2]
  end

  test "the replica connects with the settings of the primary" do
    catch_up()
    assert one(Replica, "SHOW application_name") == "shop"
  end

  test "without a URL, the replica reads from the primary" do
    Replica.put_dynamic_repo(start_supervised!({Replica, name: nil, url: nil}))
    refute one(Replica, "SELECT pg_is_in_recovery()")
  end

  test "a customer gets its shard, and a shard without a URL is the first database" do
    Repo.query!("CREATE DATABASE shop_eu")
    Repo.query!("INSERT INTO shards_customers VALUES ('ann', 'eu'), ('bob', 'us')")
    url = System.fetch_env!("DATABASE_URL") <> "_eu"
    {:ok, _} = restart_shards(List.keystore(databases(:test), "eu", 0, {"eu", url}))
    database = fn -> one(Repo, "SELECT current_database()") end

    assert Shards.run(:ann, fn -> [Shards.run(:bob, database), database.()] end) ==
             ~w(shop shop_eu)

    assert catch_throw(Shards.run(:ann, fn -> throw(:failed) end)) == :failed
    assert database.() == "shop"
  end

  test "production does not start without the URL of a shard" do
    assert {:error, {%ArgumentError{message: message}, _}} = restart_shards(databases(:prod))
    assert message == "the shard eu has no database URL"
  end

  defp databases(env),
    do: Config.Reader.read!("config/runtime.exs", env: env)[:shop][:shards_databases]

  defp restart_shards(databases) do
    Application.put_env(:shop, :shards_databases, databases)
    :ok = Supervisor.terminate_child(Shop.Supervisor, Shards)
    Supervisor.restart_child(Shop.Supervisor, Shards)
  end
end
