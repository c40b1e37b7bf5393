defmodule Netsplit.Steps.Starts do
  @moduledoc """
  When a test starts a named process on the application's behalf, starts it on both nodes.
  """

  alias Netsplit.Steps.{Journal, Libraries, Program, Remote, Restart, Settings, State, Stores}

  @containers [
    Registry,
    Supervisor,
    DynamicSupervisor,
    Task.Supervisor,
    Phoenix.PubSub.Supervisor
  ]

  @spec on_both({module, atom, list}) :: term
  def on_both({module, function, arguments} = call) do
    before = if State.paired?(), do: names()
    result = apply(module, function, arguments)
    pid = with {:ok, pid} <- result, do: pid

    with true <- before != nil and is_pid(pid),
         {starter, _, _} = start <- start_of(call),
         true <-
           starter in @containers or (Program.file(starter) || Libraries.of(starter)) != nil or
             String.starts_with?(inspect(starter), "Horde."),
         true <- names() -- before != [] or Stores.server(pid)[:kind] == :registry do
      Settings.synchronize()
      start_on_other(pid, start, 20)
    end

    result
  end

  defp start_of({ExUnit.Callbacks, _, [spec | options]}),
    do: Supervisor.child_spec(spec, List.first(options, [])).start

  defp start_of(call), do: call

  # Retries, because an instance that the test just stopped may still be terminating on node b.
  defp start_on_other(owner, start, tries) do
    State.on_other(fn -> State.put(:booting?, true) end)
    result = State.attempt(fn -> Remote.start(State.get(:other), owner, start) end, :raised)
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

  defp names, do: Process.registered() ++ Enum.filter(:ets.all(), &is_atom/1)
end
