defmodule Netsplit.Steps.Starts do
  @moduledoc """
  Repeats on node b each named application or library process that a test starts itself.
  """

  alias Netsplit.Steps.{Journal, Libraries, Program, Remote, Restart, Settings, State, Stores}

  @supervisor_and_registry_modules [
    Registry,
    Supervisor,
    DynamicSupervisor,
    Task.Supervisor,
    Phoenix.PubSub.Supervisor
  ]

  @spec start_on_both_nodes({module, atom, list}) :: term
  def start_on_both_nodes({module, function, arguments} = call) do
    before = if State.second_node_joined?(), do: process_and_table_names()
    result = apply(module, function, arguments)
    pid = with {:ok, pid} <- result, do: pid

    with true <- before != nil and is_pid(pid),
         {starter, _, _} = start <- start_mfa(call),
         true <-
           starter in @supervisor_and_registry_modules or
             (Program.app_source_path(starter) || Libraries.stateful_dependency(starter)) != nil or
             String.starts_with?(inspect(starter), "Horde."),
         true <-
           process_and_table_names() -- before != [] or Stores.for_server(pid)[:kind] == :registry do
      Settings.synchronize()
      start_on_other(pid, start, 20)
    end

    result
  end

  defp start_mfa({ExUnit.Callbacks, _, [spec | options]}),
    do: Supervisor.child_spec(spec, List.first(options, [])).start

  defp start_mfa(call), do: call

  # Retries, because an instance that the test just stopped may still be terminating on node b.
  defp start_on_other(owner, start, tries) do
    State.on_other(fn -> State.put(:booting?, true) end)

    result =
      State.try_or_default(fn -> Remote.start(State.get(:other), owner, start) end, :raised)

    State.on_other(fn -> State.put(:booting?, false) end)

    case result do
      {:ok, pid} ->
        Restart.register_cleanup({GenServer, :stop, [pid, :shutdown, 5000]})

      {:error, {:already_started, _}} when tries > 0 ->
        with :ok <- Process.sleep(10), do: start_on_other(owner, start, tries - 1)

      other ->
        Journal.invalidate_run(
          "it starts #{inspect(elem(start, 0))}, which fails on a second node: #{Netsplit.Drill.Text.exit_reason(other)}"
        )
    end
  end

  defp process_and_table_names, do: Process.registered() ++ Enum.filter(:ets.all(), &is_atom/1)
end
