# Fails with: "remote-process-alive" does not become true … :badarg
defmodule Proofs.Scheduler do
  use Agent

  def start_link(_), do: Agent.start_link(fn -> nil end, name: {:global, {:scheduler, node()}})

  def running?(node) do
    pid = :global.whereis_name({:scheduler, node})
    is_pid(pid) and Process.alive?(pid)
  end
end
