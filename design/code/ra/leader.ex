defmodule MyApp.Thing do
  @moduledoc """
  Runs a child on the one node that a majority has elected.

      {MyApp.Thing, MyApp.Nightly}

  The lease lasts 30 seconds and is renewed every three. A holder that gets no reply for ten
  seconds stops its child, and kills it after ten more: before another node gets the lease. A node
  whose child keeps crashing gives up the lease, and competes again.
  An OS command that the child has started is not stopped with it.

  A paused VM does not notice the expiry and continues when it resumes. So send `fence/0` with
  each write: it increases with each holder, and the resource can reject a smaller one.
  """

  alias MyApp.Thing.Candidate
  alias MyApp.Thing.Raft

  @granted 30_000
  # `:silence` and `:shutdown` together must stay well below `@granted`.
  @times [interval: 3_000, silence: 10_000, shutdown: 10_000, handover: 0]

  @spec child_spec(Candidate.child()) :: Supervisor.child_spec()
  def child_spec(child),
    do: %{id: __MODULE__, start: {__MODULE__, :start_link, [child]}, shutdown: :infinity}

  @doc "Competes for the lease, and runs `child` while this node holds it."
  @spec start_link(Candidate.child()) :: GenServer.on_start()
  def start_link(child), do: Candidate.start_link(__MODULE__, child, @times, name: __MODULE__)

  @doc "This holder's fencing token, or nil on a node that does not hold the lease."
  def fence, do: Candidate.token(__MODULE__)

  @doc false
  @spec claim(String.t()) :: {:ok, pos_integer} | {:error, term}
  def claim(id), do: Raft.command({id, System.unique_integer()}, {:take, id}, 1)

  @doc false
  @spec release(String.t()) :: :ok | {:error, term}
  def release(id), do: Raft.command({id, :leave}, {:leave, id}, 1)

  # Called by `MyApp.Thing.Machine` on each member. `now` is the time of its leader.

  @doc false
  def new, do: %{id: nil, until: 0, fence: 0}

  # A restart replays the log, and refusing a logged command stops the group. So once deployed, put
  # a new rule in the calling function, or in a new command if it needs the state.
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
