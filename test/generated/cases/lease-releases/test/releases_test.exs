defmodule ReleasesTest do
  use ExUnit.Case
  alias Shop.Leases

  setup_all do
    {:ok, _started} = :ra.start_in(~c"ra-#{System.os_time()}")
    :ok
  end

  test "a late release leaves the holder's next lease" do
    server = start(:late)
    {:ok, first, _ttl} = command(server, {:acquire, :job, :ann})
    {:ok, second, _ttl} = command(server, {:acquire, :job, :ann})
    assert command(server, {:release, :job, first}) == {:error, :not_held}
    assert command(server, {:renew, :job, first}) == {:error, :not_held}
    assert command(server, {:acquire, :job, :ben}) == {:error, {:held_by, :ann}}

    assert {:ok, ^second, _ttl} = command(server, {:renew, :job, second})
    assert command(server, {:timeout, {:job, second}}) == {:error, :not_held}
    assert command(server, {:release, :job, second}) == :ok
    assert command(server, {:renew, :job, second}) == {:error, :not_held}
  end

  test "a log of release c6be240 replays to the same state" do
    Code.put_compiler_option(:ignore_module_conflict, true)
    Code.compile_file("priv/c6be240.exs")
    server = start(:upgraded)
    {:ok, token, _ttl} = command(server, {:acquire, :job, :ann})
    {:ok, ^token, _ttl} = command(server, {:acquire, :job, :ann})
    :ok = command(server, {:release, :job, token})
    for _ <- 1..2, do: {:ok, _token, _ttl} = command(server, {:acquire, :job, :ben})
    %{job: %{token: token}} = before = leases(server)

    :ok = :ra.stop_server(:default, server)
    Code.compile_file("lib/shop/leases.ex")
    :ok = :ra.restart_server(:default, server)
    await_version(server)
    assert leases(server) == before
    assert {:ok, ^token, _ttl} = command(server, {:renew, :job, token})
    assert {:ok, next, _ttl} = command(server, {:acquire, :job, :ben})
    assert next > token
  end

  defp start(name) do
    machine = {:module, Leases, %{}}
    {:ok, [server], []} = :ra.start_cluster(:default, name, machine, [{name, node()}])
    await_version(server)
    server
  end

  defp await_version(server) do
    :ra_counters.overview(server)[:effective_machine_version] == Leases.version() or
      (Process.sleep(10) && await_version(server))
  end

  defp command(server, command), do: elem(:ra.process_command(server, command, 60_000), 1)
  defp leases(server), do: elem(:ra.consistent_query(server, {:maps, :merge, [%{}]}, 60_000), 1)
end
