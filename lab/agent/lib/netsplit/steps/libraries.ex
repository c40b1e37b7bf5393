defmodule Netsplit.Steps.Libraries do
  @moduledoc """
  Finds dependencies that keep state for the application, such as caches and rate limiters, by
  whether they can write to a table or counter. A call to one is a write if it made such a write.
  """

  alias Netsplit.{Cache, Rewrite}
  alias Netsplit.Steps.{State, Stores}

  # These libraries and their extensions are ignored: their tables are internal or replicated.
  @ignored_libraries ~w(phoenix ecto db_connection postgrex myxql exqlite telemetry opentelemetry prom_ex peep
             oban ash spark reactor absinthe gettext ex_cldr tzdata tz timex sentry appsignal swoosh
             bamboo req finch mint hackney httpoison tesla ex_aws bandit thousand_island cowboy ranch
             plug_cowboy plug_crypto websock nimble mox meck mimic jose joken guardian cloak redix credo
             horde delta_crdt syn swarm libcluster libring ra khepri memento logger)

  @doc "Registers the modules of stateful dependencies, and returns the modules that write."
  @spec install() :: [module]
  def install do
    names = Mix.Project.deps_apps() -- [:plug | Netsplit.Node.project().applications]

    libraries =
      for name <- names,
          not String.starts_with?("#{name}_", Enum.map(@ignored_libraries, &"#{&1}_")) do
        Application.load(name)
        {name, writing_modules(name)}
      end

    for {name, _} <- libraries,
        needed = [name | Application.spec(name, :applications) || []],
        keeper = Enum.find(needed, &(libraries[&1] not in [nil, []])),
        module <- modules(name),
        do: State.put({:program, {:library, module}}, keeper)

    Enum.concat(Keyword.values(libraries))
  end

  defp modules(name), do: Application.spec(name, :modules) || []

  defp writing_modules(name) do
    file = &Path.join([Mix.Project.build_path(), "lib/#{name}/ebin/#{&1}.beam"])
    stamp = {Cache.files_fingerprint(Enum.map(modules(name), file)), Stores.module_info(:md5)}

    Cache.fetch("#{name}.writers", stamp, fn ->
      for module <- modules(name),
          {:ok, beam} <- [File.read(file.(module))],
          imports = Rewrite.imports(beam),
          Enum.any?(imports, &write?/1) and {:erlang, :load_nif, 2} not in imports,
          do: module
    end)
  end

  @doc "Returns the stateful dependency that the module belongs to or relies on, or nil."
  @spec stateful_dependency(module) :: atom
  def stateful_dependency(module), do: State.get({:program, {:library, module}})

  @spec stateful_modules() :: [module]
  def stateful_modules, do: Enum.concat(:ets.match(State, {{:program, {:library, :"$1"}}, :_}))

  @spec write?(mfa) :: boolean
  def write?({module, function, _}),
    do: module in [:ets, :dets, :atomics, :counters] and Stores.write?(function)

  @spec write_count() :: non_neg_integer
  def write_count, do: State.get(:library_writes, 0)

  @spec call(module, atom, list) :: term
  def call(module, function, arguments) do
    State.increment(:library_writes)
    apply(module, function, arguments)
  end
end
