defmodule MyApp.Thing.Candidate do
  @moduledoc """
  Runs a child for as long as a store keeps confirming this node's claim. Neither a blocked request
  nor a child that starts or stops slowly can delay stepping down. It needs OTP 25 or later.

  The store is a module with `claim(id)` and `release(id)`. A claim returns `{:ok, token}` or
  `{:error, :held}`; any other result counts as no reply. The times are in milliseconds:

    * `:interval` - between claims.
    * `:silence` - from sending the last confirmed claim until the child is told to stop.
    * `:shutdown` - from then until it is killed, with the linked processes that it has started.
    * `:handover` - from getting a new token until the child starts.
  """

  use GenServer
  require Logger

  @type child :: Supervisor.child_spec() | {module, term} | module

  @spec start_link(module, child, keyword, GenServer.options()) :: GenServer.on_start()
  def start_link(store, child, times, options \\ []) do
    settings = Enum.into(times, %{store: store, child: Supervisor.child_spec(child, [])})
    GenServer.start_link(__MODULE__, settings, options)
  end

  @doc "The token under which the child runs on this node, or nil."
  @spec token(module) :: term
  def token(store), do: :persistent_term.get(store, nil)

  @impl true
  def init(settings) do
    Process.flag(:trap_exit, true)
    :persistent_term.erase(settings.store)
    state = %{id: new_id(), token: nil, from: nil, until: nil, running: nil, timer: nil}
    {:ok, claim_after(Map.merge(settings, state), 0)}
  end

  @impl true
  def handle_info(:claim, state) do
    until = now() + state.silence

    {state, pause} =
      case ask(state, :claim, left(state.until || until)) do
        {:ok, token} -> {lead(%{hold(state, token) | until: until}), state.interval}
        {:error, :held} -> {step_down(state), state.interval}
        _no_reply -> {state, 1_000}
      end

    cond do
      state.until == nil -> {:noreply, claim_after(state, pause)}
      left(state.until) == 0 -> {:noreply, claim_after(step_down(state), pause)}
      true -> {:noreply, claim_after(state, min(pause, left(state.until)))}
    end
  end

  # Exiting too could stop the application. The pause gives another node its turn.
  def handle_info({:EXIT, pid, reason}, %{running: pid} = state) do
    Logger.error("#{inspect(state.store)} steps down, as its child failed: #{inspect(reason)}")
    {:noreply, claim_after(resign(state), 2 * state.interval)}
  end

  def handle_info(_other, state), do: {:noreply, state}

  # As in a deploy. The claim still holds, so the child may also use the rest of its time.
  @impl true
  def terminate(_reason, state),
    do: resign(%{state | shutdown: state.shutdown + left(state.until || now())})

  # A send on a full link suspends the sender whatever the timeout, so another process asks.
  defp ask(state, function, timeout) do
    task = Task.async(state.store, function, [state.id])
    with {:ok, reply} <- Task.yield(task, timeout) || Task.shutdown(task, :brutal_kill), do: reply
  end

  # A new token means that another node may have led in between.
  defp hold(%{token: token} = state, token), do: state
  defp hold(state, token), do: %{step_down(state) | token: token, from: now() + state.handover}

  defp lead(%{child: child} = state) do
    if state.running == nil and left(state.from) == 0 and left(state.until) > 0 do
      :persistent_term.put(state.store, state.token)
      %{state | running: spawn_link(fn -> supervise(child) end)}
    else
      state
    end
  end

  defp supervise(child) do
    case Supervisor.start_link([child], strategy: :one_for_one) do
      {:ok, _pid} -> Process.sleep(:infinity)
      {:error, reason} -> exit(reason)
    end
  end

  # With a new id, a release that arrives late cannot free the next claim.
  defp resign(state) do
    state = step_down(state)
    ask(state, :release, 3_000)
    %{state | id: new_id()}
  end

  defp step_down(state) do
    if state.running, do: stop(state.running, now() + state.shutdown)
    :persistent_term.erase(state.store)
    %{state | running: nil, token: nil, until: nil}
  end

  # Killing only a supervisor would leave its workers running if they trap exits.
  defp stop(root, deadline) do
    processes = tree(root)
    Process.exit(root, :shutdown)
    late = Enum.reject(processes, &exits_by?(&1, deadline))
    for pid <- Enum.flat_map(late, &tree/1), do: Process.exit(pid, :kill)
  end

  defp tree(pid) do
    {:links, links} = Process.info(pid, :links) || {:links, []}
    local = Enum.filter(links, &(is_pid(&1) and node(&1) == node()))
    children = Enum.filter(local, &(Process.info(&1, :parent) == {:parent, pid}))
    [pid | Enum.flat_map(children, &tree/1)]
  end

  defp exits_by?(pid, deadline) do
    monitor = Process.monitor(pid)

    receive do
      {:DOWN, ^monitor, :process, _pid, _reason} -> true
    after
      left(deadline) -> false
    end
  end

  defp claim_after(state, pause) do
    if state.timer, do: Process.cancel_timer(state.timer)
    %{state | timer: Process.send_after(self(), :claim, pause)}
  end

  defp new_id, do: "#{node()} #{Base.encode16(:crypto.strong_rand_bytes(16))}"
  defp left(deadline), do: max(deadline - now(), 0)
  defp now, do: System.monotonic_time(:millisecond)
end
