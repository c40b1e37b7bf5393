defmodule MyApp.Thing do
  @moduledoc """
  Allows each client `@limit` requests a minute. The node that owns the client counts all of them.

  A count starts again when its client moves to another node, and each side of a partition allows
  the full limit. Each client of the last minute takes a process, so mind the VM's limit (`+P`).
  """

  @limit 600
  # No longer than an idle owner lives, or a pause would reset the count.
  @window 60_000

  @doc "Counts a request. It returns `{:error, :unavailable}` when the owner does not reply."
  @spec check(term) :: :ok | {:error, {:retry_after, pos_integer} | :unavailable}
  def check(client) do
    __MODULE__.Owner.call(client, {__MODULE__, :count, []})
  catch
    kind, _reason when kind in [:exit, :error] -> {:error, :unavailable}
  end

  @doc false
  def count(window) do
    now = System.monotonic_time(:millisecond)

    case window do
      {used, ends} when ends > now and used < @limit ->
        {:ok, {used + 1, ends}}

      {_used, ends} when ends > now ->
        {{:error, {:retry_after, ceil((ends - now) / 1_000)}}, window}

      _none_or_over ->
        {:ok, {1, now + @window}}
    end
  end
end
