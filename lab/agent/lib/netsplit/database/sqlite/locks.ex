defmodule Netsplit.Database.SQLite.Locks do
  @moduledoc """
  Replaces SQLite's busy handler on a node that runs a race.

  The built-in handler sleeps inside a NIF, where waiting cannot be told from working, and would
  always time out while the lock holder is paused. So it is disabled. Where SQLite would have
  called it, the process retries its statement after each step of another process. All other
  `SQLITE_BUSY` errors reach the application.
  """

  @compile {:no_warn_undefined, Exqlite.Sqlite3}

  alias Exqlite.Sqlite3
  alias Netsplit.Database.SQLite.Query
  alias Netsplit.Race.{Pause, Probe, Statement}

  @busy_messages ["Database busy", "Database is busy", "database is locked"]
  @pool_size 10
  @poll_ms 5

  @doc """
  Sets the pool size for a race: a paused statement keeps its connection, so a small pool would
  block the other call. A configured pool of one serializes transactions. To preserve that,
  `:netsplit_single` makes each transaction take the write lock first.
  """
  @spec pool(keyword) :: keyword
  def pool(config) do
    if racing?(),
      do: Keyword.merge(config, pool_size: @pool_size, netsplit_single: config[:pool_size] == 1),
      else: config
  end

  @doc "Disables the busy handler of a new connection during a race. Returns the updated state."
  @spec disable_busy_handler(map, keyword) :: map
  def disable_busy_handler(state, options) do
    if racing?() do
      own = %{timeout: options[:busy_timeout] || 2_000, single?: options[:netsplit_single]}
      Sqlite3.execute(state.db, "PRAGMA busy_timeout = 0")
      Map.put(state, __MODULE__, own)
    else
      state
    end
  end

  defp racing?, do: Process.whereis(Probe) != nil

  @doc """
  Runs a callback of `Exqlite.Connection`. During a race, retries it while the database is locked.
  """
  @spec run(atom, list, function) :: term
  def run(name, arguments, original) do
    case List.last(arguments) do
      %{__MODULE__ => %{timeout: timeout}} = state ->
        arguments =
          if name == :handle_begin, do: prepare_begin(hd(arguments), state), else: arguments

        keep_handler_off(retry_while_busy(name, fn -> apply(original, arguments) end, timeout))

      _other ->
        apply(original, arguments)
    end
  end

  # A deferred `BEGIN` takes no lock. The other modes take the write lock, so they are steps of
  # the schedule.
  defp prepare_begin(options, %{:transaction_status => :idle, __MODULE__ => own} = state) do
    options = if own.single?, do: Keyword.put(options, :mode, :immediate), else: options
    mode = options[:mode] || Map.get(state, :default_transaction_mode)

    if mode in [:immediate, :exclusive] do
      pause(:ready, "BEGIN #{String.upcase(Atom.to_string(mode))}")
    else
      # Open the virtual tables now, as on a warm connection. After a restore their first use
      # counts as a read, and a transaction that has read no longer waits for the write lock.
      Sqlite3.execute(state.db, "PRAGMA table_list")
    end

    [options, state]
  end

  defp prepare_begin(options, state), do: [options, state]

  defp retry_while_busy(name, callback, timeout) do
    reply = callback.()

    cond do
      timeout <= 0 or not would_wait?(name, reply) ->
        reply

      pause(:blocked, "LOCK") ->
        retry_while_busy(name, callback, timeout)

      true ->
        Process.sleep(@poll_ms)
        retry_while_busy(name, callback, timeout - @poll_ms)
    end
  end

  defp would_wait?(name, {kind, %{message: message}, state})
       when kind in [:error, :disconnect] and message in @busy_messages,
       do: name == :handle_commit or state.transaction_status == :idle or not has_read?(state.db)

  defp would_wait?(_name, _reply), do: false

  # Whether the open transaction has read, in which case SQLite does not wait for locks. A
  # checkpoint fails with this error in exactly those transactions.
  defp has_read?(db),
    do: Sqlite3.execute(db, "PRAGMA main.wal_checkpoint") == {:error, "database table is locked"}

  # A `PRAGMA busy_timeout` from the application re-enables SQLite's handler. Adopt the new
  # timeout and disable the handler again.
  defp keep_handler_off({:ok, %{statement: sql}, _result, state} = reply) do
    with true <- sql |> IO.iodata_to_binary() |> String.downcase() =~ "busy_timeout",
         timeout when is_integer(timeout) and timeout > 0 <-
           Query.select_value(state.db, "PRAGMA busy_timeout") do
      Sqlite3.execute(state.db, "PRAGMA busy_timeout = 0")
      put_elem(reply, 3, Map.update!(state, __MODULE__, &%{&1 | timeout: timeout}))
    else
      _ -> reply
    end
  end

  defp keep_handler_off(reply), do: reply

  # Pauses a process of either racing call. While paused, its statement is not counted as running.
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
