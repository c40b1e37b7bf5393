defmodule Netsplit.Record.Requests do
  @moduledoc """
  Records a test's HTTP request or LiveView event, which encloses the calls that `Calls` records.
  Each statement is logged with its call, so that the CLI can decide whether racing that call
  alone is enough. Events cannot be replayed, and are logged only to be listed as not raced.
  """

  @compile {:no_warn_undefined, [Phoenix.Router, :telemetry]}

  alias Netsplit.Record.{
    Answers,
    Arguments,
    Calls,
    Dictionary,
    Fakes,
    Log,
    Modules,
    Pages,
    Preloads,
    State,
    Writes
  }

  alias Netsplit.Replay.{Built, Within}
  alias Netsplit.Request

  @current_request_key :netsplit_recorded_request
  @max_statements 200

  @spec watch_events() :: term
  def watch_events do
    with true <- Netsplit.Patch.exists?(Phoenix.LiveView),
         {:ok, _} <- Application.ensure_all_started(:telemetry) do
      events =
        for kind <- [:live_view, :live_component],
            moment <- [:start, :stop],
            do: [:phoenix, kind, :handle_event, moment]

      events = [[:phoenix, :live_view, :mount, :start] | events]
      :telemetry.attach_many(__MODULE__, events, &__MODULE__.event/4, nil)
    end
  end

  @doc false
  @spec event([atom], map, map, nil) :: term
  def event([_, _, :mount, :start], _measurements, metadata, _config),
    do: if(metadata.socket.transport_pid, do: Pages.open())

  def event([_, _, _, :start], _measurements, _metadata, _config) do
    Pages.begin_event()
    if test = Calls.test_process(), do: begin_request(test, %{state: %{skipped: "live-event"}})
  end

  def event([_, _, _, :stop], _measurements, metadata, _config) do
    view = metadata[:component] || metadata.socket.view
    Pages.end_event(view, metadata.event, Process.get(@current_request_key)[:writers] || [])

    with %{calls: [_ | _]} = event <- Process.delete(@current_request_key) do
      # Any branch counts, because it may test assigns that an earlier callback loaded.
      conditional? =
        Enum.any?(
          event.calls,
          &Log.memoize({view, &1}, fn -> Modules.writes_in_branch?(view, :any, &1) end)
        )

      log(%{event | direct: []}, {view, :handle_event, 3}, %{isConditional: conditional?})
    end
  end

  @doc "The hook for wrapped plugs and controller actions, which take a `Plug.Conn`."
  @spec plug(atom, list, function) :: term
  def plug(name, args, body),
    do: track_request({Function.info(body)[:module], name}, args, fn -> apply(body, args) end)

  @doc "Runs `body`. Records it as a request if this is the outermost plug that a test calls."
  @spec track_request({module, atom}, list, (() -> result)) :: result when result: term
  def track_request(
        {module, name},
        [%{adapter: {Plug.Adapters.Test.Conn, _}} = conn, argument],
        body
      ) do
    if Process.get(@current_request_key) == nil and Calls.idle?() and
         Calls.test_process() == self() do
      args = Request.replay_arguments({module, name, argument}, conn)
      dictionary = Dictionary.app_entries()
      Fakes.wrap_fakes_in({args, dictionary})
      begin_request(self(), %{args: args, dictionary: dictionary})
      outer = Answers.set_current_call(nil)

      try do
        tap(body.(), &finish(Process.delete(@current_request_key), {module, name, 2}, conn, &1))
      after
        Process.delete(@current_request_key)
        Answers.set_current_call(outer)
      end
    else
      body.()
    end
  end

  def track_request(_function, _args, body), do: body.()

  defp begin_request(test, fields) do
    id = System.unique_integer([:positive])
    lists = Map.new([:statements, :timeline, :tables, :writers, :calls, :direct], &{&1, []})
    request = %{id: id, test: test, repo: nil, state: nil, count: 0, writes: 0, depth: 0}
    Process.put(@current_request_key, request |> Map.merge(lists) |> Map.merge(fields))
  end

  defp update_current_request(fun),
    do:
      with(
        %{} = request <- Process.get(@current_request_key),
        do: Process.put(@current_request_key, fun.(request))
      )

  @doc "A field of the request that this process runs, if it runs one."
  @spec get(:id | :count | :writes) :: non_neg_integer | nil
  def get(field), do: Process.get(@current_request_key)[field]

  @doc "The id of the running request, if it has a transaction open."
  @spec id_if_in_transaction() :: String.t() | nil
  def id_if_in_transaction,
    do:
      with(
        %{id: id, depth: depth} when depth > 0 <- Process.get(@current_request_key),
        do: "#{id}",
        else: (_ -> nil)
      )

  @doc """
  Takes the snapshot before the request's first write. Reuses `state`, the current call's, if set.
  """
  @spec before_query(module, map | nil, (() -> boolean)) :: term
  def before_query(repo, state, writes?) do
    with %{state: nil} = request <- Process.get(@current_request_key) do
      request = %{request | repo: repo}

      Process.put(
        @current_request_key,
        if(writes?.(), do: ensure_snapshot(request, state), else: request)
      )
    end
  end

  defp ensure_snapshot(%{state: nil, repo: repo} = request, state) do
    Calls.without_recording(fn ->
      %{
        request
        | args: Arguments.to_row_references(request.args, repo),
          state: state || State.save(repo)
      }
    end)
  end

  defp ensure_snapshot(request, _state), do: request

  @doc """
  Records a statement. `call` is nil if the web layer ran it. `tables` is nil if no row changed.
  """
  @spec record_statement(String.t(), [String.t()] | nil, map | nil) :: term
  def record_statement(sql, tables, call) do
    Pages.note_statement(sql, tables)

    update_current_request(fn request ->
      statement = %{
        id: Log.statement_id(sql),
        wrote: tables != nil,
        tables: tables,
        call: call[:id]
      }

      more = if request.count < @max_statements, do: [statement], else: []
      request = %{request | statements: more ++ request.statements, count: request.count + 1}
      if tables, do: add_write(request, tables, call), else: request
    end)
  end

  defp add_write(request, tables, call) do
    %{
      request
      | writes: request.writes + 1,
        tables: Enum.uniq(tables ++ request.tables),
        writers: Enum.uniq((call[:stack] || []) ++ request.writers),
        calls: Enum.uniq(List.wrap(call[:function]) ++ request.calls),
        state: request.state || %{skipped: "unreadable-state"}
    }
  end

  @doc """
  Records a write outside any call. `Writes` counts it as unrecorded until the request is logged.
  """
  @spec note_direct_write(Writes.write()) :: term
  def note_direct_write(write), do: update_current_request(&%{&1 | direct: [write | &1.direct]})

  @doc "Adds an external effect, or a transaction's start or end, to the request's timeline."
  @spec add_timeline_event(map) :: term
  def add_timeline_event(moment) do
    update_current_request(fn request ->
      depth = request.depth + Map.get(%{begin: 1, commit: -1, rollback: -1}, moment.kind, 0)

      more =
        if request.count < @max_statements, do: [Map.put(moment, :after, request.count)], else: []

      %{request | depth: depth, timeline: more ++ request.timeline}
    end)
  end

  @doc "Runs `body` without recording it as part of the current request."
  @spec outside_request((() -> result)) :: result when result: term
  def outside_request(body) do
    request = Process.delete(@current_request_key)

    try do
      body.()
    after
      if request, do: Process.put(@current_request_key, request)
    end
  end

  defp finish(request, entry, conn, result) do
    response = if is_struct(result, Plug.Conn), do: result, else: conn
    refusal = rejection_reason(Request.summarize_response(result), request.writes, conn.method)

    if request.writes > 0 or (refusal && request.repo) do
      request = ensure_snapshot(request, nil)
      route = with {path, _} <- response.private[:plug_route], do: "#{conn.method} #{path}"
      fields = Map.merge(argument_fields(request, response), %{refusal: refusal, route: route})
      log(request, controller_action(response) || entry, fields)
    end
  end

  defp rejection_reason(answer, _writes, _method) when elem(answer, 0) == :error,
    do: if(is_atom(elem(answer, 1)), do: inspect(elem(answer, 1)), else: "error")

  defp rejection_reason(_answer, writes, method),
    do: if(writes == 0 and method != "GET", do: "no write")

  defp controller_action(%{private: %{phoenix_live_view: live}}), do: {elem(live, 0), :mount, 3}

  defp controller_action(%{private: %{phoenix_controller: module, phoenix_action: name}}),
    do: {module, name, 2}

  # A plug of the router has halted, or the route leads to no controller.
  defp controller_action(%{private: %{phoenix_router: router}} = conn) do
    case Phoenix.Router.route_info(router, conn.method, conn.request_path, conn.host) do
      %{plug: plug, plug_opts: name} when is_atom(name) -> {plug, name, 2}
      _ -> nil
    end
  end

  defp controller_action(_conn), do: nil

  defp argument_fields(request, response) do
    [_, _, _, options] = args = Fakes.without_pids(Preloads.settle(request.args))

    dictionary =
      request.dictionary |> Enum.map(&Fakes.without_pids/1) |> Dictionary.keep_portable()

    call = %Built{module: Request, function: :run, arguments: args}
    # Use the response's params, which by now include the path and body parameters.
    given = Enum.filter([response.params, options[:assigns]], &(&1 && not is_struct(&1)))

    if Arguments.portable?(args) do
      %{
        arguments:
          Log.store_blob(:erlang.term_to_binary(%Within{dictionary: dictionary, arguments: call})),
        identifiers: Arguments.identifiers([given, args, dictionary]),
        dictionaryText: Dictionary.source(dictionary),
        loads: Arguments.referenced_tables(args),
        argumentsText: Arguments.source(given),
        requestText: Arguments.source(args)
      }
    else
      %{skipped: "process-argument"}
    end
  end

  defp log(request, {module, name, arity}, fields) do
    direct = for %{name: name} <- request.direct, do: String.replace(name, ~r{/\d+\z}, "")

    entry = %{
      request: %{id: "#{request.id}", ownWrites: length(request.direct)},
      test: "requests of #{inspect(request.test)}",
      place: Writes.place_in_test(request.test),
      module: inspect(module),
      function: Atom.to_string(name),
      arity: arity,
      statements: Enum.reverse(request.statements),
      statementCount: request.count,
      timeline: Enum.reverse(request.timeline),
      answers: "#{request.id}",
      writes: request.writes,
      tables: request.tables,
      writers: Enum.uniq(direct ++ for({m, f} <- request.writers, do: "#{inspect(m)}.#{f}"))
    }

    Log.log_event("call", entry |> Map.merge(fields) |> Map.merge(request.state))
    Writes.mark_logged(request.direct)
  end
end
