# Fails with: "ra-machine-side-effect" does not become true
defmodule Proofs.Topic do
  @behaviour :ra_machine

  def subscriber, do: spawn(Process, :sleep, [:infinity])
  def received(pid), do: elem(:erpc.call(node(pid), Process, :info, [pid, :messages], 5_000), 1)

  @impl true
  def init(_config), do: %{}

  @impl true
  def apply(_meta, {:publish, pid, event}, state) do
    send(pid, event)
    {state, :ok}
  end

  def apply(_meta, _command, state), do: {state, {:error, :unknown_command}}
end
