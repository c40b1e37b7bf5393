defmodule Netsplit.Steps.Sockets do
  @moduledoc """
  Starts a LiveView or channel process on its step's node. The test client stays on node a.
  """

  alias Netsplit.Steps.{Journal, Remote, State}

  @spec clients() :: [module]
  def clients, do: [Phoenix.LiveViewTest.ClientProxy, Phoenix.ChannelTest]

  @spec start?(mfa) :: boolean
  def start?(call), do: call == {Supervisor, :start_child, 2}

  @spec call(Supervisor, :start_child, list) :: term
  def call(Supervisor, :start_child, [supervisor, spec]) do
    # A client process is one connection, so nested views start on the same node as their parent.
    index =
      if self() == State.get(:tester),
        do: Journal.index(),
        else: Process.get(__MODULE__, Journal.index())

    Process.put(__MODULE__, index)
    State.put({:test, {:socket, self()}}, index)

    # Use `:brutal_kill` on node b. The supervisor is not the parent there, so a process that
    # traps exits would ignore its shutdown signal.
    spec =
      if Journal.step(index)[:node] == :b,
        do:
          Map.merge(spec, %{
            start: {__MODULE__, :start_link, [spec.start]},
            shutdown: :brutal_kill
          }),
        else: spec

    with {:ok, pid} <- Supervisor.start_child(supervisor, spec) do
      State.put({:test, {:socket, pid}}, index)
      {:ok, pid}
    end
  end

  @doc false
  @spec start_link({module, atom, list}) :: term
  def start_link(start) do
    with {:ok, pid} <- Remote.start(State.get(:other), self(), start) do
      Process.link(pid)
      {:ok, pid}
    end
  end

  @doc "The index of the step that opened the socket of a view, an element, an upload or a channel."
  @spec opened_at(term) :: integer | nil
  def opened_at(%{proxy: {_, _, pid}}), do: State.get({:test, {:socket, pid}})
  def opened_at(%{channel_pid: pid}), do: State.get({:test, {:socket, pid}})
  def opened_at(%{view: view}), do: opened_at(view)
  def opened_at(_other), do: nil
end
