defmodule Netsplit.Database.SQLite.Driver do
  @moduledoc """
  Wraps Exqlite to redirect or reject each file it opens, and to track which statements change
  rows. The query option `:netsplit_snapshot` marks the lab's own snapshot queries.
  """

  alias Netsplit.Database.Guard
  alias Netsplit.Database.SQLite.{Locks, Query, Target}
  alias Netsplit.{Fence, Patch}

  @wrapped_callbacks [
    connect: 1,
    handle_begin: 2,
    handle_commit: 2,
    handle_prepare: 3,
    handle_execute: 4,
    handle_declare: 4,
    handle_fetch: 4
  ]

  @spec install() :: :ok
  def install do
    Fence.SQLite.install({__MODULE__, :call})
    Patch.wrap(Exqlite.Connection, @wrapped_callbacks, {__MODULE__, :callback})
  end

  @doc false
  @spec call(atom, list, function) :: term
  def call(:open, [path | rest], original) do
    case redirect(database: path) do
      {:ok, options} -> apply(original, [options[:database] | rest])
      {:error, error} -> {:error, error.message}
    end
  end

  def call(name, arguments, original), do: Fence.SQLite.call(name, arguments, original)

  # `connect` is redirected as well as `open`, because it first creates the file's directory.
  @doc false
  @spec callback(atom, list, function) :: term
  def callback(:connect, [options], original) do
    with {:ok, options} <- redirect(options),
         {:ok, state} <- original.(options),
         do: {:ok, Locks.disable_busy_handler(state, options)}
  end

  def callback(:handle_execute, [query, _, options, state] = arguments, original) do
    sql = IO.iodata_to_binary(query.statement)

    if options[:netsplit_snapshot],
      do: run_snapshot_query(sql, query, state),
      else: execute_tracking_changes(sql, state.db, arguments, original)
  end

  def callback(name, arguments, original), do: Locks.run(name, arguments, original)

  defp run_snapshot_query(sql, query, state) do
    case Query.read_snapshot(state.db, sql, Map.get(state, Query, [])) do
      {{:error, reason}, _} ->
        {:error, RuntimeError.exception(to_string(reason)), state}

      {text, prepared} ->
        {:ok, query, struct(Exqlite.Result, rows: [[text]], num_rows: 1),
         Map.put(state, Query, prepared)}
    end
  end

  defp execute_tracking_changes(sql, db, arguments, original) do
    # The count includes the rows of triggers and cascades.
    count = fn ->
      if not match?("SELECT " <> _, sql), do: Query.select_value(db, "SELECT total_changes()")
    end

    before = count.()
    reply = Locks.run(:handle_execute, arguments, original)
    if count.() == before, do: Process.delete(__MODULE__), else: Process.put(__MODULE__, true)
    reply
  end

  @doc "Whether the statement that this process has just run changed rows."
  @spec changed?() :: boolean
  def changed?, do: Process.delete(__MODULE__) == true

  defp redirect(options),
    do: if(Target.memory?(options), do: {:ok, options}, else: Guard.redirect(Target, options))
end
