defmodule Netsplit.Drill.Reports do
  @moduledoc """
  Sends what OTP logs about crashes, supervisors, applications and Mnesia.

  A primary filter sees each event before Logger drops SASL reports. It runs in the process that
  logs, so it only passes the event on: a slower restart would change what a supervisor does.
  """

  use GenServer

  alias Netsplit.Drill.{Blame, Messages, Places, Processes, Swallowed, Text}

  # Their reports pass whatever the application sets the level to.
  @loggers [:proc_lib, :supervisor, :application_controller]
  # Reports that differ only in their reason are sent once in this time.
  @interval 1_000
  # The cause of a failed boot comes last, after each supervisor above it.
  @longest_exit 4_000

  @spec start() :: :ok
  def start do
    GenServer.start(__MODULE__, nil, name: __MODULE__)
    :logger.set_module_level(@loggers, :notice)
    attach()
  end

  @doc "Makes errors reach the filter first. The application may have reconfigured Logger since."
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

  @doc "How many processes have crashed, and the last of them."
  @spec crashes() :: {non_neg_integer, String.t()}
  def crashes, do: GenServer.call(__MODULE__, :crashes)

  @doc "Reports an error that OTP does not log as a crash."
  @spec failure(:job | :call, module, {:error, term, list}) :: :ok
  def failure(within, module, error),
    do: GenServer.cast(__MODULE__, {:crash, within, module, error})

  @doc false
  @spec filter(:logger.log_event(), nil) :: :ignore | :stop
  def filter(%{level: level, msg: message, meta: meta}, nil) do
    case event(message, meta) do
      nil -> :ok
      # The CLI must have it before it learns that a boot has failed, or the node ends.
      {:exit, _, _} = event -> GenServer.call(__MODULE__, event)
      event -> GenServer.cast(__MODULE__, event)
    end

    if hidden?(level, meta), do: :stop, else: :ignore
  catch
    # Logger removes a filter that fails.
    _, _ -> :ignore
  end

  # The application's handlers get only what its own level lets through.
  defp hidden?(level, meta) do
    forced? = match?(%{mfa: {module, _, _}} when module in @loggers, meta)

    wanted =
      :persistent_term.get(__MODULE__, nil) || (forced? && :logger.get_primary_config().level)

    wanted not in [false, :all] and
      (wanted == :none or :logger.compare_levels(level, wanted) == :lt)
  end

  defp event({:report, %{label: {:proc_lib, :crash}, report: [info | _]}}, _meta),
    do: {:crash, self(), Processes.module(info[:initial_call]), info[:error_info]}

  defp event(
         {:report, %{label: {Task.Supervisor, :terminating}, report: %{reason: reason}}},
         _meta
       ),
       do: {:crash, self(), Processes.module(Process.get(:"$initial_call")), {:exit, reason, []}}

  defp event({:report, %{label: {:application_controller, :exit}, report: report}}, _meta),
    do: if(report[:exited] != :stopped, do: {:exit, report[:application], report[:exited]})

  # `DynamicSupervisor` and its copy in Horde have another label than `:supervisor`.
  defp event({:report, %{report: [{:supervisor, _} | _] = report}}, _meta) do
    case report[:errorContext] do
      context when context in [:shutdown, :start_error] ->
        {:supervisor, self(), :application.get_application(), Map.new(report)}

      :child_terminated ->
        if report[:offender][:restart_type] != :temporary, do: {:child, Map.new(report)}

      _other ->
        nil
    end
  end

  defp event({_format, [_ | _] = arguments}, %{error_logger: %{emulator: true}}) do
    {reason, stack} = List.last(arguments)
    {:crash, hd(arguments), nil, {:error, reason, stack}}
  end

  defp event({:report, %{format: ~c"Mnesia" ++ format}}, _meta),
    do: if(:string.find(format, ~c"inconsistent_database") != :nomatch, do: :mnesia)

  # The default `handle_info/2` only logs a message that it has no clause for.
  defp event({:report, %{label: {GenServer, :no_handle_info}, report: report}}, _meta) do
    if Swallowed.watched?(),
      do:
        {:crash, nil, report.module,
         {:error, :function_clause, [{report.module, :handle_info, [report.message, nil], []}]}}
  end

  defp event(_message, _meta), do: nil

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
    {:noreply, report(event, state)}
  catch
    # A library may log something else under one of these labels.
    _, _ -> {:noreply, state}
  end

  defp report({:crash, _pid, :application_master, _error}, state), do: state

  defp report({:crash, pid, module, {kind, reason, stack}}, state) do
    {kind, reason, stack} = unwrap(kind, reason, stack)
    module = module || Blame.own_module(Enum.reverse(stack)) || elem(List.last(stack), 0)
    place = Places.frame(stack) || Places.module(module)
    state = update_in(state.blame, &Blame.crashed(&1, pid, module, place))
    state = if place, do: %{state | crashes: {elem(state.crashes, 0) + 1, module}}, else: state
    report = Places.put(%{kind: "crash", module: inspect(module)}, place)
    report = if pid == :job, do: Map.put(report, :inJob, true), else: report
    report = Map.merge(report, unmatched(reason, stack))

    emit(state, report, fn ->
      %{reason: Text.failure(kind, reason, stack) <> given(reason, stack)}
    end)
  end

  defp report({:supervisor, pid, application, report}, state) do
    {{module, place}, blame} = Blame.child_failed(state.blame, pid, application, report)
    state = %{state | blame: blame}

    if report.errorContext == :shutdown do
      name = supervisor(report.supervisor)
      gave_up = %{kind: "supervisor-gave-up", supervisor: name, module: inspect(module)}
      emit(state, gave_up |> Map.merge(subtree(report.offender)) |> Places.put(place))
    else
      state
    end
  end

  defp report({:child, %{offender: offender, reason: reason}}, state) do
    case Blame.unreported(state.blame, offender) do
      nil ->
        state

      {module, place} ->
        report = Places.put(%{kind: "child-exit", module: inspect(module)}, place)
        emit(state, report, fn -> %{reason: Text.exit_reason(reason)} end)
    end
  end

  defp report({:exit, application, reason}, state) do
    place = Blame.application(state.blame, application, reason)
    report = Places.put(%{kind: "application-exit", application: application}, place)
    text = fn -> Text.one_line(Application.format_error(reason), @longest_exit) end
    emit(state, report, fn -> %{reason: text.()} end)
  end

  defp report(:mnesia, state), do: emit(state, %{kind: "mnesia-inconsistent"})

  # In a deploy, the message or the job that no clause matches.
  defp given(reason, [{_, _, [first | _], _} | _])
       when reason == :function_clause or is_struct(reason, FunctionClauseError) do
    value = if is_struct(first, Oban.Job), do: first.args, else: first
    if Swallowed.watched?(), do: ", given #{Text.shorten(Text.value(value), 160)}", else: ""
  end

  defp given(_reason, _stack), do: ""

  defp unmatched(reason, [{_, handler, [message | _], _} | _])
       when handler in [:handle_call, :handle_cast, :handle_info] and
              (reason == :function_clause or is_struct(reason, FunctionClauseError)) do
    shape = Swallowed.watched?() && Messages.shape(message)
    if shape, do: %{message: shape}, else: %{}
  end

  defp unmatched(_reason, _stack), do: %{}

  # A task exits with its error and the stack of that.
  defp unwrap(:exit, {reason, [{_, _, _, location} | _] = stack}, _stack) when is_list(location),
    do:
      {if(match?({_, {_, _, list}} when is_list(list), reason), do: :exit, else: :error), reason,
       stack}

  defp unwrap(kind, reason, stack), do: {kind, reason, stack}

  defp subtree(offender) do
    {module, _, _} = offender[:mfargs] || offender[:mfa]
    id = if offender[:id] in [nil, :undefined], do: module, else: offender[:id]
    if offender[:child_type] == :supervisor, do: %{child: Text.name(id)}, else: %{}
  end

  defp supervisor({:via, _registry, name}), do: Text.name(name)
  defp supervisor({_pid_or_scope, name}), do: Text.name(name)
  defp supervisor(name), do: Text.name(name)

  defp emit(state, report, details \\ fn -> %{} end) do
    now = System.monotonic_time(:millisecond)

    if now - Map.get(state.sent, report, now - @interval) >= @interval do
      Netsplit.Control.emit(:drill_report, Map.merge(report, details.()))
      put_in(state.sent[report], now)
    else
      state
    end
  end
end
