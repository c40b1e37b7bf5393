defmodule Netsplit.Steps do
  @moduledoc """
  Handles the requests of `drill --from-tests`. Node a, called home, is the VM of `mix test`. It
  first runs the whole suite alone, then reruns single tests with some of their steps on node b.
  """

  alias Netsplit.Steps.{Declarations, Distribution, Failures, Program, Restart, Sandbox}
  alias Netsplit.Steps.{Sharing, State, Suite}

  @doc "Sets up node a before the application starts. Returns the result of `Program.install/0`."
  @spec install(%{directory: Path.t()}) :: map
  def install(%{directory: directory}) do
    Netsplit.Record.Log.start(directory)
    prepare_node()
    Suite.install()
    tap(Program.install(), fn _ -> Restart.save_initial_node_state() end)
  end

  defp prepare_node do
    State.start()
    Sandbox.install()
    Sharing.install()
  end

  @doc "Sets up node b, which runs steps for node a but no tests of its own."
  @spec serve(%{home: String.t(), temporary: Path.t()}) :: nil
  def serve(%{home: home, temporary: temporary}) do
    System.put_env("TMPDIR", temporary)
    prepare_node()
    State.put(:home, String.to_atom(home))
    State.put(:other, String.to_atom(home))
    Restart.save_initial_node_state()
    nil
  end

  @doc "Starts Erlang distribution on node a, and returns its port."
  @spec distribute(%{name: String.t(), cookie: String.t()}) :: :inet.port_number()
  def distribute(%{name: name, cookie: cookie}) do
    Restart.stop()
    Distribution.start(String.to_atom(name), cookie)
  end

  @doc "Copies node a's code to node b, since a closure needs an identical module to run."
  @spec adopt(%{name: String.t()}) :: nil
  def adopt(%{name: name}) do
    State.put(:other, String.to_atom(name))
    program = Program.export()
    State.on_other(fn -> Program.load_exported(program) end)
    nil
  end

  @doc "Restarts the application on both nodes, and runs one test. See `lab/history/steps.ts`."
  @spec trial(%{id: String.t(), placement: map}) :: map
  def trial(%{id: id, placement: placement}) do
    Restart.restart_clean()
    State.on_both(&Failures.watch_crashes/0)
    # A broadcast is lost for good if the nodes have not yet found each other's subscribers.
    Process.sleep(div(placement.pauseMs, 4))
    masters = Restart.application_masters()
    State.on_both(fn -> State.put(:per_node, Map.get(placement, :perNode, [])) end)
    State.on_both(fn -> State.put(:shared, placement.shared) end)
    run = Suite.rerun(id, placement)
    State.on_both(fn -> State.put(:shared, []) end)
    now = Restart.application_masters()

    stopped? = :undefined in now or (now != masters and placement[:restartAt] == nil)

    # If crashes stopped the application, they are the result.
    if stopped? and (run.crashes == [] or run.failure == nil),
      do: %{run | spoiled: "the application stopped during the test"},
      else: run
  end

  @spec stores(map) :: [map]
  def stores(_), do: Declarations.all()

  @spec finish(map) :: nil
  def finish(_), do: Suite.finish()
end
