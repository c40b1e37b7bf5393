defmodule Shop.Raft.Machine do
  @moduledoc """
  A `:ra` state machine. `apply/3` runs on every member and again on replay, so it must be
  deterministic: no clock, randomness, messages or node name.
  """

  @behaviour :ra_machine

  # Append each new command's tag and tuple size. All members refuse a command that is not listed,
  # or whose deploy is unfinished. Never reorder, remove or change a deployed command: add another.
  @commands [{:put, 3}]

  # An id is remembered for at least this many later commands. All members need the same number.
  @remembered_replies 10_000

  @impl true
  def init(_config), do: %{data: %{}, replies: %{}, older_replies: %{}, hashes: %{}}

  # A retried request gets its first reply and is not applied again.
  @impl true
  def apply(meta, {:request, id, command}, state) do
    # Not `phash2`, in which `:fr` and `:gb` collide. A major OTP upgrade can change a map's hash.
    hash = :erlang.md5(:erlang.term_to_binary(command, [:deterministic, minor_version: 2]))

    with :error <- Map.fetch(state.replies, id),
         :error <- Map.fetch(state.older_replies, id),
         true <- enabled?(command, meta) do
      {data, reply} = handle_command(command, state.data)
      if data in [:ok, :error], do: raise("handle_command/2 must return {data, reply}")
      state = remember(%{state | data: data}, id, hash, reply)
      {state, reply, snapshot(meta, state)}
    else
      {:ok, reply} -> {state, if(reused?(state, id, hash), do: {:error, :id_reused}, else: reply)}
      false -> {state, {:error, :unknown_command}}
    end
  catch
    # The command is in the log: raising would crash every member, and again on each replay.
    _kind, reason -> {state, {:error, {:invalid_command, reason}}}
  end

  # An unmatched command would crash every member, and again on each replay.
  def apply(_meta, _command, state), do: {state, {:error, :unknown_command}}

  @doc "Runs a query of this module. It catches, because an exception would crash the member."
  @spec query(atom, list, term) :: {:ok, term} | {:query_failed, term}
  def query(function, arguments, state) do
    {:ok, Kernel.apply(__MODULE__, function, arguments ++ [state])}
  catch
    _kind, reason -> {:query_failed, reason}
  end

  @doc "A query. Call it through `query/3`, which appends the state to the arguments."
  def get(key, state), do: Map.get(state.data, key)

  defp handle_command({:put, key, :next}, data), do: {Map.update!(data, key, &(&1 + 1)), :ok}
  defp handle_command({:put, key, value}, data), do: {Map.put(data, key, value), :ok}
  defp handle_command(_command, data), do: {data, {:error, :unknown_command}}

  defp remember(state, id, hash, reply) when map_size(state.replies) >= @remembered_replies do
    hashes = state |> hashes() |> Map.take(Map.keys(state.replies)) |> Map.put(id, hash)
    Map.merge(state, %{replies: %{id => reply}, older_replies: state.replies, hashes: hashes})
  end

  defp remember(state, id, hash, reply) do
    hashes = Map.put(hashes(state), id, hash)
    Map.merge(state, %{replies: Map.put(state.replies, id, reply), hashes: hashes})
  end

  defp reused?(state, id, hash), do: Map.get(hashes(state), id, hash) != hash

  # An old snapshot may have no hashes.
  defp hashes(state), do: Map.get(state, :hashes, %{})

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
end
