defmodule MyApp.Thing do
  @moduledoc """
  Rejects writes with a stale fencing token: a paused process continues when it resumes, unaware
  that its lease has expired.

  For state in one process, keep a fence in the state and call `admit/2` before each write. For a
  table, add a column that is `NOT NULL DEFAULT 0`. If this updates no row, the token is stale:

      UPDATE reports SET body = $1, fence = $2 WHERE id = $3 AND fence <= $2
  """

  defstruct highest: 0

  @doc """
  `{:ok, fence}` for the newest holder so far, else `{:error, {:overtaken, highest}}`. Anything but
  an integer, such as the nil of a node without the lease, returns `{:error, :invalid_token}`.
  """
  def admit(%__MODULE__{}, number) when not is_integer(number), do: {:error, :invalid_token}

  def admit(%__MODULE__{highest: highest}, number) when number < highest,
    do: {:error, {:overtaken, highest}}

  def admit(%__MODULE__{} = fence, number), do: {:ok, %{fence | highest: number}}
end
