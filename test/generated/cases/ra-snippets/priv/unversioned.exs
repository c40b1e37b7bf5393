defmodule Shop.Raft.Machine do
  @moduledoc """
  A `:ra` state machine. `apply/3` runs on every member and again on replay, so it must be
  deterministic: no clock, randomness, messages or node name.
  """

  @behaviour :ra_machine

  @remembered_replies 10_000

  @impl true
  def init(_config), do: %{data: %{}, replies: %{}, older_replies: %{}}

  # A retried request gets its first reply and is not applied again.
  @impl true
  def apply(meta, {:request, id, command}, state) do
    with :error <- Map.fetch(state.replies, id),
         :error <- Map.fetch(state.older_replies, id) do
      {data, reply} = handle_command(command, state.data)
      state = remember(%{state | data: data}, id, reply)
      # Lets `:ra` take a snapshot and truncate the log.
      {state, reply, [{:release_cursor, meta.index, state}]}
    else
      {:ok, reply} -> {state, reply}
    end
  end

  # An unmatched command would crash every member, and again on each replay.
  def apply(_meta, _command, state), do: {state, {:error, :unknown_command}}

  @doc "A query. `:ra` appends the state to the arguments."
  def get(key, state), do: Map.get(state.data, key)

  defp handle_command({:put, key, value}, data), do: {Map.put(data, key, value), :ok}
  defp handle_command(_command, data), do: {data, {:error, :unknown_command}}

  defp remember(state, id, reply) when map_size(state.replies) >= @remembered_replies,
    do: %{state | replies: %{id => reply}, older_replies: state.replies}

  defp remember(state, id, reply), do: put_in(state.replies[id], reply)
end
