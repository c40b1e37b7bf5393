defmodule MyApp.Thing do
  @moduledoc """
  The newest report of each device, as one row in Postgres.

  The device numbers its reports, so one that is late or repeated never overwrites a newer one. The
  number must keep growing when the device restarts.
  Sort the devices of one transaction, or two transactions can deadlock.
  """

  alias MyApp.Repo

  @type id :: String.t() | integer | atom

  @put """
  INSERT INTO "thing" AS t (id, number, value, seen_at)
  VALUES ($1, $2, coalesce($3::jsonb, 'null'), now())
  ON CONFLICT (id) DO UPDATE SET number = excluded.number, value = excluded.value, seen_at = now()
  WHERE t.number < excluded.number
  """
  @fetch ~s|SELECT value, number FROM "thing" WHERE id = $1|

  @doc "Stores a report as JSON, unless the row has this one or a newer one."
  @spec put(id, integer, term) :: :ok | :stale
  def put(id, number, value) when is_integer(number) do
    if Repo.query!(@put, [text(id), number, value]).num_rows == 1, do: :ok, else: :stale
  end

  @doc "The newest report and its number, or nil. Map keys come back as strings."
  @spec fetch(id) :: {term, integer} | nil
  def fetch(id) do
    case Repo.query!(@fetch, [text(id)]).rows do
      [[value, number]] -> {value, number}
      [] -> nil
    end
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
