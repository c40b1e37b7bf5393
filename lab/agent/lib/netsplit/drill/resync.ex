defmodule Netsplit.Drill.Resync do
  @moduledoc """
  Restarts a merge of `:global` that cannot finish.

  If a node hears of a peer from a third node while it cannot connect to it, the `:global` of
  OTP 25 takes the peer as known, and never merges with it. Only a new connection ends that.
  """

  alias Netsplit.Drill.Evaluation

  @timeout_ms 4_000

  @doc "Disconnects `peer` unless `:global` merges with it in time. Returns whether it did so."
  @spec disconnect_if_stuck(%{peer: String.t()}) :: boolean
  def disconnect_if_stuck(%{peer: name}) do
    peer = String.to_atom(name)

    Evaluation.run(fn -> :global.sync([peer]) end, @timeout_ms) == :timeout and
      Node.disconnect(peer) == true
  end
end
