defmodule MyApp.Thing do
  @moduledoc """
  A limited number of places in each room. A place is freed when its holder's processes exit.

  Joins between two syncs (1.5 seconds) can overfill a room, and displace an earlier holder.
  Subscribe to the room's topic, and on each `presence_diff` let a holder leave who is no longer
  among `holders/2`. A channel is subscribed to its own topic already.

  Once the connection to a silent node is full, the tracker blocks until that node is declared down.
  Calls then exit after five seconds.
  """

  use Phoenix.Presence, otp_app: :my_app, pubsub_server: MyApp.PubSub

  @doc "Takes a place for the calling process. A holder with several processes takes one place."
  @spec join(String.t(), String.t(), non_neg_integer) :: :ok | {:error, :full}
  def join(room, holder, limit)
      when is_binary(room) and is_binary(holder) and is_integer(limit) and limit >= 0 do
    track(self(), room, holder, %{turn: turn(room, holder)})

    if holder in holders(room, limit) do
      :ok
    else
      leave(room, holder)
      {:error, :full}
    end
  end

  @doc "Gives up the calling process's place."
  @spec leave(String.t(), String.t()) :: :ok
  def leave(room, holder), do: untrack(self(), room, holder)

  @doc "Who has a place, the earliest first. Nodes agree on it once they have synced."
  @spec holders(String.t(), non_neg_integer) :: [String.t()]
  def holders(room, limit) do
    turns(room) |> Enum.sort() |> Enum.take(limit) |> Enum.map(&elem(&1, 1))
  end

  defp turns(room) do
    for {holder, %{metas: metas}} <- list(room), do: {Enum.min_by(metas, & &1.turn).turn, holder}
  end

  # A newcomer queues behind all whom this node knows, so no clock is involved.
  defp turn(room, holder) do
    turns = turns(room)

    case List.keyfind(turns, holder, 1) do
      {turn, _holder} -> turn
      nil -> elem(Enum.max([{0, nil} | turns]), 0) + 1
    end
  end
end
