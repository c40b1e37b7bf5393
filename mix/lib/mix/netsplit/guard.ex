defmodule Mix.Netsplit.Guard do
  @moduledoc false
  # Controls priv/guard.sh, which remaps the terminal's signal keys, sends signals, and outlives
  # the VM.

  @spec open(Path.t()) :: port()
  def open(script) do
    options = [:nouse_stdio, :exit_status, args: [script, System.pid()]]
    guard = Port.open({:spawn_executable, "/bin/sh"}, options)
    send_request(guard, "take-keys")
    guard
  end

  @doc "Suspends the command and the VM. Returns when the shell has resumed the job."
  @spec suspend(port()) :: :ok
  def suspend(guard),
    do: Enum.each(["suspend", "take-keys", "signal CONT"], &send_request(guard, &1))

  @spec close(port()) :: :ok
  def close(guard), do: send_request(guard, "close")

  @doc "Sends a request to `guard.sh`, and waits until it replies or exits."
  @spec send_request(port(), String.t()) :: :ok
  def send_request(guard, request) do
    monitor = Port.monitor(guard)
    send(guard, {self(), {:command, [request, ?\n]}})

    receive do
      {^guard, _} -> Port.demonitor(monitor, [:flush])
      {:DOWN, ^monitor, _, _, _} -> true
    end

    :ok
  end
end
