defmodule MyApp.Thing do
  @moduledoc """
  Leaderboards in Postgres, with a row for each board and player.
  Sort the boards and players of one transaction, or two transactions can deadlock.
  """

  alias MyApp.Repo

  @type id :: String.t() | integer | atom

  @add """
  INSERT INTO "thing" AS t (board, player, score) VALUES ($1, $2, $3)
  ON CONFLICT (board, player) DO UPDATE SET score = t.score + excluded.score RETURNING score
  """
  @top ~s|SELECT player, score FROM "thing" WHERE board = $1 ORDER BY score DESC, player LIMIT $2|
  @rank """
  SELECT (SELECT count(*) + 1 FROM "thing" WHERE board = $1 AND score > own.score)
  FROM "thing" AS own WHERE board = $1 AND player = $2
  """

  @doc "Adds points in one step, and returns the new score."
  @spec add(id, id, integer) :: integer
  def add(board, player, points) when is_integer(points) do
    [[score]] = Repo.query!(@add, [text(board), text(player), points]).rows
    score
  end

  @doc "The best players with their scores, the highest first."
  @spec top(id, pos_integer) :: [{String.t(), integer}]
  def top(board, count) when count > 0 do
    Enum.map(Repo.query!(@top, [text(board), count]).rows, &List.to_tuple/1)
  end

  @doc "The rank from 1, which equal scores share, or `nil` for a player without a score."
  @spec rank(id, id) :: pos_integer | nil
  def rank(board, player) do
    Repo.query!(@rank, [text(board), text(player)]).rows |> List.flatten() |> List.first()
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
