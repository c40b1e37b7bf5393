defmodule StaleCopiesTest do
  use ExUnit.Case

  alias Shop.{Copies, Repo, Revoked, Settings}

  defp get_expired(key, load) do
    Cachex.del(Copies.Copies, {:fresh, key})
    Copies.get(key, load)
  end

  defp unreachable(_key), do: raise(DBConnection.ConnectionError, "closed")

  test "the last copy is served while the source is unreachable" do
    Copies.get(:outage, fn _ -> :old end)
    shut_down = fn _ -> Repo.query!("SELECT pg_terminate_backend(pg_backend_pid())") end

    for load <- [&unreachable/1, shut_down, &GenServer.call(Nobody, &1)],
        do: assert(get_expired(:outage, load) == :old)
  end

  test "a row that is gone or forbidden is not served, also in a later outage" do
    for {error, load} <- [
          {Ecto.NoResultsError, fn _ -> raise Ecto.NoResultsError, queryable: "users" end},
          {Postgrex.Error,
           fn _ -> Repo.query!("DO $$ BEGIN RAISE insufficient_privilege; END $$") end},
          {MatchError, &({:ok, _} = Map.fetch(Map.new(), &1))}
        ] do
      Copies.get(error, fn _ -> :old end)
      assert_raise error, fn -> get_expired(error, load) end
      assert_raise DBConnection.ConnectionError, fn -> get_expired(error, &unreachable/1) end
    end
  end

  test "an expired answer lets no token pass in an outage" do
    refute Revoked.revoked?("a")
    Process.sleep(50)
    assert_raise DBConnection.ConnectionError, fn -> Revoked.Cache.get("a", &unreachable/1) end
  end

  test "a setting is not served once its table cannot be read" do
    Repo.query!("INSERT INTO settings VALUES ('key', '1')")
    assert Settings.get(:key) == 1
    Repo.query!("ALTER TABLE settings RENAME TO elsewhere")
    :ets.update_element(Settings, "key", {3, System.monotonic_time(:millisecond) - 1})
    for _read <- 1..2, do: assert_raise(Postgrex.Error, fn -> Settings.get(:key) end)
  end
end
