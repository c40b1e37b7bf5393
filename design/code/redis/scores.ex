defmodule MyApp.Thing do
  @moduledoc """
  Leaderboards in Redis, with a sorted set for each board. A failover can lose the last points.
  """

  alias MyApp.Thing.Key

  @type id :: String.t() | integer | atom

  @rank """
  local score = redis.call('ZSCORE', KEYS[1], ARGV[1])
  return score and redis.call('ZCOUNT', KEYS[1], '(' .. score, '+inf') + 1
  """

  @doc "Adds points in one step, and returns the new score. A call that timed out may have counted."
  @spec add(id, id, integer) :: integer
  def add(board, player, points) when is_integer(points) do
    whole(redis(["ZINCRBY", name(board), points, Key.scalar(player)]))
  end

  @doc "The best players with their scores, the highest first."
  @spec top(id, pos_integer) :: [{String.t(), integer}]
  def top(board, count) when count > 0 do
    best = redis(["ZREVRANGE", name(board), 0, count - 1, "WITHSCORES"])
    for [player, score] <- Enum.chunk_every(best, 2), do: {player, whole(score)}
  end

  @doc "The rank from 1, which equal scores share, or `nil` for a player without a score."
  @spec rank(id, id) :: pos_integer | nil
  def rank(board, player), do: redis(["EVAL", @rank, 1, name(board), Key.scalar(player)])

  defp redis(command), do: Redix.command!(MyApp.Redix, command)
  defp whole(score), do: score |> Float.parse() |> elem(0) |> round()
  defp name(board), do: "thing:#{Key.scalar(board)}"
end
