defmodule Netsplit.Record do
  @moduledoc "Records the calls that a project's tests make, in the VM of `mix test`."

  alias Netsplit.Patch
  alias Netsplit.Record.{Calls, Check, Log, Modules, State}

  @doc "Runs before the application starts. Returns the modules that cannot be recorded."
  @spec start(%{directory: Path.t(), scratches: [map], maxSnapshotBytes: pos_integer}) :: [
          String.t()
        ]
  def start(%{directory: directory, scratches: scratches, maxSnapshotBytes: max_bytes}) do
    Log.start(directory)
    State.init(scratches, max_bytes)
    Code.put_compiler_option(:tracers, [__MODULE__ | Code.get_compiler_option(:tracers)])
    Application.load(:ex_unit)
    ExUnit.after_suite(&Log.event("suite", &1))

    repos = for %{repos: names} <- scratches, name <- names, do: Module.concat([name])
    others = Enum.reject(Modules.own(), &(&1.module in repos))
    reaching = Modules.reaching(others, [Ecto.Adapters.SQL, Oban | repos])
    :persistent_term.put(__MODULE__, {repos, reaching})
    Check.init(Enum.map(reaching, & &1.module))

    Patch.wrap(DBConnection.Holder, [handle: 4], {Calls, :statement})

    for repo <- repos do
      functions = Enum.filter(repo.__info__(:functions), &Modules.query?(elem(&1, 0)))
      Patch.wrap(repo, functions, {Calls, :repo})
    end

    reaching
    |> Enum.reject(&Modules.web?/1)
    |> Task.async_stream(&wrap/1, timeout: :infinity)
    |> Enum.flat_map(fn {:ok, failed} -> failed end)
  end

  defp wrap(%{module: module, exports: exports}) do
    functions = Enum.filter(exports, &Modules.plain?(elem(&1, 0)))
    if functions != [], do: Patch.wrap(module, functions, {Calls, :application})
    []
  rescue
    _ -> [inspect(module)]
  end

  @doc "Runs after the last test. Returns the public functions of the modules that matter."
  @spec functions(map) :: [map]
  def functions(_) do
    {repos, reaching} = :persistent_term.get(__MODULE__)

    reaching
    |> Enum.filter(&(Modules.writes?(&1, repos) or Log.called?(&1.module)))
    |> Task.async_stream(&Modules.functions(&1, repos), timeout: :infinity)
    |> Enum.flat_map(fn {:ok, functions} -> functions end)
  end

  @doc "Returns the one value of a query, before the application starts."
  @spec query(%{repo: String.t(), sql: String.t()}) :: String.t()
  def query(%{repo: repo, sql: sql}) do
    query = & &1.query!(sql, [], log: false)
    %{rows: [[value]]} = Netsplit.Database.with_repo(Module.concat([repo]), query)
    value
  end

  @doc "A compiler tracer. Closures and stubs of test files exist only in memory, and a replay needs them."
  @spec trace(term, Macro.Env.t()) :: :ok
  def trace({:on_module, code, _}, env), do: Log.write(["code", "#{env.module}.beam"], code)
  def trace(_event, _env), do: :ok
end
