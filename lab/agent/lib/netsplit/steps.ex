defmodule Netsplit.Steps do
  @moduledoc """
  The requests of `drill --from-tests`. Node a is the VM of `mix test`, and is called home. It runs
  the suite once alone, and then single tests with some of their steps on node b.
  """

  alias Netsplit.Steps.{Declarations, Distribution, Program, Restart, Sandbox, Sharing}
  alias Netsplit.Steps.{State, Suite}

  @doc "Runs at home before the application starts. Returns what `Program.install/0` does."
  @spec install(%{directory: Path.t(), temporary: Path.t()}) :: map
  def install(%{directory: directory, temporary: temporary}) do
    System.put_env("TMPDIR", temporary)
    Netsplit.Record.Log.start(directory)
    prepare_node()
    Suite.install()
    tap(Program.install(), fn _ -> Restart.mark() end)
  end

  defp prepare_node do
    State.start()
    Sandbox.install()
    Sharing.install()
  end

  @doc "Runs on node b, which never runs a test itself."
  @spec serve(%{home: String.t(), temporary: Path.t()}) :: nil
  def serve(%{home: home, temporary: temporary}) do
    System.put_env("TMPDIR", temporary)
    prepare_node()
    State.put(:home, String.to_atom(home))
    State.put(:other, String.to_atom(home))
    Restart.mark()
    nil
  end

  @doc "Makes home a node, and returns its port."
  @spec distribute(%{name: String.t(), cookie: String.t()}) :: :inet.port_number()
  def distribute(%{name: name, cookie: cookie}) do
    Restart.stop()
    Distribution.start(String.to_atom(name), cookie)
  end

  @doc "Gives node b the code of home, since a closure runs only where its module is the same."
  @spec adopt(%{name: String.t()}) :: nil
  def adopt(%{name: name}) do
    State.put(:other, String.to_atom(name))
    program = Program.export()
    State.on_other(fn -> Program.adopt(program) end)
    nil
  end

  @doc "Restarts the application on both nodes, and runs one test. See `lab/history/steps.ts`."
  @spec trial(%{id: String.t(), placement: map}) :: map
  def trial(%{id: id, placement: placement}) do
    Restart.afresh()
    # A broadcast is lost for good if the nodes have not yet found each other's subscribers.
    Process.sleep(div(placement.pauseMs, 4))
    masters = Restart.masters()
    State.on_both(fn -> State.put(:shared, placement.shared) end)
    run = Suite.again(id, placement)
    State.on_both(fn -> State.put(:shared, []) end)
    now = Restart.masters()

    if :undefined in now or (now != masters and placement[:restartAt] == nil),
      do: %{run | spoiled: "the application stopped during the test"},
      else: run
  end

  @spec stores(map) :: [map]
  def stores(_), do: Declarations.all()

  @spec finish(map) :: nil
  def finish(_), do: Suite.finish()
end
