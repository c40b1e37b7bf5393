defmodule Netsplit.Steps.Remote do
  @moduledoc """
  Two-way calls between a test process and its proxy on node b. A process that awaits a reply also
  serves calls, so the proxy's queries run in the test process, which owns the sandbox and the
  mocks.
  """

  alias Netsplit.Regexes
  alias Netsplit.Steps.State

  @caller_key {__MODULE__, :caller}
  @proxy_key {__MODULE__, :deputy}

  @doc "Runs a function in `pid`, which must be waiting for this module's requests."
  @spec run_in(pid, (() -> result)) :: result when result: term
  def run_in(pid, function) do
    monitor = Process.monitor(pid)
    send(pid, {__MODULE__, self(), monitor, function})
    await(monitor)
  end

  defp await(monitor) do
    receive do
      {__MODULE__, from, tag, function} ->
        send(from, {tag, capture_outcome(from, function)})
        await(monitor)

      {^monitor, outcome} ->
        Process.demonitor(monitor, [:flush])
        outcome.()

      {:DOWN, ^monitor, _, _, reason} ->
        exit(reason)
    end
  end

  defp capture_outcome(from, function) do
    outer = Process.put(@caller_key, from)

    try do
      value = function.()
      fn -> Regexes.localize(value) end
    catch
      kind, reason ->
        stack = __STACKTRACE__
        reason = explain_here(reason, stack)
        fn -> :erlang.raise(kind, reason, stack) end
    after
      Process.put(@caller_key, outer)
    end
  end

  # On the pid's own node, the error's text would blame another argument.
  defp explain_here(:badarg, [{:erlang, function, _, _} | _] = stack)
       when function in [:process_info, :is_process_alive],
       do: Exception.normalize(:error, :badarg, stack)

  defp explain_here(reason, _stack), do: reason

  @doc """
  Runs a function on node a, in the waiting test process. If none is waiting, as for a LiveView,
  uses a new process with the test in its `$callers`.
  """
  @spec run_in_test_process((() -> result)) :: result when result: term
  def run_in_test_process(function) do
    if State.home?(),
      do: function.(),
      else:
        run_in(Process.get(@caller_key) || Node.spawn(State.home(), &serve_one_call/0), function)
  end

  defp serve_one_call do
    Process.put(:"$callers", [State.get(:tester)])

    receive do:
              ({__MODULE__, from, tag, function} ->
                 send(from, {tag, capture_outcome(from, function)}))
  end

  @doc "Runs a function of the test on a node, with the test's process dictionary."
  @spec run_on_node(node, (() -> result)) :: result when result: term
  def run_on_node(node, function) when node == node(), do: function.()

  def run_on_node(node, function) do
    entries = transferable_dictionary()

    {value, entries} =
      run_in(ensure_proxy(node), fn ->
        put_dictionary(entries)
        value = function.()
        {value, transferable_dictionary()}
      end)

    put_dictionary(entries)
    value
  end

  defp transferable_dictionary do
    Enum.reject(Process.get(), fn
      {{owner, _}, _} -> owner in [__MODULE__, Ecto.Adapters.SQL]
      {key, _} -> key in [:"$callers", :"$ancestors", :"$initial_call"]
    end)
  end

  defp put_dictionary(entries) do
    for {key, _} <- transferable_dictionary(), do: Process.delete(key)
    for {key, value} <- entries, do: Process.put(key, Regexes.localize(value))
  end

  defp ensure_proxy(node) do
    with nil <- Process.get(@proxy_key) do
      test = self()

      tap(
        Node.spawn(node, fn -> proxy_loop(test, Process.monitor(test)) end),
        &Process.put(@proxy_key, &1)
      )
    end
  end

  # The reply goes through the proxy's own mailbox, so that messages the step sent to `self()`
  # reach the test first and `assert_received` finds them.
  @spec proxy_loop(pid, reference) :: no_return
  defp proxy_loop(test, monitor) do
    receive do
      {__MODULE__, from, tag, function} -> send(self(), {tag, capture_outcome(from, function)})
      {:DOWN, ^monitor, _, _, _} -> exit(:shutdown)
      message -> send(test, message)
    end

    proxy_loop(test, monitor)
  end

  @doc "Runs `Process.info/2` on the pid's node, for libraries that inspect their `$callers`."
  @spec call(module, atom, list) :: term
  def call(module, function, [pid | _] = arguments),
    do: State.on(node(pid), fn -> apply(module, function, arguments) end)

  @doc "Starts a linked process on a node, which lives as long as `owner`."
  @spec start(node, pid, {module, atom, list}) :: term
  def start(node, owner, {module, function, arguments}) do
    parent =
      Node.spawn(node, fn ->
        Process.flag(:trap_exit, true)
        monitor = Process.monitor(owner)

        receive do:
                  ({__MODULE__, from, tag, start} ->
                     send(from, {tag, capture_outcome(from, start)}))

        receive do: ({:DOWN, ^monitor, _, _, _} -> exit(:shutdown))
      end)

    run_in(parent, fn -> apply(module, function, Regexes.localize(arguments)) end)
  end
end
