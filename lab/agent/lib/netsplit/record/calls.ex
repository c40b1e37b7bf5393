defmodule Netsplit.Record.Calls do
  @moduledoc """
  The hooks of the wrapped functions. Tracks each outermost call from a test into the application,
  and logs it if it writes or is rejected.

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
    Requests,
    State,
    Writes
  }

  alias Netsplit.Replay.{Checked, Within}

  @key :netsplit_recorded_call
  @last_write :netsplit_last_write
  @connections [Plug.Conn, Phoenix.LiveView.Socket, Phoenix.Socket, Absinthe.Resolution]
  @max_statements 200
  @job_insert ~s(INSERT INTO "oban_jobs")
  @transactions %{handle_begin: :begin, handle_commit: :commit, handle_rollback: :rollback}

  @doc "Wraps a public function of the application."
  @spec application(atom, list, function) :: term
  def application(:call, [%{__struct__: Plug.Conn}, _] = args, body) do
    plug = {module_of(body), :call}
    Requests.follow(plug, args, fn -> follow(plug, args, body) end)
  end

  def application(name, args, body), do: follow({module_of(body), name}, args, body)

  @doc "Runs `body` as a call of this function, or of this action of Ash."
  @spec follow({module, atom}, list, function) :: term
  def follow({module, name}, args, body) do
    case Process.get(@key) do
      nil ->
        web? = Enum.any?(args, &connection?/1)
        test = if not web?, do: test_process()

        if test,
          do: record_outermost(test, {module, name}, args, body),
          else: Writes.within({module, name, length(args)}, web?, fn -> apply(body, args) end)

      %{} = call ->
        Process.put(@key, %{call | stack: [{module, name} | call.stack]})

        try do
          apply(body, args)
        after
          update(&%{&1 | stack: call.stack})
        end

      :suspended ->
        apply(body, args)
    end
  end

  defp module_of(body), do: elem(Function.info(body, :module), 1)

  # A form of Ash is recorded through the action that it submits.
  defp connection?(%{__struct__: AshPhoenix.Form}), do: true
  defp connection?(%{__struct__: Phoenix.HTML.Form, source: source}), do: connection?(source)
  defp connection?(%struct{}), do: struct in @connections
  defp connection?(_), do: false

  @doc "Whether this process is outside any recorded call, and recording is not suspended."
  @spec idle?() :: boolean
  def idle?, do: Process.get(@key) == nil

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
      job: Netsplit.Job.attempt(function, args),
      id: System.unique_integer([:positive]),
      dictionary: Dictionary.app_entries(),
      timeline: []
    }

    Fakes.wrap_fakes_in({args, call.dictionary})
    outer = Answers.open(call.id)

    Process.put(
      @key,
      Map.merge(call, %{repo: nil, statements: [], count: 0, writers: [], writes: []})
    )

    try do
      apply(body, args)
    catch
      :error, reason ->
        with %{writers: []} = call <- Process.get(@key), do: log_possible_refusal(call, "raised")
        :erlang.raise(:error, reason, __STACKTRACE__)
    else
      result ->
        call = Process.get(@key)
        handle_return(call, result)
        Check.note(call, result)
        result
    after
      Answers.open(outer)
      Process.delete(@key)
    end
  end

  defp handle_return(%{handed_over: true}, _result), do: :ok

  defp handle_return(%{writers: []} = call, result) do
    reason = refusal(result)

    cond do
      reason && call.repo ->
        finish(call, reason)

      reason ->
        log_possible_refusal(call, reason)

      call.repo && Outside.guarded?(elem(call.function, 0), call.timeline) ->
        finish(call, nil)

      call.job && Enum.any?(timeline(call, 0), &is_map_key(&1, :table)) ->
        finish(call, nil)

      result == false or match?(%{records: []}, result) ->
        log_possible_refusal(call, "false")

      Process.get(@last_write)[:function] == call.function ->
        log_possible_refusal(call, "no write")

      true ->
        :ok
    end
  end

  defp handle_return(call, result) do
    if call.repo, do: Process.put(@last_write, Map.take(call, [:function, :repo]))
    finish(call, refusal(result))
  end

  # Logs a call whose result may be a rejection or just a getter's value, but only after an
  # earlier write. If the call ran no query, that write's Repo is used.
  defp log_possible_refusal(%{function: {_, name}} = call, reason) do
    with %{repo: repo} <- Process.get(@last_write),
         false <- String.ends_with?(Atom.to_string(name), "?"),
         do: finish(Map.merge(call, %{repo: call.repo || repo, unsure: true}), reason)
  end

  defp refusal(:error), do: "error"
  defp refusal({:error, reason}) when is_atom(reason), do: inspect(reason)
  defp refusal(result) when elem(result, 0) == :error, do: Results.refusal(result) || "error"
  defp refusal(result), do: Results.refusal(result)

  @doc "Wraps the functions of a Repo. Takes the snapshot lazily, before the call's first write."
  @spec repo(atom, list, function) :: term
  def repo(name, args, body) do
    with %{state: nil} = call <- Process.get(@key) do
      call = %{call | repo: module_of(body)}

      Process.put(
        @key,
        if(Modules.may_write?(name) or writing_query?(args), do: save(call), else: call)
      )
    end

    before_query(module_of(body), fn -> Modules.may_write?(name) or writing_query?(args) end)
    apply(body, args)
  end

  defp before_query(repo, writes?) do
    call = Process.get(@key)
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
      with %{state: nil} = call <- Process.get(@key),
           do: Process.put(@key, save(%{call | repo: repo}))

      before_query(repo, fn -> true end)
    end

    apply(body, args)
  end

  defp save(%{state: nil} = call) do
    Process.put(@key, :suspended)
    detach = &%{&1 | args: Arguments.detach(&1.args, call.repo)}
    check = Check.lookup_guarding(call.function)
    %{detach.(call) | state: State.save(call.repo), check: check && detach.(check)}
  end

  defp save(call), do: call

  @doc "Wraps `DBConnection.Holder.handle/4`, through which every statement passes."
  @spec statement(atom, list, function) :: term
  def statement(_, [_, callback, parameters | _] = args, body) do
    reply = apply(body, args)

    if kind = @transactions[callback] do
      update(&add_timeline_event(&1, %{kind: kind}))
      Requests.note(%{kind: kind})
    end

    if sql = Changes.sql(callback, parameters) do
      {tables, reply} = Changes.take(reply, sql)

      case Process.get(@key) do
        %{} = call when tables != nil or callback == :handle_execute ->
          Process.put(@key, add_statement(call, Log.statement(sql), tables))
          Requests.statement(sql, tables, call)

        nil when tables != nil or callback == :handle_execute ->
          if tables,
            do: Requests.note_direct_write(Writes.count_unrecorded(process_kind(), tables))

          Requests.statement(sql, tables, nil)

        _ ->
          if tables, do: Writes.count_unrecorded(process_kind(), tables)
      end

      reply
    else
      reply
    end
  end

  @doc "Notes a mail, or a call that changes something at a provider."
  @spec note(map) :: term
  def note(effect) do
    Requests.note(effect)

    case Process.get(@key) do
      %{} = call -> Process.put(@key, add_timeline_event(call, effect))
      _ -> Answers.note_effect(effect)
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
        %{writes: all} <- Process.get(@key),
        do: length(all),
        else: (_ -> Requests.get(:writes) || 0)
      )

  @doc "How many statements the running call has sent."
  @spec statement_count() :: non_neg_integer
  def statement_count,
    do:
      with(
        %{count: count} <- Process.get(@key),
        do: count,
        else: (_ -> Requests.get(:count) || 0)
      )

  @doc """
  Records an inline Oban job as an insert, as in production. The job's work is a separate call.
  """
  @spec inline_job(module, (() -> result)) :: result when result: term
  def inline_job(repo, run) do
    case Process.get(@key) do
      %{} = call ->
        call = save(%{call | repo: call.repo || repo})
        call = add_statement(call, Log.statement(@job_insert), ["oban_jobs"])
        Process.delete(@key)

        try do
          job_of_request(repo, call, run)
        after
          Process.put(@key, call)
        end

      _ ->
        job_of_request(repo, nil, run)
    end
  end

  defp job_of_request(repo, call, run) do
    Requests.before_query(repo, call[:state], fn -> true end)
    Requests.statement(@job_insert, ["oban_jobs"], call)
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
    call = Process.put(@key, :suspended)

    try do
      body.()
    after
      if call, do: Process.put(@key, call), else: Process.delete(@key)
    end
  end

  @doc """
  Keeps the outermost call out of the log, and returns its recording so far for `take_over/1`.
  """
  @spec hand_over() :: map | nil
  def hand_over do
    case Process.get(@key) do
      %{stack: [_]} = call -> Process.put(@key, Map.put(call, :handed_over, true))
      _ -> nil
    end
  end

  @doc "Continues the recording from `hand_over/0` as part of the current outermost call."
  @spec take_over(map | nil) :: term
  def take_over(begun) do
    with %{} <- begun, %{stack: [_]} = call <- Process.get(@key) do
      Process.put(@key, :suspended)
      args = if begun.state, do: Arguments.detach(call.args, begun.repo), else: call.args
      Answers.open(begun.id)
      Process.put(@key, %{begun | args: args})
    end
  end

  defp update(fun), do: with(%{} = call <- Process.get(@key), do: Process.put(@key, fun.(call)))

  defp finish(call, refusal) do
    %{function: {module, name}, args: args} = call = save(call)
    check = call.check || %{statements: [], count: 0}

    entry = %{
      test: inspect(call.test),
      place: Writes.place_in_test(call.test),
      module: inspect(module),
      function: Atom.to_string(name),
      arity: Arguments.arity(args),
      refusal: refusal,
      job: call.job,
      enclosedBy: Requests.in_transaction(),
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

    Log.call(module, entry |> Map.merge(arguments(args, call)) |> Map.merge(call.state))
    Enum.each(call.writers, &Log.note_called(elem(&1, 0)))
    Writes.mark_logged(call.writes)
  end

  # Returns the call's effects and transaction events in order, followed by the effects of its
  # tasks.
  defp timeline(call, earlier) do
    others = for effect <- Answers.mark_logged(call.id), do: Map.put(effect, :after, call.count)

    for moment <- Enum.reverse(others ++ call.timeline),
        do: %{moment | after: moment.after + earlier}
  end

  defp arguments(args, %{check: check} = call) do
    args = Fakes.without_pids(args)
    all = [args, check[:args]]
    dictionary = call.dictionary |> Enum.map(&Fakes.without_pids/1) |> Dictionary.portable()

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
            Log.store(
              :erlang.term_to_binary(with_dictionary(with_check(args, check), dictionary))
            ),
          identifiers: Arguments.identifiers([all, dictionary]),
          dictionaryText: Dictionary.source(dictionary),
          loads: Arguments.tables(args),
          argumentsText: Arguments.source(args),
          check: check && describe(check)
        }
    end
  end

  defp with_dictionary(args, []), do: args
  defp with_dictionary(args, dictionary), do: %Within{dictionary: dictionary, arguments: args}

  defp with_check(args, nil), do: args

  defp with_check(args, %{function: {module, name}} = check),
    do: %Checked{check: {module, name, check.args}, empty: check.result, arguments: args}

  defp describe(%{function: {module, name}, args: args, result: result}) do
    %{
      name: "#{inspect(module)}.#{name}",
      arity: length(args),
      argumentsText: Arguments.source(args),
      result: inspect(result)
    }
  end
end
