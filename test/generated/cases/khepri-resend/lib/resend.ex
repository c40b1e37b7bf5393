defmodule Resend do
  alias Shop.Thing

  @doc "On a follower: its write commits and is overwritten, and it loses the leader before the reply."
  def overtake(key, leader, other) do
    server = :erpc.call(leader, Process, :whereis, [:khepri])
    :sys.suspend(server)
    write = Task.async(Thing, :put, [key, :earlier_value])
    until(fn -> :erlang.term_to_binary(:rpc.pinfo(server, :messages)) =~ "earlier_value" end)

    # The local member is the one that replies.
    :sys.suspend(:khepri)
    :sys.resume(server)
    until(fn -> :erpc.call(other, Thing, :get, [key]) == {:ok, :earlier_value} end)
    until(fn -> :erpc.call(other, Thing, :put, [key, :later_value]) == :ok end)

    monitor = Process.monitor(server)
    Node.disconnect(leader)
    receive do: ({:DOWN, ^monitor, _, _, _} -> :sys.resume(:khepri))
    Task.await(write, :infinity)
  end

  defp until(check), do: check.() || (Process.sleep(20) && until(check))
end
