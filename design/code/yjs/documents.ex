defmodule MyApp.Thing do
  @moduledoc """
  Collaborative documents merged by Yjs: each open document has one process, on one node.

      # join/3 of a channel
      {:ok, doc} = MyApp.Thing.join("document-1")

  The channel forwards client messages with `Yex.Sync.SharedDoc.send_yjs_message/2`, and pushes
  each `{:yjs, message, doc}` that it receives. In a partition each side has a process, which
  saves once it reaches the database. If its node stops before that, only clients have its edits.
  """

  @behaviour Yex.Sync.SharedDoc.PersistenceBehaviour
  require Logger
  alias MyApp.Repo

  @load ~s|SELECT data FROM "thing" WHERE document = $1 ORDER BY id|
  @insert ~s|INSERT INTO "thing" (document, data) VALUES ($1, $2)|
  @delete ~s|DELETE FROM "thing" WHERE document = $1 RETURNING data|
  @retry_ms 5_000

  @doc "Opens a document and observes it. It closes when its last observer exits."
  @spec join(String.t() | integer | atom) :: {:ok, pid} | {:error, term}
  def join(id) do
    with {:ok, doc} <- open(id), :ok <- Yex.Sync.SharedDoc.observe(doc), do: {:ok, doc}
  catch
    # It was closing, as when its only editor reloads the page.
    :exit, {reason, _call} when reason in [:normal, :noproc] -> join(id)
  end

  @doc "The process of a document, started on this node if none runs. Prefer `join/1`."
  @spec open(String.t() | integer | atom) :: {:ok, pid} | {:error, term}
  def open(id) when id != nil and not is_list(id) do
    id = to_string(id)
    name = {:global, {__MODULE__, id}}
    options = [doc_name: id, persistence: __MODULE__]

    # Registering a global name waits for every connected node, also a silent one.
    case Yex.Sync.SharedDoc.start(options, name: name, timeout: 20_000) do
      {:ok, pid} -> {:ok, pid}
      {:error, {:already_started, pid}} -> {:ok, pid}
      {:error, reason} -> {:error, reason}
    end
  end

  # Loading triggers `update_v1/4` too: without the transaction, it would save every row again.
  @impl true
  def bind(_state, id, doc) do
    Yex.Doc.transaction(doc, fn ->
      for [data] <- Repo.query!(@load, [id]).rows, do: :ok = Yex.apply_update(doc, data)
    end)

    :saved
  end

  # Each edit is a row of its own: two processes that save the same document lose nothing.
  # After a failed write, the state is the process that retries it. The next edit takes over, and
  # saves the whole document.
  @impl true
  def update_v1(state, update, id, doc) do
    {:ok, data} = if state == :saved, do: {:ok, update}, else: Yex.encode_state_as_update(doc)
    next = if save(id, data) == :ok, do: :saved, else: spawn(fn -> retry(id, data) end)
    if is_pid(state), do: send(state, :replaced)
    next
  end

  # Not linked: it must go on if the document closes during the outage.
  defp retry(id, data) do
    receive do
      :replaced -> :ok
    after
      @retry_ms -> with :error <- save(id, data), do: retry(id, data)
    end
  end

  defp save(id, data) do
    Repo.query!(@insert, [id, data])
    :ok
  catch
    kind, reason ->
      Logger.warning("Document #{id} is not saved: #{Exception.format_banner(kind, reason)}")
      :error
  end

  # When the last client leaves, compact all rows into one, including what another node has saved
  # meanwhile.
  @impl true
  def unbind(_state, id, doc) do
    {:ok, :ok} =
      Repo.transaction(fn ->
        Repo.query!("SELECT pg_advisory_xact_lock(hashtextextended($1, 0))", ["thing:#{id}"])
        for [data] <- Repo.query!(@delete, [id]).rows, do: :ok = Yex.apply_update(doc, data)
        {:ok, whole} = Yex.encode_state_as_update(doc)
        Repo.query!(@insert, [id, whole])
        :ok
      end)

    :ok
  end
end
