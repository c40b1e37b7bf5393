# Fails with: "remote-call-exit-unhandled" does not become true … no connection
defmodule Proofs.Status do
  def of(node) do
    {:ok, GenServer.call({Proofs.Members, node}, :all)}
  catch
    :exit, {:noproc, _call} -> {:error, :not_running}
  end
end
