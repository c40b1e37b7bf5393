defmodule MyApp.Thing do
  @moduledoc """
  Runs a child on the one node that a majority has elected.

      {MyApp.Thing, MyApp.Nightly}

  The lease lasts 30 seconds and is renewed every three. A holder that gets no reply for ten
  seconds stops its child, long before another node gets the lease.

  A paused VM does not notice the expiry and continues when it resumes. So send `fence/0` with
  each write: it increases with each holder, and the resource can reject a smaller one.
  """

  use GenServer
  alias MyApp.Thing.Raft

  @granted 30_000
  @silence 10_000
  @renew 3_000

  def start_link(child), do: GenServer.start_link(__MODULE__, child, name: __MODULE__)

  @doc "This holder's fencing token, or nil on a node that does not hold the lease."
  def fence, do: :persistent_term.get(__MODULE__, nil)

  @impl true
  def init(child) do
    Process.flag(:trap_exit, true)
    :persistent_term.erase(__MODULE__)
    {:ok, %{child: child, id: :crypto.strong_rand_bytes(16), heard: nil, pid: nil}, 0}
  end

  @impl true
  def handle_info({:EXIT, pid, reason}, %{pid: pid} = state), do: {:stop, reason, state}

  def handle_info(:timeout, state) do
    now = System.monotonic_time(:millisecond)

    case Raft.command({state.id, now}, {:take, state.id}, 1) do
      {:ok, fence} -> {:noreply, lead(%{state | heard: now}, fence), @renew}
      {:error, :held} -> {:noreply, step_down(state), @renew}
      {:error, :unknown} when now - state.heard < @silence -> {:noreply, state, @renew}
      {:error, :unknown} -> {:noreply, step_down(state), @renew}
    end
  end

  @impl true
  def terminate(_reason, state) do
    step_down(state)
    # On shutdown, as in a deploy, other nodes can take over without waiting.
    Raft.command({state.id, :leave}, {:leave, state.id}, 1)
  end

  defp lead(%{pid: nil} = state, fence) do
    :persistent_term.put(__MODULE__, fence)
    {:ok, pid} = Supervisor.start_link([state.child], strategy: :one_for_one)
    %{state | pid: pid}
  end

  # A new token means that the lease ran out in between, as during a pause.
  defp lead(state, fence) do
    if fence == fence(), do: state, else: lead(step_down(state), fence)
  end

  defp step_down(%{pid: nil} = state), do: state

  defp step_down(state) do
    Process.unlink(state.pid)
    Supervisor.stop(state.pid)
    :persistent_term.erase(__MODULE__)
    %{state | pid: nil}
  end

  # Called by `MyApp.Thing.Machine` on each member. `now` is the time of its leader.

  @doc false
  def new, do: %{id: nil, until: 0, fence: 0}

  @doc false
  def change({:take, id}, now, %{id: id} = state),
    do: {%{state | until: now + @granted}, {:ok, state.fence}}

  def change({:leave, id}, _now, %{id: id} = state), do: {%{state | id: nil, until: 0}, :ok}
  def change({:leave, _id}, _now, state), do: {state, :ok}

  def change({:take, _id}, now, %{until: until} = state) when now < until,
    do: {state, {:error, :held}}

  def change({:take, id}, now, state),
    do: {%{id: id, until: now + @granted, fence: state.fence + 1}, {:ok, state.fence + 1}}
end
