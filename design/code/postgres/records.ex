defmodule MyApp.Thing do
  @moduledoc """
  Postgres rows with optimistic locking: a save based on a stale version is rejected, so no update
  is lost. Sort the ids of one transaction, or two transactions can deadlock.

  For an Ecto schema of your own, `Ecto.Changeset.optimistic_lock/3` does the same.
  """

  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  @fetch ~s|SELECT data, version FROM "thing" WHERE id = $1|
  @create """
  INSERT INTO "thing" (id, data) VALUES ($1, coalesce($2::jsonb, 'null')) ON CONFLICT DO NOTHING
  """
  @update """
  UPDATE "thing" SET data = coalesce($3::jsonb, 'null'), version = version + 1
  WHERE id = $1 AND version = $2
  """

  @doc "The data and its version, or nil. Data is stored as JSON: map keys come back as strings."
  @spec fetch(id) :: {term, pos_integer} | nil
  def fetch(id) do
    case Repo.query!(@fetch, [text(id)]).rows do
      [[data, version]] -> {data, version}
      [] -> nil
    end
  end

  @doc "Saves new data as version 1, unless the id or a value in a unique index of yours exists."
  @spec create(id, term) :: :ok | {:error, :taken}
  def create(id, data) do
    if Repo.query!(@create, [text(id), data]).num_rows == 1, do: :ok, else: {:error, :taken}
  end

  @doc "Saves if the version is unchanged, and returns the new version."
  @spec update(id, pos_integer, term) :: {:ok, pos_integer} | {:error, :changed}
  def update(id, version, data) when is_integer(version) do
    case Repo.query!(@update, [text(id), version, data]).num_rows do
      1 -> {:ok, version + 1}
      0 -> {:error, :changed}
    end
  end

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
