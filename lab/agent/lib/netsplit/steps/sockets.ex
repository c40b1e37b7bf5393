defmodule Netsplit.Steps.Sockets do
  @moduledoc """
  Starts a LiveView or channel process on its step's node. The test client stays on node a.
  """

  alias Netsplit.Steps.{Journal, Remote, State}

  @spec test_client_modules() :: [module]
  def test_client_modules, do: [Phoenix.LiveViewTest.ClientProxy, Phoenix.ChannelTest]

  @spec start_child_call?(mfa) :: boolean
  def start_child_call?(call), do: call == {Supervisor, :start_child, 2}

  @spec call(Supervisor, :start_child, list) :: term
  def call(Supervisor, :start_child, [supervisor, spec]) do
    # A client process is one connection, so nested views start on the same node as their parent.
    index =
      if self() == State.get(:tester),
        do: Journal.current_step_index(),
        else: Process.get(__MODULE__, Journal.current_step_index())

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
  @spec opening_step_index(term) :: integer | nil
  def opening_step_index(%{proxy: {_, _, pid}}), do: State.get({:test, {:socket, pid}})
  def opening_step_index(%{channel_pid: pid}), do: State.get({:test, {:socket, pid}})
  def opening_step_index(%{view: view}), do: opening_step_index(view)
  def opening_step_index(_other), do: nil
end
