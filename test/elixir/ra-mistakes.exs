# What the rules say about four mistakes with `:ra`. All servers run in one VM.
Logger.configure(level: :none)
Application.load(:ra)
Application.put_env(:ra, :data_dir, String.to_charlist(File.cwd!()))
{:ok, _apps} = Application.ensure_all_started(:ra)
{:ok, _pid} = :ra_system.start_default()
ExUnit.start(timeout: 120_000)

defmodule Counter do
  def init(_config), do: 0
  def apply(_meta, {:put, value}, _count), do: {value, value}
  def apply(_meta, {:add, value}, count), do: {count + value, count + value}
  def apply(_meta, _other, count), do: {count, count}
end

defmodule RaMistakesTest do
  use ExUnit.Case

  @machine {:module, Counter, %{}}
  @timeout 60_000

  test "node names as members start servers of those names on this node" do
    nodes = [:"a@127.0.0.1"]
    assert {:ok, _started, []} = :ra.start_cluster(:default, :bare, @machine, nodes)
    assert is_pid(Process.whereis(:"a@127.0.0.1"))
  end

  test "a node name does not address the server on that node" do
    id = form(:addressed, 1)
    assert :ra.members(node()) == {:error, :noproc}
    assert :ra.process_command(node(), {:add, 1}) == {:error, :noproc}
    assert :ra.remove_member(id, node(), @timeout) == {:error, :not_member}
    assert :ra.add_member(id, id, @timeout) == {:error, :already_member}
    assert {:ok, _index, ^id} = :ra.add_member(id, node(), @timeout)
  end

  test "a query that is written back loses an update" do
    id = form(:stock, 10)
    for count <- [query(id), query(id)], do: command(id, {:put, count - 1})
    assert query(id) == 9
    for _caller <- 1..2, do: command(id, {:add, -1})
    assert query(id) == 7
  end

  test "a stopped server with a fixed uid needs a restart" do
    id = {:fixed, node()}

    config = %{
      id: id,
      uid: "fixed",
      cluster_name: :fixed,
      machine: @machine,
      log_init_args: %{uid: "fixed"},
      initial_members: [id]
    }

    :ok = :ra.start_server(:default, config)
    :ok = :ra.trigger_election(id, @timeout)
    command(id, {:put, 5})
    :ok = :ra.stop_server(:default, id)
    assert :ra.start_server(:default, config) == {:error, :not_new}
    assert :ra.start_cluster(:default, [config]) == {:error, :cluster_not_formed}
    assert :ra.restart_server(:default, id) == :ok
    assert command(id, {:add, 0}) == 5
  end

  test "a stopped server with a generated uid starts empty" do
    id = form(:generated, 5)
    :ok = :ra.stop_server(:default, id)
    assert {:ok, _started, []} = :ra.start_cluster(:default, :generated, @machine, [id])
    assert command(id, {:add, 0}) == 0
  end

  test "joining two clusters crashes a leader" do
    {left, right} = {form(:left, 1), form(:right, 2)}
    monitor = Process.monitor(:right)
    :ra.add_member(left, right)
    assert_receive {:DOWN, ^monitor, :process, _server, reason}, @timeout
    assert inspect(reason) =~ "leader_saw_append_entries_rpc_in_same_term"
  end

  defp form(name, value) do
    id = {name, node()}
    {:ok, _started, []} = :ra.start_cluster(:default, :counter, @machine, [id])
    command(id, {:put, value})
    id
  end

  defp command(id, command) do
    {:ok, count, _leader} = :ra.process_command(id, command, @timeout)
    count
  end

  defp query(id) do
    {:ok, count, _leader} = :ra.consistent_query(id, {Function, :identity, []}, @timeout)
    count
  end
end
