defmodule Netsplit.Race.Hooks do
  @moduledoc "What rewritten code calls in place of its operations on shared state."

  alias Netsplit.Changes
  alias Netsplit.Race.{Memory, Operations, Pause, SessionLocks, Settings, Statement}
  alias Netsplit.Race.{Transactions, Uses}

  # A longer sleep is a timer rather than a part of the call.
  @longest_sleep 1_000
  @transactions [:transaction, :sync_transaction, :activity]

  @doc "Wraps a call so that it is not a tail call, and its line stays on the stack."
  @spec returned(result) :: result when result: term
  def returned(result), do: result

  @spec shared(module, atom, [term]) :: term
  def shared(:erlang, :send, [to | _] = arguments) when to == self(),
    do: apply(:erlang, :send, arguments)

  # A transaction is one step, unless it does something else that is paused.
  def shared(:mnesia, function, arguments) do
    cond do
      apply(:mnesia, :is_transaction, []) and not String.starts_with?("#{function}", "dirty") ->
        apply(:mnesia, function, arguments)

      function in @transactions ->
        step(:mnesia, function, arguments)
        Process.delete(:netsplit_stepped)
        run(:mnesia, function, Enum.map(arguments, &with_commit/1))

      true ->
        step(:mnesia, function, arguments)
        run(:mnesia, function, arguments)
    end
  end

  def shared(module, function, arguments) when module in [Redix, :eredis] do
    step(module, function, arguments)
    Pause.under_way(:waits, fn -> apply(module, function, arguments) end)
  end

  def shared(module, function, arguments) do
    step(module, function, arguments)
    if Pause.side(), do: remember_original(module, function, arguments)
    run(module, function, arguments)
  end

  defp with_commit(body) when is_function(body, 0) do
    fn ->
      result = body.()
      commit = %{store: :mnesia, effect: :message, label: "Mnesia commit", target: nil}
      if Process.delete(:netsplit_stepped), do: Pause.pause(fn -> commit end)
      result
    end
  end

  defp with_commit(other), do: other

  defp step(module, function, arguments) do
    if Pause.side() && not Operations.endpoint_setting?(module, function, arguments) do
      description = Operations.describe(module, function, arguments)

      if changes_memory?(description) do
        Pause.put(:dirty, true)
        Memory.note_write(module, arguments)
      end

      step = Map.put(description, :arguments, :erlang.phash2(arguments))
      skipped? = local?(description) and not Pause.get_in_run(:local_pauses, true)
      if not skipped? and Pause.pause(fn -> step end), do: Process.put(:netsplit_stepped, true)
    end
  end

  defp local?(%{store: :process, effect: effect}), do: effect == :read
  defp local?(%{store: store}), do: store in ~w(ets atomics persistent_term environment cache)a

  defp changes_memory?(%{store: store, effect: effect}),
    do: effect != :read and store not in [:redis, :pubsub]

  # The reply to a request may have cleared the label.
  defp run(module, function, arguments) do
    apply(module, function, arguments)
  after
    Pause.side()
  end

  # A restart of the application resets neither of these.
  defp remember_original(:persistent_term, function, [key | _]) when function != :get do
    case :persistent_term.get(key, __MODULE__) do
      __MODULE__ -> remember({:persistent_term, key}, {:persistent_term, :erase, [key]})
      value -> remember({:persistent_term, key}, {:persistent_term, :put, [key, value]})
    end
  end

  defp remember_original(module, _function, arguments)
       when module in [Application, :application] do
    for {app, key} <- Settings.written(arguments) do
      # A read through `Application` would count as the call's own in `SkippedSettings`.
      case Settings.unpaused(fn -> :application.get_env(app, key) end) do
        :undefined -> remember({app, key}, {Application, :delete_env, [app, key]})
        {:ok, value} -> remember({app, key}, {Application, :put_env, [app, key, value]})
      end
    end
  end

  defp remember_original(_module, _function, _arguments), do: :ok

  defp remember(key, undo), do: Pause.put(:undo, Map.put_new(Pause.get(:undo, %{}), key, undo))

  @doc "Sets a value of the application environment until `undo/0`."
  @spec put_env_for_schedule(atom, atom, term) :: :ok
  def put_env_for_schedule(app, key, value) do
    remember_original(Application, :put_env, [app, key])
    Application.put_env(app, key, value)
  end

  @doc "Undoes what the calls did to `:persistent_term` and the application environment."
  @spec undo() :: true
  def undo do
    for {_, {m, f, arguments}} <- Pause.get(:undo, %{}), do: apply(m, f, arguments)
    Pause.put(:undo, %{})
  end

  @doc "`:global` waits for a lock by sleeping at random. Here the lock is tried once after each step."
  @spec lock(:global, atom, [term]) :: term
  def lock(:global, :trans, [id, fun | options]) do
    nodes = Enum.at(options, 0, [node() | Node.list()])

    if lock(:global, :set_lock, [id, nodes | Enum.drop(options, 1)]) do
      try do
        fun.()
      after
        lock(:global, :del_lock, [id, nodes])
      end
    else
      :aborted
    end
  end

  def lock(:global, function, [id | options] = arguments) do
    step = %{store: :lock, effect: :lock, label: ":global.#{function}", target: nil}
    held? = Pause.pause(fn -> Map.put(step, :arguments, :erlang.phash2(arguments)) end)
    nodes = Enum.at(options, 0, [node() | Node.list()])

    if held? and function == :set_lock and Enum.at(options, 1, :infinity) == :infinity,
      do: acquire(id, nodes, step),
      else: run(:global, function, arguments)
  end

  defp acquire(id, nodes, step) do
    cond do
      run(:global, :set_lock, [id, nodes, 0]) -> true
      Pause.pause(:blocked, fn -> step end) -> acquire(id, nodes, step)
      true -> run(:global, :set_lock, [id, nodes])
    end
  end

  @doc "A process that sleeps looks as if it had finished, so a short sleep counts as under way."
  @spec sleep(module, :sleep, [timeout]) :: :ok
  def sleep(module, :sleep, [time]) when is_integer(time) and time <= @longest_sleep do
    step = %{store: :time, effect: :read, label: "sleep", target: nil}

    if Pause.pause(fn -> step end),
      do: Pause.under_way(:waits, fn -> module.sleep(time) end),
      else: module.sleep(time)
  end

  def sleep(module, :sleep, [time]), do: module.sleep(time)

  @doc """
  Random values depend on the call and the line, and so are the same in every schedule. In runs
  that are compared across an edit, which moves lines, they depend on their order instead.
  """
  @spec random(module, atom, [term]) :: term
  def random(module, function, arguments) do
    if side = Pause.side() do
      place = if Pause.get_in_run(:seeds_by_line, true), do: Pause.stack()
      key = {:random, Pause.get_in_run(:seed, side), place}
      seed = :erlang.phash2({key, Pause.count(key, 1)}, 4_294_967_296)
      seeded(module, function, arguments, seed)
    else
      apply(module, function, arguments)
    end
  end

  defp seeded(:crypto, :strong_rand_bytes, [size], seed),
    do: elem(:rand.bytes_s(size, :rand.seed_s(:exsss, seed)), 0)

  defp seeded(module, function, arguments, seed) do
    :rand.seed(:exsss, seed)
    apply(module, function, arguments)
  end

  @doc "Pauses before a statement and before the end of a transaction, in the process that sends it."
  @spec database(module, atom, [term]) :: term
  def database(holder, :handle, [pool, callback, parameters, options] = arguments) do
    SessionLocks.rotate_pool()
    sql = Pause.side() && statement(callback, parameters)
    held? = sql && Pause.pause(fn -> Transactions.add(describe(sql, parameters), pool) end)
    reply = Pause.under_way(:statements, fn -> apply(holder, :handle, arguments) end)
    Transactions.follow(holder, pool, callback, sql)
    if sql, do: SessionLocks.note(sql, pool, options, reply)
    if held?, do: Memory.note_reader()

    case Changes.sql(callback, parameters) do
      nil ->
        reply

      text ->
        {tables, reply} = Changes.take(reply, text)
        if held? && tables && callback == :handle_execute, do: Pause.changed(tables)
        if sql && tables, do: Pause.count(:writes, 1)
        reply
    end
  end

  def database(holder, function, arguments),
    do: Pause.under_way(:waits, fn -> apply(holder, function, arguments) end)

  defp describe(sql, parameters) do
    {:statement, :erlang.md5(sql)}
    |> Pause.once(fn -> sql |> Statement.describe() |> Statement.with_source(sql) end)
    |> Uses.add()
    |> Map.put(:arguments, :erlang.phash2({sql, Enum.drop(parameters, 1)}))
  end

  defp statement(:handle_commit, _parameters), do: "COMMIT"
  defp statement(:handle_rollback, _parameters), do: "ROLLBACK"

  defp statement(callback, [query | _]) when callback in [:handle_execute, :handle_declare] do
    case query do
      %{statement: sql} when is_binary(sql) or is_list(sql) -> IO.iodata_to_binary(sql)
      _other -> "SQL"
    end
  end

  defp statement(_callback, _parameters), do: nil
end
