defmodule Netsplit.Drill.Reports do
  @moduledoc """
  Forwards OTP's log reports about crashes, supervisors, applications and Mnesia to the CLI.

  A primary filter sees each event before Logger drops SASL reports. The filter runs in the
  logging process, so it only forwards the event: slowing restarts would change how supervisors
  behave.
  """

  use GenServer

  alias Netsplit.Drill.{Blame, Messages, Places, Processes, Swallowed, Text}

  # These modules get their own log level, so the application's level cannot suppress their
  # reports.
  @otp_report_modules [:proc_lib, :supervisor, :application_controller]
  # Reports that differ only in their reason are sent at most once per interval.
  @throttle_ms 1_000
  # The limit is generous because the cause of a failed boot comes last, after every supervisor.
  @max_exit_length 4_000

  @spec start() :: :ok
  def start do
    GenServer.start(__MODULE__, nil, name: __MODULE__)
    :logger.set_module_level(@otp_report_modules, :notice)
    attach()
  end

  @doc """
  Puts the filter first and enables error logs, in case the application reconfigured Logger.
  """
  @spec attach() :: :ok
  def attach do
    %{level: level, filters: filters} = :logger.get_primary_config()

    if level in [:none, :emergency, :alert, :critical] do
      :persistent_term.put(__MODULE__, level)
      :logger.set_primary_config(:level, :error)
    end

    unless match?([{__MODULE__, _} | _], filters) do
      ours = {__MODULE__, {&__MODULE__.filter/2, nil}}
      :logger.set_primary_config(:filters, [ours | List.keydelete(filters, __MODULE__, 0)])
    end

    :ok
  end

  @doc "Returns the number of crashes in user code, and the module of the last one."
  @spec crashes() :: {non_neg_integer, String.t()}
  def crashes, do: GenServer.call(__MODULE__, :crashes)

  @doc "Reports an error that OTP does not log as a crash."
  @spec report_failure(:job | :call, module, {:error, term, list}) :: :ok
  def report_failure(within, module, error),
    do: GenServer.cast(__MODULE__, {:crash, within, module, error})

  @doc false
  @spec filter(:logger.log_event(), nil) :: :ignore | :stop
  def filter(%{level: level, msg: message, meta: meta}, nil) do
    case parse_log_event(message, meta) do
      nil -> :ok
      # Synchronous, so that the CLI gets the report before the boot fails or the node halts.
      {:exit, _, _} = event -> GenServer.call(__MODULE__, event)
      event -> GenServer.cast(__MODULE__, event)
    end

    if below_app_level?(level, meta), do: :stop, else: :ignore
  catch
    # Logger removes a filter that fails.
    _, _ -> :ignore
  end

  # Whether to drop an event that the application's own log level would have suppressed.
  defp below_app_level?(level, meta) do
    forced? = match?(%{mfa: {module, _, _}} when module in @otp_report_modules, meta)

    wanted =
      :persistent_term.get(__MODULE__, nil) || (forced? && :logger.get_primary_config().level)

    wanted not in [false, :all] and
      (wanted == :none or :logger.compare_levels(level, wanted) == :lt)
  end

  defp parse_log_event({:report, %{label: {:proc_lib, :crash}, report: [info | _]}}, _meta),
    do: {:crash, self(), Processes.initial_call_module(info[:initial_call]), info[:error_info]}

  defp parse_log_event(
         {:report, %{label: {Task.Supervisor, :terminating}, report: %{reason: reason}}},
         _meta
       ),
       do:
         {:crash, self(), Processes.initial_call_module(Process.get(:"$initial_call")),
          {:exit, reason, []}}

  defp parse_log_event(
         {:report, %{label: {:application_controller, :exit}, report: report}},
         _meta
       ),
       do: if(report[:exited] != :stopped, do: {:exit, report[:application], report[:exited]})

  # Match on the content, because `DynamicSupervisor` and Horde's copy of it use a different
  # label.
  defp parse_log_event({:report, %{report: [{:supervisor, _} | _] = report}}, _meta) do
    case report[:errorContext] do
      context when context in [:shutdown, :start_error] ->
        {:supervisor, self(), :application.get_application(), Map.new(report)}

      :child_terminated ->
        if report[:offender][:restart_type] != :temporary, do: {:child, Map.new(report)}

      _other ->
        nil
    end
  end

  defp parse_log_event({_format, [_ | _] = arguments}, %{error_logger: %{emulator: true}}) do
    {reason, stack} = List.last(arguments)
    {:crash, hd(arguments), nil, {:error, reason, stack}}
  end

  defp parse_log_event({:report, %{format: ~c"Mnesia" ++ format}}, _meta),
    do: if(:string.find(format, ~c"inconsistent_database") != :nomatch, do: :mnesia)

  # During a deploy, treat an unhandled message as a crash. The default `handle_info/2` only logs
  # it.
  defp parse_log_event({:report, %{label: {GenServer, :no_handle_info}, report: report}}, _meta) do
    if Swallowed.enabled?(),
      do:
        {:crash, nil, report.module,
         {:error, :function_clause, [{report.module, :handle_info, [report.message, nil], []}]}}
  end

  defp parse_log_event(_message, _meta), do: nil

  @impl true
  def init(nil), do: {:ok, %{sent: %{}, crashes: {0, nil}, blame: Blame.new()}}

  @impl true
  def handle_call(:crashes, _from, %{crashes: {count, module}} = state),
    do: {:reply, {count, inspect(module)}, state}

  def handle_call(event, _from, state) do
    {:noreply, state} = handle_cast(event, state)
    {:reply, :ok, state}
  end

  @impl true
  def handle_cast(event, state) do
    {:noreply, report_event(event, state)}
  catch
    # Ignore malformed events: a library may log a different shape under the same label.
    _, _ -> {:noreply, state}
  end

  defp report_event({:crash, _pid, :application_master, _error}, state), do: state

  defp report_event({:crash, pid, module, {kind, reason, stack}}, state) do
    {kind, reason, stack} = unwrap_task_exit(kind, reason, stack)
    module = module || Blame.find_user_module(Enum.reverse(stack)) || elem(List.last(stack), 0)
    place = Places.user_frame_location(stack) || Places.module_location(module)
    state = update_in(state.blame, &Blame.record_crash(&1, pid, module, place))
    state = if place, do: %{state | crashes: {elem(state.crashes, 0) + 1, module}}, else: state
    report = Places.put_location(%{kind: "crash", module: inspect(module)}, place)
    report = if pid == :job, do: Map.put(report, :inJob, true), else: report
    report = Map.merge(report, unmatched_message(reason, stack))

    emit_throttled(state, report, fn ->
      %{reason: Text.failure(kind, reason, stack) <> unmatched_argument_text(reason, stack)}
    end)
  end

  defp report_event({:supervisor, pid, application, report}, state) do
    {{module, place}, blame} = Blame.child_failed(state.blame, pid, application, report)
    state = %{state | blame: blame}

    if report.errorContext == :shutdown do
      name = supervisor_name(report.supervisor)
      gave_up = %{kind: "supervisor-gave-up", supervisor: name, module: inspect(module)}

      emit_throttled(
        state,
        gave_up
        |> Map.merge(child_supervisor_field(report.offender))
        |> Places.put_location(place)
      )
    else
      state
    end
  end

  defp report_event({:child, %{offender: offender, reason: reason}}, state) do
    case Blame.unreported_child(state.blame, offender) do
      nil ->
        state

      {module, place} ->
        report = Places.put_location(%{kind: "child-exit", module: inspect(module)}, place)
        emit_throttled(state, report, fn -> %{reason: Text.exit_reason(reason)} end)
    end
  end

  defp report_event({:exit, application, reason}, state) do
    place = Blame.application_exit_place(state.blame, application, reason)
    report = Places.put_location(%{kind: "application-exit", application: application}, place)
    text = fn -> Text.one_line(Application.format_error(reason), @max_exit_length) end
    emit_throttled(state, report, fn -> %{reason: text.()} end)
  end

  defp report_event(:mnesia, state), do: emit_throttled(state, %{kind: "mnesia-inconsistent"})

  # During a deploy, formats the message or job arguments that matched no clause.
  defp unmatched_argument_text(reason, [{_, _, [first | _], _} | _])
       when reason == :function_clause or is_struct(reason, FunctionClauseError) do
    value = if is_struct(first, Oban.Job), do: first.args, else: first
    if Swallowed.enabled?(), do: ", given #{Text.shorten(Text.value(value), 160)}", else: ""
  end

  defp unmatched_argument_text(_reason, _stack), do: ""

  defp unmatched_message(reason, [{_, handler, [message | _], _} | _])
       when handler in [:handle_call, :handle_cast, :handle_info] and
              (reason == :function_clause or is_struct(reason, FunctionClauseError)) do
    shape = Swallowed.enabled?() && Messages.message_shape(message)
    if shape, do: %{message: shape}, else: %{}
  end

  defp unmatched_message(_reason, _stack), do: %{}

  # A failed task exits with `{error, stacktrace}`.
  defp unwrap_task_exit(:exit, {reason, [{_, _, _, location} | _] = stack}, _stack)
       when is_list(location),
       do:
         {if(match?({_, {_, _, list}} when is_list(list), reason), do: :exit, else: :error),
          reason, stack}

  defp unwrap_task_exit(kind, reason, stack), do: {kind, reason, stack}

  defp child_supervisor_field(offender) do
    {module, _, _} = offender[:mfargs] || offender[:mfa]
    id = if offender[:id] in [nil, :undefined], do: module, else: offender[:id]
    if offender[:child_type] == :supervisor, do: %{child: Text.name(id)}, else: %{}
  end

  defp supervisor_name({:via, _registry, name}), do: Text.name(name)
  defp supervisor_name({_pid_or_scope, name}), do: Text.name(name)
  defp supervisor_name(name), do: Text.name(name)

  defp emit_throttled(state, report, details \\ fn -> %{} end) do
    now = System.monotonic_time(:millisecond)

    if now - Map.get(state.sent, report, now - @throttle_ms) >= @throttle_ms do
      Netsplit.Control.emit(:drill_report, Map.merge(report, details.()))
      put_in(state.sent[report], now)
    else
      state
    end
  end
end
