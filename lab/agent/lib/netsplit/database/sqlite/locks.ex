defmodule Netsplit.Database.SQLite.Locks do
  @moduledoc """
  Waits for SQLite's locks in place of its busy handler, on the node of a race.

  The handler sleeps inside a NIF, where it looks like work, until a timeout that a paused call
  would always reach. So it is turned off. Where SQLite would have called it, the process tries its
  statement again after each step of another. Any other `SQLITE_BUSY` reaches the application.
  """

  @compile {:no_warn_undefined, Exqlite.Sqlite3}

  alias Exqlite.Sqlite3
  alias Netsplit.Database.SQLite.Query
  alias Netsplit.Race.{Pause, Probe, Statement}

  @busy ["Database busy", "Database is busy", "database is locked"]
  @pool_size 10
  @poll 5

  @doc """
  A paused statement keeps its connection, so a small pool would hold up the other call. A pool of
  one runs one transaction at a time, and so does a larger one if each takes the write lock first.
  """
  @spec pool(keyword) :: keyword
  def pool(config) do
    if racing?(),
      do: Keyword.merge(config, pool_size: @pool_size, netsplit_single: config[:pool_size] == 1),
      else: config
  end

  @doc "Takes over the waiting of a new connection, whose state this returns."
  @spec connected(map, keyword) :: map
  def connected(state, options) do
    if racing?() do
      own = %{timeout: options[:busy_timeout] || 2_000, single?: options[:netsplit_single]}
      Sqlite3.execute(state.db, "PRAGMA busy_timeout = 0")
      Map.put(state, __MODULE__, own)
    else
      state
    end
  end

  defp racing?, do: Process.whereis(Probe) != nil

  @doc "Runs a callback of `Exqlite.Connection`."
  @spec run(atom, list, function) :: term
  def run(name, arguments, original) do
    case List.last(arguments) do
      %{__MODULE__ => %{timeout: timeout}} = state ->
        arguments = if name == :handle_begin, do: begin(hd(arguments), state), else: arguments
        keep_handler_off(attempt(name, fn -> apply(original, arguments) end, timeout))

      _other ->
        apply(original, arguments)
    end
  end

  # A deferred `BEGIN` touches nothing. Any other takes the write lock, and so is a step.
  defp begin(options, %{:transaction_status => :idle, __MODULE__ => own} = state) do
    options = if own.single?, do: Keyword.put(options, :mode, :immediate), else: options
    mode = options[:mode] || Map.get(state, :default_transaction_mode)

    if mode in [:immediate, :exclusive] do
      pause(:ready, "BEGIN #{String.upcase(Atom.to_string(mode))}")
    else
      # After a restore, the first use of a virtual table would read, and so end the waiting of
      # this transaction. This opens them now, as on a connection that has been in use.
      Sqlite3.execute(state.db, "PRAGMA table_list")
    end

    [options, state]
  end

  defp begin(options, state), do: [options, state]

  defp attempt(name, callback, timeout) do
    reply = callback.()

    cond do
      timeout <= 0 or not waits?(name, reply) ->
        reply

      pause(:blocked, "LOCK") ->
        attempt(name, callback, timeout)

      true ->
        Process.sleep(@poll)
        attempt(name, callback, timeout - @poll)
    end
  end

  defp waits?(name, {kind, %{message: message}, state})
       when kind in [:error, :disconnect] and message in @busy,
       do: name == :handle_commit or state.transaction_status == :idle or not has_read?(state.db)

  defp waits?(_name, _reply), do: false

  # SQLite does not wait in a transaction that has read, and refuses a checkpoint in just those.
  defp has_read?(db),
    do: Sqlite3.execute(db, "PRAGMA main.wal_checkpoint") == {:error, "database table is locked"}

  # The pragma would bring SQLite's own handler back.
  defp keep_handler_off({:ok, %{statement: sql}, _result, state} = reply) do
    with true <- sql |> IO.iodata_to_binary() |> String.downcase() =~ "busy_timeout",
         timeout when is_integer(timeout) and timeout > 0 <-
           Query.value(state.db, "PRAGMA busy_timeout") do
      Sqlite3.execute(state.db, "PRAGMA busy_timeout = 0")
      put_elem(reply, 3, Map.update!(state, __MODULE__, &%{&1 | timeout: timeout}))
    else
      _ -> reply
    end
  end

  defp keep_handler_off(reply), do: reply

  # The callback counts as a statement under way, which it is not while it is paused.
  defp pause(state, label) do
    if Pause.side() in [:a, :b] do
      run = Pause.get_in_run(:run)
      Pause.count(:statements, -1)
      held? = Pause.pause(state, fn -> %{Statement.describe(label) | label: label} end)
      if Pause.get_in_run(:run) == run, do: Pause.count(:statements, 1)
      held?
    end
  end
end
