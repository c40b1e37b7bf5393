defmodule MyApp.Thing do
  @moduledoc """
  Long-lived ownership by a person or a job, stored as a Postgres row with an expiry. It needs no
  process or open connection, and survives a deploy.

      {:ok, fence} = MyApp.Thing.take("ticket-7", "ann", 600)

  The fencing token (`fence`) increases with each acquisition and is the only proof of ownership:
  the name is for display. Keep it for `renew/3`, `write/3` and `release/2`.
  A row stays after its claim ends: without it, the fence of that id would start again at 1.
  """

  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  # `now()` would be the start of the caller's transaction, and `excluded` predates a lock wait.
  @take """
  INSERT INTO "thing" AS t (id, holder, held_until)
  VALUES ($1, $2, clock_timestamp() + make_interval(secs => $3))
  ON CONFLICT (id) DO UPDATE SET holder = excluded.holder, fence = t.fence + 1,
    held_until = clock_timestamp() + make_interval(secs => $3)
  WHERE t.held_until < clock_timestamp()
  RETURNING fence
  """
  @holder ~s|SELECT holder FROM "thing" WHERE id = $1 AND held_until >= clock_timestamp()|
  @held "id = $1 AND fence = $2 AND held_until > clock_timestamp()"
  @lock ~s|SELECT 1 FROM "thing" WHERE #{@held} FOR NO KEY UPDATE|
  @renew """
  UPDATE "thing" SET held_until = clock_timestamp() + make_interval(secs => $3) WHERE #{@held}
  """
  @release ~s|UPDATE "thing" SET held_until = '-infinity' WHERE #{@held}|

  @doc "Claims it for `seconds` and returns the fence. Fails while held, even by the same name."
  @spec take(id, id, number) :: {:ok, pos_integer} | {:error, {:held_by, String.t() | nil}}
  def take(id, holder, seconds) when seconds > 0 do
    case Repo.query!(@take, [text(id), text(holder), seconds / 1]).rows do
      [[fence]] -> {:ok, fence}
      [] -> {:error, {:held_by, holder(id)}}
    end
  end

  @doc "The current holder, or `nil`."
  @spec holder(id) :: String.t() | nil
  def holder(id), do: Repo.query!(@holder, [text(id)]).rows |> List.flatten() |> List.first()

  @doc """
  Runs `write` in a transaction if the claim is still held. Do slow work before, and only save its
  result here: the transaction holds a connection, and times out after 15 seconds.
  """
  @spec write(id, pos_integer, function) :: {:ok, term} | {:error, :lost | term}
  def write(id, fence, write) when is_function(write, 0) do
    fenced = fn ->
      held = Repo.query!(@lock, [text(id), fence])
      if held.num_rows == 1, do: {:ok, write.()}, else: {:error, :lost}
    end

    # A refusal has written nothing, and a rollback would also abort the caller's transaction.
    with {:ok, result} <- Repo.transaction(fenced), do: result
  end

  @doc "Extends the claim to `seconds` from now."
  @spec renew(id, pos_integer, number) :: :ok | {:error, :lost}
  def renew(id, fence, seconds) when seconds > 0 do
    renewed = Repo.query!(@renew, [text(id), fence, seconds / 1])
    if renewed.num_rows == 1, do: :ok, else: {:error, :lost}
  end

  @doc "Releases the claim early. Does nothing if the fence is no longer current."
  @spec release(id, pos_integer) :: :ok
  def release(id, fence) do
    Repo.query!(@release, [text(id), fence])
    :ok
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
