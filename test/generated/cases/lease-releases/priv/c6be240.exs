defmodule Shop.Leases do
  @moduledoc """
  Grants leases, as a `:ra` state machine. Send its commands with `:ra.process_command/3`.

  The leader expires a lease with a local timer, and a new leader restarts that timer in full.

  After a release, acquire as a new `holder`: a release that timed out can still arrive.
  """

  @behaviour :ra_machine

  # Append each new command's tag and tuple size. All members refuse a command that is not listed,
  # or whose deploy is unfinished. Never reorder, remove or change a deployed command: add another.
  @commands [{:acquire, 3}, {:release, 3}, {:timeout, 2}]

  # Change it only while no lease is held: a new leader expires old leases by its own value.
  @ttl_ms 600_000

  @impl true
  def init(_config), do: %{}

  @impl true
  def apply(meta, command, leases) do
    if enabled?(command, meta),
      do: change(meta, command, leases),
      else: {leases, {:error, :unknown_command}}
  catch
    # The command is in the log: raising would crash every member, and again on each replay.
    _kind, reason -> {leases, {:error, {:invalid_command, reason}}}
  end

  # The log index is the fencing token. The current holder renews, and keeps its token.
  defp change(%{index: index} = meta, {:acquire, name, holder}, leases) do
    case Map.get(leases, name, %{holder: holder, token: index, renewed: index}) do
      %{holder: ^holder} = lease ->
        lease = %{lease | renewed: index}
        leases = Map.put(leases, name, lease)
        effects = [timer(name, lease) | snapshot(meta, leases)]
        {leases, {:ok, lease.token, @ttl_ms}, effects}

      lease ->
        {leases, {:error, {:held_by, lease.holder}}, snapshot(meta, leases)}
    end
  end

  defp change(_meta, {:release, name, token}, leases), do: drop(leases, name, :token, token)

  # A timer from before the latest renewal does not match.
  defp change(_meta, {:timeout, {name, index}}, leases), do: drop(leases, name, :renewed, index)
  defp change(_meta, _command, leases), do: {leases, {:error, :unknown_command}}

  @impl true
  def state_enter(:leader, leases), do: for({name, lease} <- leases, do: timer(name, lease))
  def state_enter(_role, _leases), do: []

  @doc "Runs a query of this module. It catches, because an exception would crash the member."
  @spec query(atom, list, term) :: {:ok, term} | {:query_failed, term}
  def query(function, arguments, state) do
    {:ok, Kernel.apply(__MODULE__, function, arguments ++ [state])}
  catch
    _kind, reason -> {:query_failed, reason}
  end

  # Lets `:ra` take a snapshot and truncate the log. After a restart, it takes one for every
  # `:release_cursor`. The interval is prime, so that no repeating pattern of commands avoids it.
  defp snapshot(%{index: index}, state),
    do: if(rem(index, 8_191) == 0, do: [{:release_cursor, index, state}], else: [])

  # Each entry of `@commands` is a version. A member with fewer entries than the cluster uses stops
  # applying the log, so a rollback must keep them.
  @impl true
  def version, do: length(@commands)

  @impl true
  def which_module(_version), do: __MODULE__

  # Version 0 is a log from before this machine had versions.
  defp enabled?(command, meta) do
    version = Map.get(meta, :machine_version, 0)
    version == 0 or shape(command) in Enum.take(@commands, version)
  end

  defp shape(command) when tuple_size(command) > 0, do: {elem(command, 0), tuple_size(command)}
  defp shape(%struct{}), do: struct
  defp shape(command), do: command

  defp timer(name, lease), do: {:timer, {name, lease.renewed}, @ttl_ms}

  defp drop(leases, name, field, value) do
    case leases do
      %{^name => %{^field => ^value}} -> {Map.delete(leases, name), :ok}
      _other -> {leases, {:error, :not_held}}
    end
  end
end
