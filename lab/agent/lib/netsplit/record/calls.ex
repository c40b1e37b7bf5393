defmodule Netsplit.Record.Calls do
  @moduledoc """
  Implements the hooks of the wrapped functions. Tracks each outermost call from a test into the
  application, and logs it if it writes, may have been rejected, or has an external effect in a
  job or after a database check.

  Calls in servers and tasks are not recorded: a server handles one call at a time, so its calls
  cannot race with each other.
  """

  alias Netsplit.Actions.Results
  alias Netsplit.Changes

  alias Netsplit.Record.{
    Answers,
    Arguments,
    Check,
    Dictionary,
    Fakes,
    Log,
    Modules,
    Outside,
    Preloads,
    Requests,
    State,
    Writes
  }

  alias Netsplit.Replay.{Checked, Within}

  @current_call_key :netsplit_recorded_call
  @last_write_key :netsplit_last_write
  @connection_structs [Plug.Conn, Phoenix.LiveView.Socket, Phoenix.Socket, Absinthe.Resolution]
  @max_statements 200
  @call_counts_key :netsplit_call_counts
  # A search reads every application's environment, which would make a property test time out.
  @max_fake_searches 50
  @job_insert_sql ~s(INSERT INTO "oban_jobs")
  @transaction_events %{handle_begin: :begin, handle_commit: :commit, handle_rollback: :rollback}

  @doc "Wraps a public function of the application."
  @spec application(atom, list, function) :: term
  def application(:call, [%{__struct__: Plug.Conn}, _] = args, body) do
    plug = {module_of(body), :call}
    Requests.track_request(plug, args, fn -> track_call(plug, args, body) end)
  end

  def application(name, args, body), do: track_call({module_of(body), name}, args, body)

  @doc "Runs `body`, and tracks it as a call of the given function or Ash action."
  @spec track_call({module, atom}, list, function) :: term
  def track_call({module, name}, args, body) do
    case Process.get(@current_call_key) do
      nil ->
        web? = Enum.any?(args, &connection?/1)
        test = if not web?, do: test_process()

        if test,
          do: record_outermost(test, {module, name}, args, body),
          else: Writes.within({module, name, length(args)}, web?, fn -> apply(body, args) end)

      %{} = call ->
        Process.put(@current_call_key, %{call | stack: [{module, name} | call.stack]})

        try do
          apply(body, args)
        after
          update_current_call(&%{&1 | stack: call.stack})
        end

      :suspended ->
        apply(body, args)
    end
  end

  defp module_of(body), do: elem(Function.info(body, :module), 1)

  # Skip calls that take an Ash form too: the action that the form submits is recorded instead.
  defp connection?(%{__struct__: AshPhoenix.Form}), do: true
  defp connection?(%{__struct__: Phoenix.HTML.Form, source: source}), do: connection?(source)
  defp connection?(%struct{}), do: struct in @connection_structs
  defp connection?(_), do: false

  @doc "Whether this process is outside any recorded call, and recording is not suspended."
  @spec idle?() :: boolean
  def idle?, do: Process.get(@current_call_key) == nil

  @doc """
  Returns the test that this process belongs to, or nil. A test process has no `$initial_call`,
  and LiveViews and channels have the test in `$callers`.
  """
  @spec test_process() :: pid | nil
  def test_process do
    case Process.get(:"$initial_call") do
      nil -> if not starting?(), do: self()
      {_, name, 3} when name in [:mount, :join] -> List.last(Process.get(:"$callers", []))
      _ -> nil
    end
  end

  # Whether this process runs the application's `start/2` or the test helper, which precede the
  # tests.
  defp starting? do
    [initial_call: {module, _, _}, registered_name: name] =
      Process.info(self(), [:initial_call, :registered_name])

    module == :application_master or name == Mix.Tasks.Netsplit.Test
  end

  defp record_outermost(test, function, args, body) do
    call = %{
      test: test,
      function: function,
      args: args,
      stack: [function],
      state: nil,
      check: nil,
      job: Netsplit.Job.retry_status(function, args),
      id: System.unique_integer([:positive]),
      dictionary: Dictionary.app_entries(),
      timeline: []
    }

    if count_call(function) <= @max_fake_searches,
      do: Fakes.wrap_fakes_in({args, call.dictionary})

    outer = Answers.set_current_call(call.id)

    Process.put(
      @current_call_key,
      Map.merge(call, %{repo: nil, statements: [], count: 0, writers: [], writes: []})
    )

    try do
      apply(body, args)
    catch
      :error, reason ->
        with %{writers: []} = call <- Process.get(@current_call_key),
             do: log_possible_rejection(call, "raised")

        :erlang.raise(:error, reason, __STACKTRACE__)
    else
      result ->
        call = Process.get(@current_call_key)
        handle_return(call, result)
        Check.track_lookup(call, result)
        result
    after
      Answers.set_current_call(outer)
      Process.delete(@current_call_key)
    end
  end

  defp count_call(function) do
    counts = Map.update(Process.get(@call_counts_key, %{}), function, 1, &(&1 + 1))
    Process.put(@call_counts_key, counts)
    counts[function]
  end

  defp handle_return(%{handed_over: true}, _result), do: :ok

  defp handle_return(%{writers: []} = call, result) do
    reason = rejection_reason(result)

    cond do
      reason && call.repo ->
        log_call(call, reason)

      reason ->
        log_possible_rejection(call, reason)

      call.repo && Outside.has_guarded_effect?(elem(call.function, 0), call.timeline) ->
        log_call(call, nil)

      call.job && Enum.any?(timeline(call, 0), &is_map_key(&1, :table)) ->
        log_call(call, nil)

      result == false or match?(%{records: []}, result) ->
        log_possible_rejection(call, "false")

      Process.get(@last_write_key)[:function] == call.function ->
        log_possible_rejection(call, "no write")

      true ->
        :ok
    end
  end

  defp handle_return(call, result) do
    if call.repo, do: Process.put(@last_write_key, Map.take(call, [:function, :repo]))
    log_call(call, rejection_reason(result))
  end

  # Logs a call whose result may be a rejection or just a getter's value, but only after an
  # earlier write. If the call ran no query, that write's Repo is used.
  defp log_possible_rejection(%{function: {_, name}} = call, reason) do
    with %{repo: repo} <- Process.get(@last_write_key),
         false <- String.ends_with?(Atom.to_string(name), "?"),
         do: log_call(Map.merge(call, %{repo: call.repo || repo, unsure: true}), reason)
  end

  defp rejection_reason(result) do
    if Netsplit.Result.error?(result) do
      case Netsplit.Result.unwrap(result) do
        {_tag, reason} when is_atom(reason) -> inspect(reason)
        error -> Results.error_summary(error) || "error"
      end
    end
  end

  @doc "Wraps the functions of a Repo. Takes the snapshot lazily, before the call's first write."
  @spec repo(atom, list, function) :: term
  def repo(:preload, args, body), do: note_preloads(:preload, args, body)

  def repo(name, args, body) do
    with %{state: nil} = call <- Process.get(@current_call_key) do
      call = %{call | repo: module_of(body)}

      Process.put(
        @current_call_key,
        if(Modules.may_write?(name) or writing_query?(args),
          do: ensure_snapshot(call),
          else: call
        )
      )
    end

    before_query(module_of(body), fn -> Modules.may_write?(name) or writing_query?(args) end)

    if match?(
         [%{preloads: preloads, assocs: assocs} | _] when preloads != [] or assocs != [],
         args
       ),
       do: note_preloads(name, args, body),
       else: apply(body, args)
  end

  defp note_preloads(name, args, body) do
    result = apply(body, args)

    if Process.get(@current_call_key) != :suspended,
      do: Preloads.Origins.note(module_of(body), name, args, result)

    result
  end

  defp before_query(repo, writes?) do
    call = Process.get(@current_call_key)
    if call != :suspended, do: Requests.before_query(repo, call[:state], writes?)
  end

  # A query of `Repo.one/2` and the like can write in a CTE, or in a function that a fragment calls.
  defp writing_query?([%{__struct__: Ecto.Query} = query | _]), do: writing_part?(query)
  defp writing_query?(_args), do: false

  defp writing_part?({:raw, sql}) when is_binary(sql), do: Changes.may_write?(sql)
  defp writing_part?({:operation, name}), do: name in [:update_all, :delete_all]
  defp writing_part?({:params, _values}), do: false
  defp writing_part?(%{} = map), do: writing_part?(Map.to_list(map))
  defp writing_part?(tuple) when is_tuple(tuple), do: writing_part?(Tuple.to_list(tuple))
  defp writing_part?([head | tail]), do: writing_part?(head) or writing_part?(tail)
  defp writing_part?(_leaf), do: false

  @doc "Wraps `Ecto.Adapters.SQL.query/4`, which takes the Repo as an argument."
  @spec adapter(atom, list, function) :: term
  def adapter(_name, [repo | _] = args, body) do
    if is_atom(repo) and function_exported?(repo, :__adapter__, 0) do
      with %{state: nil} = call <- Process.get(@current_call_key),
           do: Process.put(@current_call_key, ensure_snapshot(%{call | repo: repo}))

      before_query(repo, fn -> true end)
    end

    apply(body, args)
  end

  defp ensure_snapshot(%{state: nil} = call) do
    Process.put(@current_call_key, :suspended)
    detach = &%{&1 | args: Arguments.to_row_references(&1.args, call.repo)}
    check = Check.lookup_guarding(call.function)
    %{detach.(call) | state: State.save(call.repo), check: check && detach.(check)}
  end

  defp ensure_snapshot(call), do: call

  @doc "Wraps `DBConnection.Holder.handle/4`, through which every statement passes."
  @spec statement(atom, list, function) :: term
  def statement(_, [_, callback, parameters | _] = args, body) do
    reply = apply(body, args)

    if kind = @transaction_events[callback] do
      update_current_call(&add_timeline_event(&1, %{kind: kind}))
      Requests.add_timeline_event(%{kind: kind})
    end

    if sql = Changes.sql(callback, parameters) do
      {tables, reply} = Changes.take(reply, sql)

      case Process.get(@current_call_key) do
        %{} = call when tables != nil or callback == :handle_execute ->
          Process.put(@current_call_key, add_statement(call, Log.statement_id(sql), tables))
          Requests.record_statement(sql, tables, call)

        nil when tables != nil or callback == :handle_execute ->
          if tables,
            do: Requests.note_direct_write(Writes.count_unrecorded(process_kind(), tables))

          Requests.record_statement(sql, tables, nil)

        _ ->
          if tables, do: Writes.count_unrecorded(process_kind(), tables)
      end

      reply
    else
      reply
    end
  end

  @doc """
  Adds a sent mail or a mutating provider call to the timeline of the current call and request.
  """
  @spec record_effect(map) :: term
  def record_effect(effect) do
    Requests.add_timeline_event(effect)

    case Process.get(@current_call_key) do
      %{} = call -> Process.put(@current_call_key, add_timeline_event(call, effect))
      _ -> Answers.record_effect(effect)
    end
  end

  defp add_timeline_event(call, _moment) when length(call.timeline) >= @max_statements, do: call

  defp add_timeline_event(call, moment),
    do: %{call | timeline: [Map.put(moment, :after, call.count) | call.timeline]}

  @doc "How many statements of the running call have changed rows."
  @spec write_count() :: non_neg_integer
  def write_count,
    do:
      with(
        %{writes: all} <- Process.get(@current_call_key),
        do: length(all),
        else: (_ -> Requests.get(:writes) || 0)
      )

  @doc "How many statements the running call has sent."
  @spec statement_count() :: non_neg_integer
  def statement_count,
    do:
      with(
        %{count: count} <- Process.get(@current_call_key),
        do: count,
        else: (_ -> Requests.get(:count) || 0)
      )

  @doc """
  Records an inline Oban job as an insert, as in production. The job's work is a separate call.
  """
  @spec inline_job(module, (() -> result)) :: result when result: term
  def inline_job(repo, run) do
    case Process.get(@current_call_key) do
      %{} = call ->
        call = ensure_snapshot(%{call | repo: call.repo || repo})
        call = add_statement(call, Log.statement_id(@job_insert_sql), ["oban_jobs"])
        Process.delete(@current_call_key)

        try do
          run_job_outside_request(repo, call, run)
        after
          Process.put(@current_call_key, call)
        end

      _ ->
        run_job_outside_request(repo, nil, run)
    end
  end

  defp run_job_outside_request(repo, call, run) do
    Requests.before_query(repo, call[:state], fn -> true end)
    Requests.record_statement(@job_insert_sql, ["oban_jobs"], call)
    Requests.outside_request(run)
  end

  defp process_kind do
    cond do
      test_process() -> :test
      starting?() -> :startup
      true -> :process
    end
  end

  defp add_statement(call, id, tables) do
    more =
      if call.count < @max_statements,
        do: [%{id: id, wrote: tables != nil, tables: tables}],
        else: []

    call = %{call | statements: more ++ call.statements, count: call.count + 1}
    if tables, do: add_write(call, tables), else: call
  end

  defp add_write(%{function: {module, name}} = call, tables) do
    write = Writes.count_pending({module, name, Arguments.arity(call.args)}, tables)
    # The state is missing if a write bypassed the Repo, and it is now too late to save it.
    state = call.state || %{skipped: "unreadable-state"}
    writers = Enum.uniq(call.stack ++ call.writers)
    %{call | writes: [write | call.writes], writers: writers, state: state}
  end

  @doc "Runs `body` without starting new recorded calls. A call in progress is still recorded."
  @spec without_new_calls((() -> result)) :: result when result: term
  def without_new_calls(body), do: if(idle?(), do: without_recording(body), else: body.())

  @doc "Runs `body` so that its statements belong to no call and no request."
  @spec without_recording((() -> result)) :: result when result: term
  def without_recording(body) do
    call = Process.put(@current_call_key, :suspended)

    try do
      body.()
    after
      if call, do: Process.put(@current_call_key, call), else: Process.delete(@current_call_key)
    end
  end

  @doc """
  Keeps the outermost call out of the log, and returns its recording so far for `take_over/1`.
  """
  @spec hand_over() :: map | nil
  def hand_over do
    case Process.get(@current_call_key) do
      %{stack: [_]} = call -> Process.put(@current_call_key, Map.put(call, :handed_over, true))
      _ -> nil
    end
  end

  @doc "Continues the recording from `hand_over/0` as part of the current outermost call."
  @spec take_over(map | nil) :: term
  def take_over(begun) do
    with %{} <- begun, %{stack: [_]} = call <- Process.get(@current_call_key) do
      Process.put(@current_call_key, :suspended)

      args =
        if begun.state, do: Arguments.to_row_references(call.args, begun.repo), else: call.args

      Answers.set_current_call(begun.id)
      Process.put(@current_call_key, %{begun | args: args})
    end
  end

  defp update_current_call(fun),
    do:
      with(
        %{} = call <- Process.get(@current_call_key),
        do: Process.put(@current_call_key, fun.(call))
      )

  defp log_call(call, refusal) do
    %{function: {module, name}, args: args} = call = ensure_snapshot(call)
    check = call.check || %{statements: [], count: 0}

    entry = %{
      test: inspect(call.test),
      place: Writes.place_in_test(call.test),
      module: inspect(module),
      function: Atom.to_string(name),
      arity: Arguments.arity(args),
      refusal: refusal,
      job: call.job,
      enclosedBy: Requests.id_if_in_transaction(),
      mayBeReader: Map.has_key?(call, :unsure),
      caller: Writes.calling_library(),
      statements: Enum.reverse(call.statements ++ check.statements),
      statementCount: call.count + check.count,
      timeline: timeline(call, check.count),
      answers: Integer.to_string(call.id),
      writes: length(call.writes),
      tables: call.writes |> Enum.flat_map(& &1.tables) |> Enum.uniq(),
      writers: for({m, f} <- call.writers, do: "#{inspect(m)}.#{f}")
    }

    Log.log_call(module, entry |> Map.merge(argument_fields(args, call)) |> Map.merge(call.state))
    Enum.each(call.writers, &Log.mark_called(elem(&1, 0)))
    Writes.mark_logged(call.writes)
  end

  # Returns the call's effects and transaction events in order, followed by the effects of its
  # tasks.
  defp timeline(call, earlier) do
    others = for effect <- Answers.mark_logged(call.id), do: Map.put(effect, :after, call.count)

    for moment <- Enum.reverse(others ++ call.timeline),
        do: %{moment | after: moment.after + earlier}
  end

  defp argument_fields(args, %{check: check} = call) do
    args = Fakes.without_pids(Preloads.settle(args))
    check = check && %{check | args: Preloads.settle(check.args)}
    all = [args, check[:args]]
    dictionary = call.dictionary |> Enum.map(&Fakes.without_pids/1) |> Dictionary.keep_portable()

    cond do
      not Arguments.portable?(all) ->
        %{skipped: "process-argument"}

      # A closure from a wrapped module cannot run on the nodes, which lack that version of the
      # module.
      Enum.any?(Arguments.closures(all), &Netsplit.Patch.wrapped?(module_of(&1))) ->
        %{skipped: "closure-argument"}

      true ->
        %{
          arguments:
            Log.store_blob(
              :erlang.term_to_binary(with_dictionary(with_check(args, check), dictionary))
            ),
          identifiers: Arguments.identifiers([all, dictionary]),
          dictionaryText: Dictionary.source(dictionary),
          loads: Arguments.referenced_tables(args),
          argumentsText: Arguments.source(args),
          check: check && describe_check(check)
        }
    end
  end

  defp with_dictionary(args, []), do: args
  defp with_dictionary(args, dictionary), do: %Within{dictionary: dictionary, arguments: args}

  defp with_check(args, nil), do: args

  defp with_check(args, %{function: {module, name}} = check),
    do: %Checked{check: {module, name, check.args}, empty: check.result, arguments: args}

  defp describe_check(%{function: {module, name}, args: args, result: result}) do
    %{
      name: "#{inspect(module)}.#{name}",
      arity: length(args),
      argumentsText: Arguments.source(args),
      result: inspect(result)
    }
  end
end
