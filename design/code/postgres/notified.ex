defmodule MyApp.Thing do
  @moduledoc """
  Messages that are stored first and then announced with Postgres NOTIFY, so the nodes need no
  connection to each other.

  A client subscribes, then reads everything after the last id that it has seen, and does so again
  every minute. A notification can be lost while Postgres is unreachable, but the row is not.
  """

  alias MyApp.Repo

  @typedoc "Stored as text, so an integer or an atom is the same id as its string."
  @type id :: String.t() | integer | atom

  # One writer at a time in each topic, or a reader could skip an id that is committed later.
  @lock "SELECT pg_advisory_xact_lock(hashtextextended($1, 0))"
  @post """
  INSERT INTO "thing" AS t (topic, client_id, body) VALUES ($1, $2, $3)
  ON CONFLICT (topic, client_id) DO UPDATE SET body = t.body WHERE t.body = excluded.body
  """
  @since """
  SELECT id, client_id, body FROM "thing" WHERE topic = $1 AND id > $2 ORDER BY id LIMIT 200
  """
  @listener __MODULE__.Listener

  @doc "Starts the connection that listens, outside the pool."
  @spec child_spec(term) :: Supervisor.child_spec()
  def child_spec(_options) do
    options = Keyword.merge(Repo.config(), name: @listener, auto_reconnect: true)
    Supervisor.child_spec({Postgrex.Notifications, options}, id: __MODULE__)
  end

  @doc """
  Stores a message and announces it. A retry with the same `client_id` stores nothing new;
  the same `client_id` with a different body is a `:conflict`.
  Sort the topics of one transaction, or two transactions can deadlock.
  """
  @spec post(id, id, String.t()) :: :ok | {:error, term}
  def post(topic, client_id, body) when is_binary(body) do
    result =
      Repo.transaction(fn ->
        Repo.query!(@lock, [name(topic)])
        stored = Repo.query!(@post, [text(topic), text(client_id), body])

        if stored.num_rows == 1 do
          # Postgres sends the notification on commit.
          Repo.query!("SELECT pg_notify($1, '')", [name(topic)])
          :ok
        else
          {:error, :conflict}
        end
      end)

    with {:ok, outcome} <- result, do: outcome
  end

  @doc """
  Sends this process `{:notification, pid, ref, channel, ""}` after a post. One can be lost.
  Call it once: it outlasts a reconnect, but not a crash of `MyApp.Thing.Listener`.
  """
  @spec subscribe(id) :: {:ok | :eventually, reference}
  def subscribe(topic), do: Postgrex.Notifications.listen(@listener, name(topic))

  @doc "Up to 200 messages after an id, oldest first."
  @spec since(id, integer) :: [%{id: integer, client_id: String.t(), body: String.t()}]
  def since(topic, id \\ 0) when is_integer(id) do
    for [id, client_id, body] <- Repo.query!(@since, [text(topic), id]).rows,
        do: %{id: id, client_id: client_id, body: body}
  end

  # Channel names are limited in length. If two topics share one, their readers do an extra read.
  defp name(topic), do: "thing_#{:erlang.phash2(text(topic))}"

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
