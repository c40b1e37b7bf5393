defmodule Netsplit.Steps.Failures do
  @moduledoc """
  Describes why a test failed, and records the crashes of the application's processes during it.
  `TestFailure` and `Crash` in `lab/history/steps.ts` have the fields.
  """

  alias Netsplit.Drill.Text
  alias Netsplit.Steps.{Journal, Program, State}

  @max_frames 12
  @max_depth 8

  # The test process owns its mocks and its database connection.
  @ownership_errors [Mox.UnexpectedCallError, Mox.VerificationError, DBConnection.OwnershipError]

  @doc "Describes the state of a finished ExUnit test. Returns nil if it passed."
  @spec describe(term, module) :: map | nil
  def describe(nil, _module), do: nil
  def describe({:invalid, %{state: state}}, module), do: describe(state, module)

  def describe({:failed, [{kind, reason, stack} | _]}, module) do
    lines = for {^module, _, _, location} <- stack, do: location[:line]
    message = message(kind, reason, stack)
    whole = Enum.concat(stacks_in(reason)) ++ stack

    %{
      message: message,
      line: List.first(lines),
      kind: kind_of(reason, message, whole),
      stack: format_stack(whole),
      place: app_place(whole)
    }
  end

  defp message(_, %{__struct__: ExUnit.AssertionError} = error, _),
    do:
      error
      |> Exception.message()
      |> String.split("\narguments:")
      |> hd()
      |> String.replace(~r/\s*\n\s*(?=\w+: )/, "; ")
      |> Text.one_line()

  defp message({:EXIT, _}, reason, _), do: Text.exit_reason(reason)
  defp message(kind, reason, stack), do: Text.failure(kind, reason, stack)

  defp kind_of(%{__struct__: ExUnit.AssertionError}, message, _stack) do
    mailbox? = message =~ ~r/no matching message|process mailbox|Unexpectedly received message/
    if mailbox?, do: :mailbox, else: :assertion
  end

  defp kind_of(%{__struct__: ExUnit.TimeoutError}, _message, _stack), do: :assertion

  defp kind_of(%{__struct__: error}, _message, _stack) when error in @ownership_errors,
    do: :ownership

  defp kind_of(_reason, message, stack) do
    cond do
      String.contains?(message, "cannot find mock/stub") -> :ownership
      local_call?(List.first(stack)) -> :"local-call"
      true -> :error
    end
  end

  defp local_call?({:erlang, function, _, _}),
    do: function in [:process_info, :is_process_alive, :register, :send, :send_after]

  defp local_call?({module, _, _, _}), do: module in [:ets, :counters, :atomics, Process]
  defp local_call?(_frame), do: false

  @doc "Starts to record crashes on this node. A primary filter also sees what Logger drops."
  @spec watch_crashes() :: term
  def watch_crashes, do: :logger.add_primary_filter(__MODULE__, {&__MODULE__.filter/2, nil})

  @doc false
  @spec filter(:logger.log_event(), nil) :: :ignore
  def filter(event, nil) do
    State.try_or_default(fn ->
      {kind, reason, stack} = crash_in(event)
      whole = Enum.concat(stacks_in(reason)) ++ stack

      with %{} = place <- app_place(whole),
           do:
             Journal.record_crash(%{
               message: Text.failure(kind, reason, stack),
               stack: format_stack(whole),
               place: place
             })
    end)

    :ignore
  end

  defp crash_in(%{msg: {:report, %{label: {:proc_lib, :crash}, report: [info | _]}}}),
    do: info[:error_info]

  defp crash_in(%{msg: {:report, %{label: {:gen_server, :terminate}, reason: {reason, stack}}}})
       when is_list(stack),
       do: {:error, reason, stack}

  defp crash_in(%{msg: {:report, %{label: {Task.Supervisor, :terminating}, report: report}}}),
    do: {:error, elem(report.reason, 0), elem(report.reason, 1)}

  defp crash_in(%{msg: {_format, [_ | _] = arguments}, meta: %{error_logger: %{emulator: true}}}),
    do: Tuple.insert_at(List.last(arguments), 0, :error)

  defp crash_in(_event), do: nil

  # An exit reason nests the stack trace of each process that it went through, the first one first.
  defp stacks_in(term, depth \\ @max_depth)
  defp stacks_in(_term, 0), do: []

  defp stacks_in([{m, f, _, at} | _] = stack, _) when is_atom(m) and is_atom(f) and is_list(at),
    do: [stack]

  defp stacks_in(%{__exception__: true, stack: stack}, depth), do: stacks_in(stack, depth - 1)

  defp stacks_in(term, depth) when is_tuple(term),
    do: Enum.flat_map(Tuple.to_list(term), &stacks_in(&1, depth - 1))

  defp stacks_in(_term, _depth), do: []

  defp app_place(stack) do
    places =
      for {module, _, _, at} <- stack, path = Program.app_source_path(module) do
        own? = at[:line] && String.ends_with?(path, to_string(at[:file]))
        %{path: path, line: if(own?, do: max(at[:line], 1), else: 1)}
      end

    List.first(places)
  end

  # Leaves out the agent's frames, and the arguments, which may be large or secret.
  defp format_stack(stack) do
    frames =
      for {module, function, arguments, at} <- stack,
          not String.starts_with?(inspect(module), ["Netsplit.", ":erpc", "ExUnit.Runner"]) do
        arity = if is_list(arguments), do: length(arguments), else: arguments
        Exception.format_stacktrace_entry({module, function, arity, at})
      end

    frames |> Enum.dedup() |> Enum.take(@max_frames)
  end
end
