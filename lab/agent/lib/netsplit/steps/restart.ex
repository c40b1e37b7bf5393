defmodule Netsplit.Steps.Restart do
  @moduledoc """
  Clears the application's in-memory state by restarting it and the libraries it wrote to. The
  VMs, the Repos and the processes started by `test_helper.exs` keep running.
  """

  alias Netsplit.Steps.{Journal, Settings, Sharing, State}

  @spec save_initial_node_state() :: true
  def save_initial_node_state do
    :erlang.system_flag(:backtrace_depth, 24)
    Netsplit.Node.mark()
    Settings.save_baseline()
  end

  @doc "Registers a cleanup call for state that would survive a restart, such as a file."
  @spec register_cleanup(Sharing.call()) :: true
  def register_cleanup({module, _, _} = call), do: State.put({:undo, module == :file, call}, call)

  @doc """
  Records what a restart must clear after this write. If the store is shared, a rolling restart
  replays `call` to restore it.
  """
  @spec note_write(Journal.store(), Sharing.call() | nil) :: term
  def note_write(store, call) do
    if store[:library], do: State.put({:library, store.library}, store.library)

    with {:persistent_term, :put, [key, _]} <- call,
         do: register_cleanup({:persistent_term, :erase, [key]})

    with {Application, _, [app, key | _]} <- call,
         do: State.put({:own_setting, {:env, app, key}}, true)

    if call && Sharing.shared?(store),
      do: State.at_home(fn -> State.put({:test, {:redo, State.increment(:redo)}}, call) end)
  end

  @spec restart_clean() :: true
  def restart_clean do
    Settings.synchronize()
    State.take({:test, :_})
    for node <- Enum.reverse(State.nodes()), do: State.on(node, &stop/0)
    State.on_both(fn -> replay(State.take({:undo, true, :_})) end)
    State.on_both(&start/0)
    Settings.restore()
  end

  @doc "Restarts the application on each node in turn, during a test. Files are kept."
  @spec rolling_restart(non_neg_integer) :: term
  def rolling_restart(pause) do
    Settings.synchronize()
    shared = State.get(:shared)
    State.on_both(fn -> State.put(:shared, []) end)

    for node <- State.nodes() do
      Process.sleep(pause)
      State.on(node, fn -> with :ok <- stop(), do: start() end)
    end

    Process.sleep(pause)
    Settings.restore()

    for {:ok, pid} when is_pid(pid) <- replay(State.take({:test, {:redo, :_}})),
        do: register_cleanup({Process, :exit, [pid, :kill]})

    State.on_both(fn -> State.put(:shared, shared) end)
  rescue
    error ->
      Journal.invalidate_run(
        "the application did not restart: #{Netsplit.Drill.Text.one_line(Exception.message(error))}"
      )
  end

  @spec stop() :: :ok
  def stop do
    Netsplit.Node.stop(%{only: applications() ++ State.all({:library, :_})})
    State.take({:inside, :_})
    replay(State.take({:undo, false, :_}))
    :ok
  end

  defp start do
    State.put(:booting?, true)
    Netsplit.Node.start(%{})
    State.put(:booting?, false)
  end

  defp replay(calls),
    do: Enum.map(calls, fn {m, f, a} -> State.try_or_default(fn -> apply(m, f, a) end) end)

  @doc "Returns the application master of each of the project's applications, on each node."
  @spec application_masters() :: [pid | :undefined]
  def application_masters do
    names = Enum.filter(applications(), &(Application.spec(&1, :mod) != []))
    Enum.concat(State.on_both(fn -> Enum.map(names, &:application_controller.get_master/1) end))
  end

  defp applications, do: Netsplit.Node.project().applications
end
