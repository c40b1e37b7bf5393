defmodule Netsplit.Record do
  @moduledoc "Records the calls that a project's tests make, in the VM of `mix test`."

  alias Netsplit.Patch
  alias Netsplit.Record.{Actions, Callers, Calls, Check, Fakes, Log, Modules, State, Writes}
  alias Netsplit.Record.{Plugs, Requests}

  @database_clients [
    Ecto.Adapters.SQL,
    Oban,
    Oban.Worker,
    Ash,
    Ash.CodeInterface,
    AshPhoenix.Form
  ]

  @doc "Runs before the application starts. Returns the modules that cannot be recorded."
  @spec start(%{directory: Path.t(), scratches: [map], maxSnapshotBytes: pos_integer}) :: [
          String.t()
        ]
  def start(%{directory: directory, scratches: scratches, maxSnapshotBytes: max_bytes}) do
    Log.start(directory)
    State.init(scratches, max_bytes)
    # Disable SSA optimisation: a test runs once, so it costs more time than it saves.
    System.put_env("ERL_COMPILER_OPTIONS", System.get_env("ERL_COMPILER_OPTIONS", "no_ssa_opt"))
    Application.load(:ex_unit)
    ExUnit.after_suite(&Log.log_event("suite", &1))

    repos = for %{repos: names} <- scratches, name <- names, do: Module.concat([name])
    {others, vendored} = own_and_vendored_modules(repos)

    reaching =
      Modules.transitive_callers(others ++ vendored, @database_clients ++ repos) -- vendored

    :persistent_term.put(__MODULE__, {repos, others})
    Writes.init(others, vendored, repos)
    Check.init(Enum.map(reaching, & &1.module))

    Patch.wrap(DBConnection.Holder, [handle: 4], {Calls, :statement})

    if Patch.exists?(Ecto.Adapters.SQL),
      do: Patch.wrap(Ecto.Adapters.SQL, [query: 4], {Calls, :adapter})

    if Patch.exists?(Ash), do: Actions.install()

    for repo <- repos do
      functions = Enum.filter(repo.__info__(:functions), &Modules.query?(elem(&1, 0)))
      Patch.wrap(repo, functions, {Calls, :repo})
    end

    unfollowed = Netsplit.Record.Outside.start(others)

    unwrapped =
      reaching
      |> Enum.reject(&Modules.web?/1)
      |> Task.async_stream(&wrap/1, timeout: :infinity)
      |> Enum.flat_map(fn {:ok, failed} -> failed end)

    Plugs.start(others, Enum.reject(reaching, &Modules.web?/1))
    Requests.watch_events()
    Fakes.start(others ++ vendored)
    Code.put_compiler_option(:tracers, [__MODULE__ | Code.get_compiler_option(:tracers)])
    unwrapped ++ unfollowed
  end

  defp own_and_vendored_modules(repos),
    do:
      Modules.app_modules()
      |> Enum.reject(&(&1.module in repos))
      |> Enum.split_with(&(not Modules.vendored?(&1)))

  defp wrap(%{module: module, exports: exports}) do
    functions = Enum.filter(exports, &Modules.ordinary_name?(elem(&1, 0)))
    if functions != [], do: Patch.wrap(module, functions, {Calls, :application})
    []
  rescue
    _ -> [inspect(module)]
  end

  @doc """
  Runs after the last test. Returns the public functions of modules that write or were called, the
  writes outside any logged call, the schemas' tables, and the results of `Callers` and `Fakes`.
  """
  @spec finish(map) :: %{
          functions: [map],
          writes: [map],
          tables: [String.t()],
          callers: map,
          fakes: [map]
        }
  def finish(_) do
    {repos, own} = :persistent_term.get(__MODULE__)
    matter = Enum.filter(own, &(Modules.module_writes?(&1, repos) or Log.called?(&1.module)))
    writes = Writes.all()

    tables =
      for %{module: module, exports: exports} <- own,
          {:__schema__, 1} in exports and Enum.any?(writes, &(&1.reason == :library)),
          table <- schema_tables(module),
          do: table

    functions = describe_functions(matter, repos) ++ ash_actions(own)

    %{
      functions: functions,
      writes: writes,
      tables: tables,
      callers: Callers.find(own),
      fakes: Fakes.finish()
    }
  end

  defp schema_tables(schema) do
    List.wrap(schema.__schema__(:source))
  rescue
    # The module exports `__schema__/1`, but is not an Ecto schema.
    _ -> []
  end

  @doc """
  Returns the application's modules, and the functions of those that write. Runs on a node, when
  the user wrote the calls and no tests were recorded.
  """
  @spec code(map) :: %{modules: [String.t()], functions: [map], macroModules: [String.t()]}
  def code(_) do
    repos = Netsplit.Database.Guard.repos()
    {own, _vendored} = own_and_vendored_modules(repos)
    writing = Enum.filter(own, &Modules.module_writes?(&1, repos))
    functions = describe_functions(writing, repos) ++ ash_actions(own)
    macros = Enum.map(Modules.with_macro_code(own), &inspect/1)
    %{modules: Enum.map(own, &inspect(&1.module)), functions: functions, macroModules: macros}
  end

  defp ash_actions(modules),
    do: Enum.flat_map(modules, &Netsplit.Actions.Places.non_read_actions/1)

  defp describe_functions(modules, repos) do
    modules
    |> Task.async_stream(&Modules.functions(&1, repos), timeout: :infinity)
    |> Enum.flat_map(fn {:ok, functions} -> functions end)
  end

  @doc """
  A compiler tracer that saves the modules of test files. They exist only in memory, and a replay
  needs their closures and stubs.
  """
  @spec trace(term, Macro.Env.t()) :: :ok
  def trace({:on_module, code, _}, env) do
    file = ["code", "#{env.module}.beam"]
    Log.write(file, code)
    Fakes.add_candidate(env.module, Log.path(file))
    :ok
  end

  # `mix test` disables debug info, which is needed to wrap a fake defined in a test file.
  def trace(:start, _env), do: Code.put_compiler_option(:debug_info, true)
  def trace({:remote_function, _, m, f, arity}, env), do: Plugs.wrap_if_plug({m, f, arity}, env)
  def trace(_event, _env), do: :ok
end
