defmodule Netsplit.Steps.Sockets do
  @moduledoc "Starts the process of a LiveView or a channel on the node of its step. Its client stays at home."

  alias Netsplit.Steps.{Journal, Remote, State}

  @spec clients() :: [module]
  def clients, do: [Phoenix.LiveViewTest.ClientProxy, Phoenix.ChannelTest]

  @spec start?(mfa) :: boolean
  def start?(call), do: call == {Supervisor, :start_child, 2}

  @spec call(Supervisor, :start_child, list) :: term
  def call(Supervisor, :start_child, [supervisor, spec]) do
    # A client process stands for one connection, which a view's children share.
    index =
      if self() == State.get(:tester),
        do: Journal.index(),
        else: Process.get(__MODULE__, Journal.index())

    Process.put(__MODULE__, index)
    State.put({:test, {:socket, self()}}, index)

    # The supervisor is not its parent there, so a process that traps exits would ignore a shutdown.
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
