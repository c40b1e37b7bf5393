defmodule Netsplit.Drill.Backlog do
  @moduledoc """
  Fills this node's silent links, so that the VM suspends every process that sends on them.

  The messages go to a name that nothing has, so the peer discards them. Nothing keeps sending: a
  link stays full while it is silent, and empties by itself when it opens or closes.
  """

  # Below the size of a fragment, so that a message is queued whole.
  @message_bytes 60_000
  # Far more than the buffers of the VM and of two sockets hold.
  @max_messages 2_000
  @surplus_messages 64
  @confirmations 10
  @poll_ms 20
  @drain_timeout_ms 10_000

  @doc "Fills the links to the connected ones of `peers`. Returns those that still take data."
  @spec fill(%{peers: [String.t()]}) :: [node]
  def fill(%{peers: peers}) do
    message = :binary.copy(<<0>>, @message_bytes)
    discard_on_close(connected(peers), true)

    tasks =
      for peer <- connected(peers),
          do: {peer, Task.async(fn -> fill_link({__MODULE__, peer}, message, 0, 0) end)}

    for {peer, task} <- tasks, Task.await(task, :infinity) == :open, do: peer
  end

  @doc "Waits until `peers` have received what was queued for them, or are disconnected."
  @spec drain(%{peers: [String.t()]}) :: nil
  def drain(%{peers: peers}) do
    :erpc.multicall(connected(peers), :erlang, :node, [], @drain_timeout_ms)
    discard_on_close(Node.list(:connected), false)
    nil
  end

  # A VM flushes its sockets before it halts. On a full link that would hang a graceful stop,
  # through no fault of the application.
  defp discard_on_close(peers, discards?) do
    for {peer, socket} when is_port(socket) <- :erlang.system_info(:dist_ctrl),
        peer in peers,
        do: :inet.setopts(socket, linger: {discards?, 0})
  end

  defp connected(peers), do: Enum.filter(Node.list(:connected), &(Atom.to_string(&1) in peers))

  defp fill_link(_to, _message, sent, _refusals) when sent >= @max_messages, do: :open
  defp fill_link(_to, _message, _sent, @confirmations), do: :full

  defp fill_link(to, message, sent, refusals) do
    case Process.send(to, message, [:noconnect, :nosuspend]) do
      :ok ->
        fill_link(to, message, sent + 1, 0)

      :nosuspend when refusals == 0 and sent > 0 ->
        # The kernel may take more later, which must not bring the queue below the VM's limit.
        # Each sender queues its message before it is suspended.
        for _ <- 1..@surplus_messages, do: spawn(Process, :send, [to, message, [:noconnect]])
        fill_link(to, message, sent + @surplus_messages, 1)

      :nosuspend ->
        Process.sleep(@poll_ms)
        fill_link(to, message, sent, refusals + 1)

      :noconnect ->
        :closed
    end
  end
end
