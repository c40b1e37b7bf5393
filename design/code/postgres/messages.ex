defmodule MyApp.Thing do
  @moduledoc """
  Messages that are stored first and then broadcast, so that a client can catch up on what it
  missed.

  A client subscribes, then reads everything after the last id that it has seen, and does so again
  after each reconnect. A notification can be lost, but the row is not.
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
  # In Ecto's sandbox, this runs in the transaction itself, which never commits.
  @visible """
  SELECT txid_visible_in_snapshot($1, txid_current_snapshot()) OR txid_current_if_assigned() = $1
  """

  @doc """
  Stores a message and announces it. A retry with the same `client_id` stores nothing new;
  the same `client_id` with a different body is a `:conflict`.

  In a transaction of yours, it announces the message when that has ended. Sort the topics of one
  transaction, or two transactions can deadlock.
  """
  @spec post(id, id, String.t()) :: :ok | {:error, term}
  def post(topic, client_id, body) when is_binary(body) do
    result =
      Repo.transaction(fn ->
        Repo.query!(@lock, [name(topic)])
        stored = Repo.query!(@post, [text(topic), text(client_id), body])
        if stored.num_rows == 0, do: {:error, :conflict}, else: :ok
      end)

    with {:ok, outcome} <- result,
         :ok <- outcome,
         do: announce(name(topic), {:posted, topic})
  end

  @doc "Sends this process `{:posted, topic}`, as passed to `post/3`. One can be lost or repeated."
  @spec subscribe(id) :: :ok | {:error, term}
  def subscribe(topic) do
    # A channel with this topic is subscribed already, and would get every message twice.
    if name(topic) in Registry.keys(MyApp.PubSub, self()),
      do: :ok,
      else: Phoenix.PubSub.subscribe(MyApp.PubSub, name(topic))
  end

  @doc "Up to 200 messages after an id, oldest first."
  @spec since(id, integer) :: [%{id: integer, client_id: String.t(), body: String.t()}]
  def since(topic, id \\ 0) when is_integer(id) do
    for [id, client_id, body] <- Repo.query!(@since, [text(topic), id]).rows,
        do: %{id: id, client_id: client_id, body: body}
  end

  # A broadcast blocks at a full link to a silent node, before it has reached everyone else. So it
  # runs in a task, which then tells each node separately.
  defp announce(topic, message) do
    args = [MyApp.PubSub, topic, message]
    tell = &spawn(:erpc, :cast, [&1, Phoenix.PubSub, :local_broadcast, args])

    transaction = if Repo.in_transaction?(), do: Repo.query!("SELECT txid_current()").rows

    Task.start(fn ->
      with [[id]] <- transaction, do: await_end(id, 5)
      task = Task.async(Phoenix.PubSub, :broadcast, args)
      Task.yield(task, 1_000) || Task.shutdown(task) || Enum.each([node() | Node.list()], tell)
    end)

    :ok
  end

  # It polls: a wait for the topic's lock would hold a connection of the pool for each message.
  defp await_end(transaction, pause) do
    Process.sleep(pause)
    if not ended?(transaction), do: await_end(transaction, min(2 * pause, 500))
  end

  defp ended?(transaction) do
    Repo.query!(@visible, [transaction], log: false).rows == [[true]]
  rescue
    DBConnection.ConnectionError -> false
    # Ecto's sandbox, after the test.
    DBConnection.OwnershipError -> true
  end

  defp name(topic), do: "thing:#{text(topic)}"

  defp text(id) when id != nil and not is_list(id), do: to_string(id)
end
