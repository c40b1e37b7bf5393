defmodule Netsplit.Steps.Suite do
  @moduledoc "Hooks into ExUnit to record each test, and reruns single tests."

  alias Netsplit.{Control, Patch}
  alias Netsplit.Record.Modules
  alias Netsplit.Steps.{Failures, Journal, Program, Settings, State}

  @compile {:no_warn_undefined, [ExUnit, ExUnit.Server]}
  # `ExUnit.Server.add_module/2` came with `parameterize:`, in Elixir 1.18.
  @dialyzer {:no_missing_calls, run: 2}

  # A message from the other node takes longer than ExUnit's default allows on a busy machine.
  @receive_timeout 300

  @spec install() :: :ok
  def install do
    Application.load(:ex_unit)
    hook = {__MODULE__, :hook}
    Patch.replace(ExUnit, [async_run: 0, await_run: 1], hook)
    Patch.replace(ExUnit.EventManager, [test_started: 2, test_finished: 2], hook)
    Patch.replace(ExUnit.OnExitHandler, [register: 1], hook)
  end

  # No test starts until all files are compiled and relinked.
  @doc false
  @spec hook(atom, list, function) :: term
  def hook(:async_run, [], _original) do
    # Set the timeout now, because some macros read it while the tests compile.
    State.put(
      :receive_timeout,
      max(Application.get_env(:ex_unit, :assert_receive_timeout), @receive_timeout)
    )

    Application.put_env(:ex_unit, :assert_receive_timeout, State.get(:receive_timeout))
    # Keep the task alive: Elixir 1.14's compiler would mistake its exit for a finished file.
    Task.async(fn -> receive do: (:compiled -> :ok) end)
  end

  def hook(:await_run, [task], _original) do
    send(task.pid, :compiled)
    Task.await(task, :infinity)
    Program.relink_tests()
    Settings.save_helper_settings()
    # Defer the `after_suite` callbacks, which would clean up things that the reruns need.
    callbacks = Application.get_env(:ex_unit, :after_suite, [])
    Application.put_env(:ex_unit, :after_suite, [])
    Control.pause(:suite_ready, nil)
    # Exempt this process: in an umbrella, Mix continues with the next app and takes a lock over
    # TCP.
    Netsplit.Fence.exempt_process()
    tap(ExUnit.run(), &State.put({:after_suite, File.cwd!()}, {callbacks, &1}))
  end

  def hook(name, arguments, original) do
    handle_ex_unit_event(name, List.last(arguments))
    apply(original, arguments)
  end

  defp handle_ex_unit_event(:register, pid), do: State.put(:tester, pid)

  defp handle_ex_unit_event(:test_started, _test) do
    Journal.open()
    patcher = State.get(:patcher)

    meck? =
      :erlang.module_loaded(:meck) and
        Enum.any?(Process.registered(), &String.ends_with?("#{&1}", "_meck"))

    if meck? or (patcher != nil and Process.alive?(patcher)),
      do: Journal.invalidate_run("its setup replaces code on one node only")
  end

  defp handle_ex_unit_event(:test_finished, %{state: state, tags: tags} = test) do
    journal = Journal.close()

    if state == nil or elem(state, 0) in [:failed, :invalid] do
      id = Netsplit.TestResults.id(test)
      parameters = Map.get(test, :parameters, %{})
      name = String.replace_prefix(Atom.to_string(test.name), "test ", "")
      name = if parameters == %{}, do: name, else: "#{name} with #{inspect(parameters)}"
      about = %{id: id, name: name, path: Modules.relative_path(tags.file), line: tags.line}
      failure = Failures.describe(state, test.module)
      run = Map.merge(journal, %{test: about, failure: failure, isOneNode: !!tags[:one_node]})
      State.put_new({:known, id}, {test.module, test.name, parameters, File.cwd!()})
      if State.second_node_joined?(), do: State.put(:run, run), else: Control.emit(:test_ran, run)
    end
  end

  @spec rerun(String.t(), map) :: map
  def rerun(id, placement) do
    {module, name, parameters, directory} = State.get({:known, id})

    State.put(:placement, placement)
    real = Netsplit.Files.real(directory)
    State.on_both(fn -> File.cd!(Netsplit.Files.layout().tree <> real) end)

    ExUnit.configure(
      only_test_ids: MapSet.new([{module, name}]),
      include: [],
      exclude: [],
      formatters: [],
      failures_manifest_file: nil,
      failures_manifest_path: nil,
      assert_receive_timeout: max(State.get(:receive_timeout), placement.pauseMs)
    )

    run(module, parameters)
    List.last(State.take(:run)) || raise("ExUnit did not run #{id} again.")
  end

  defp run(module, parameters) when parameters == %{}, do: ExUnit.run([module])

  # `only_test_ids` cannot select one set of parameters.
  defp run(module, parameters) do
    config = %{module.__ex_unit__(:config) | parameterize: [parameters]}
    ExUnit.Server.add_module(module, config)
    ExUnit.run()
  end

  @spec finish() :: nil
  def finish do
    for {callbacks, result} <- State.take({:after_suite, :_}),
        callback <- callbacks,
        do: State.try_or_default(fn -> callback.(result) end)

    nil
  end
end
