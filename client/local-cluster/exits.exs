defmodule Netsplit.LocalNode.Exits do
  @moduledoc "Reports when one of the project's applications exits, and when it runs again."

  import Netsplit.LocalNode.Owner, only: [say: 1, tell: 1]

  @doc "Call it after the boot. `changed` runs after each report."
  @spec watch([atom], (() -> term)) :: :ok
  def watch(apps, changed) do
    watchers =
      for app <- apps, match?({_, _}, Application.spec(app, :mod)), into: %{} do
        {app, spawn(fn -> monitor(app, changed) end)}
      end

    :ok = :logger.add_primary_filter(__MODULE__, {&note_failure/2, watchers})
  end

  # A supervisor that gives up exits with `:shutdown`. Only its reports have the cause, and Elixir
  # does not log those. A filter runs in the process that logs.
  defp note_failure(%{msg: {:report, %{label: {:supervisor, context}, report: report}}}, watchers)
       when context in [:start_error, :child_terminated, :shutdown] do
    with {:ok, app} <- :application.get_application(),
         %{^app => watcher} <- watchers,
         do: send(watcher, {context, self(), report[:offender], report[:reason]})

    :ignore
  end

  defp note_failure(_event, _watchers), do: :ignore

  defp monitor(app, changed) do
    master = :application_controller.get_master(app)

    reason =
      if is_pid(master), do: await_exit(Process.monitor(master), top_supervisor(master), %{})

    reason = String.replace(reason || "its terminal shows why", ~r/\s+/, " ")
    say("The application #{app} exited on #{node()}: #{reason}")
    tell("exited #{app} #{reason}")
    changed.()
    await_start(app)
    tell("started #{app}")
    changed.()
    monitor(app, changed)
  end

  defp top_supervisor(master) do
    with {supervisor, _module} <- :application_master.get_child(master), do: supervisor
  end

  # `failures` has the last failure below each supervisor. It explains an exit only if that
  # supervisor then gave up: otherwise the child was restarted.
  defp await_exit(monitor, top, failures) do
    receive do
      {:shutdown, supervisor, _child, _reason} ->
        {failure, others} = Map.pop(failures, supervisor)
        await_exit(monitor, top, Map.put(others, {:gave_up, supervisor}, failure))

      {_context, supervisor, child, reason} ->
        {inner, others} = Map.pop(failures, {:gave_up, child[:pid]})
        await_exit(monitor, top, Map.put(others, supervisor, inner || {child[:id], reason}))

      {:DOWN, ^monitor, _, _, reason} ->
        describe(reason, failures[{:gave_up, top}])
    end
  end

  defp describe(:noproc, _failure), do: nil
  defp describe(:normal, _failure), do: "it was stopped"
  defp describe(:shutdown, {:undefined, reason}), do: "a child failed: #{summary(reason)}"
  defp describe(:shutdown, {child, reason}), do: "#{inspect(child)} failed: #{summary(reason)}"
  defp describe(reason, _failure), do: summary(reason)

  # Leaves out the stack trace, whose lines are indented and have no `**`.
  defp summary(reason) do
    [first | rest] = String.split(Exception.format_exit(reason), "\n")
    String.slice(Enum.join([first | Enum.filter(rest, &(&1 =~ "** "))], " "), 0, 300)
  end

  defp await_start(app) do
    Process.sleep(500)

    if not List.keymember?(Application.started_applications(:infinity), app, 0),
      do: await_start(app)
  end
end
