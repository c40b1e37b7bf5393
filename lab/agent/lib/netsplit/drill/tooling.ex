defmodule Netsplit.Drill.Tooling do
  @moduledoc "Recognises the names of dependencies that production does not have."

  alias Netsplit.Drill.Places

  # These serve only tests, however a project declares them.
  @test_libraries [:mox, :hammox, :mimic, :meck, :bypass]

  @doc "The direct dependencies of the current Mix project."
  @spec declared() :: [%{name: atom, isTooling: boolean}]
  def declared do
    for dependency <- Mix.Project.config()[:deps] || [] do
      options = elem(dependency, tuple_size(dependency) - 1)
      only = if is_list(options), do: List.wrap(options[:only]), else: []
      %{name: elem(dependency, 0), isTooling: only != [] and only -- [:dev, :test] == []}
    end
  end

  @doc "Takes the results of `declared/0` for the project and its umbrella children."
  @spec put_declared([%{name: String.t(), isTooling: boolean}]) :: :ok
  def put_declared(dependencies), do: :persistent_term.put(__MODULE__, dependencies)

  @doc "Whether a name is in the namespace of such a dependency, as `Mox.Server` is."
  @spec name?(term) :: boolean
  def name?(name) when is_tuple(name) and name != {}, do: name?(elem(name, 0))

  def name?(name) when is_atom(name) do
    [namespace | _] = String.split(inspect(name), ".")

    not Places.user_module?(name) and
      Enum.any?(applications(), fn application ->
        name == application or Macro.camelize(Atom.to_string(application)) == namespace or
          name in (Application.spec(application, :modules) || [])
      end)
  end

  def name?(_name), do: false

  # Cached in the process dictionary, until more applications are loaded.
  defp applications do
    key = {__MODULE__, :ets.info(:ac_tab, :size)}

    with nil <- Process.get(key) do
      {tools, others} = Enum.split_with(:persistent_term.get(__MODULE__, []), & &1.isTooling)
      found = @test_libraries ++ (with_dependencies(tools) -- with_dependencies(others))
      tap(found, &Process.put(key, &1))
    end
  end

  # The project's own applications list their test dependencies too, so they are not followed.
  defp with_dependencies(declared) do
    own = Netsplit.Node.project().applications
    names = Enum.map(declared, &String.to_atom(&1.name))
    Enum.reduce(names, own, &Netsplit.Node.with_dependencies/2) -- own
  end
end
