defmodule SettingsBurstTest do
  use ExUnit.Case
  alias Shop.{Repo, Settings}

  # Runs the function after each query, in the process that made it.
  @spec after_query((-> term)) :: :ok
  defp after_query(function) do
    :telemetry.attach(:test, [:shop, :repo, :query], fn _, _, _, _ -> function.() end, nil)
    on_exit(fn -> :telemetry.detach(:test) end)
  end

  test "a burst of reads of an uncached key makes one query" do
    Repo.query!("INSERT INTO settings VALUES ('hot', '7')")
    queries = :counters.new(1, [])
    after_query(fn -> :counters.add(queries, 1, 1) end)
    readers = for _ <- 1..500, do: Task.async(fn -> receive(do: (:go -> Settings.get(:hot))) end)
    for reader <- readers, do: send(reader.pid, :go)
    assert Enum.uniq(Task.await_many(readers, :infinity)) == [7]
    assert :counters.get(queries, 1) == 1
  end

  test "a load whose caller died does not block its key" do
    Repo.query!("INSERT INTO settings VALUES ('key', '7')")
    test = self()
    after_query(fn -> if self() != test, do: Process.exit(self(), :kill) end)
    {_pid, monitor} = spawn_monitor(Settings, :get, [:key])
    assert_receive {:DOWN, ^monitor, _, _, :killed}
    assert Settings.get(:key) == 7
  end

  test "a transaction does not wait for a running load" do
    test = self()
    after_query(fn -> if self() != test, do: send(test, :held) && Process.sleep(:infinity) end)
    start_supervised!({Task, fn -> Settings.get(:slow) end})
    assert_receive :held
    assert Repo.transaction(fn -> Settings.get(:slow) end) == {:ok, nil}
  end
end
