defmodule Netsplit.Race.Instrument do
  @moduledoc "Loads the project's modules with their pauses. What is rewritten is cached between runs."

  alias Netsplit.Race.{Operations, Pause, Rewrite}

  @doc """
  Rewrites the user's applications, the dependencies in `dependencies` and DBConnection.
  Returns the modules that need pauses but cannot get them.
  """
  @spec load(%{dependencies: [String.t()]}) :: [map]
  def load(%{dependencies: dependencies}) do
    own = Netsplit.Node.modules()

    others =
      for ebin <- dependencies,
          file <- File.ls!(ebin),
          Path.extname(file) == ".beam",
          do: String.to_atom(Path.rootname(file))

    beams =
      for module <- own ++ others, {_, _, _} = beam <- [:code.get_object_code(module)], do: beam

    # A repo is left alone: its frames say nothing, and the database guard may have wrapped it.
    # So is a module that only forwards to one.
    facades = Netsplit.Record.Facades.find(for beam <- beams, do: {elem(beam, 0), exports(beam)})
    repo? = &(exports?(&1, {:__adapter__, 0}) or is_map_key(facades, elem(&1, 0)))
    {repos, beams} = Enum.split_with(beams, repo?)
    repos = repos |> Enum.map(&elem(&1, 0)) |> Enum.sort()
    beams = Enum.reject(beams, &exports?(&1, {:__protocol__, 1}))
    Pause.put(:repos, repos)
    own = MapSet.new(own)
    for {module, beam, _} <- beams, do: put_source(module, beam, module in own)
    load_db_connection()

    beams
    |> Task.async_stream(&install(&1, repos, fn beam -> Rewrite.module(beam, repos) end),
      timeout: :infinity
    )
    |> Enum.flat_map(fn
      {:ok, {:error, module, reason}} -> [%{module: inspect(module), reason: reason}]
      {:ok, :ok} -> []
    end)
    |> tap(fn _ -> Netsplit.Actions.Places.install() end)
  end

  @doc "Makes the original of a rewritten module its old code, so that closures made from it can run."
  @spec keep_original(module) :: term
  def keep_original(module) do
    with {_, _} <- Pause.get({:source, module}, nil),
         {_, beam, path} = original <- :code.get_object_code(module) do
      repos = Pause.get(:repos, [])
      :code.purge(module)
      {:module, _} = :code.load_binary(module, path, beam)
      install(original, repos, &Rewrite.module(&1, repos))
    end
  end

  @doc "The project's modules whose source is `file`."
  @spec compiled_from(Path.t()) :: [module]
  def compiled_from(file),
    do: Enum.filter(Netsplit.Node.modules(), &match?({^file, _}, Pause.get({:source, &1}, nil)))

  @doc "The code of an edited module with its pauses. It is not cached. Raises if it cannot get them."
  @spec with_pauses(module, binary) :: binary
  def with_pauses(module, beam) do
    case Rewrite.module(beam, Pause.get(:repos, [])) do
      {:ok, code} ->
        code

      :unchanged ->
        beam

      {:error, reason} ->
        # A module with a NIF had no pauses before the edit either, which the report says.
        if Netsplit.Rewrite.loads_nif?(beam),
          do: beam,
          else: raise("#{inspect(module)} has no pauses: #{reason}")
    end
  end

  defp exports?(beam, function), do: function in exports(beam)

  defp exports({_, beam, _}) do
    {:ok, {_, [exports: exports]}} = :beam_lib.chunks(beam, [:exports])
    exports
  end

  defp put_source(module, beam, own?) do
    with {:ok, {_, [compile_info: info]}} <- :beam_lib.chunks(beam, [:compile_info]),
         source when is_list(source) <- info[:source] do
      file = List.to_string(source)
      foreign? = vendored?(file) or Netsplit.Record.Modules.in_dependency?(file)
      Pause.put({:source, module}, {file, own? and not foreign?})
    end
  end

  defp vendored?(file) do
    Path.relative_to(file, Netsplit.Node.project().root) =~
      ~r{^(apps/[^/]+/)?(vendor\w*|third[_-]party)/}
  end

  defp load_db_connection do
    with {_, _, _} = beam <- :code.get_object_code(DBConnection),
         {:error, _, reason} <- install(beam, [], &Rewrite.db_connection/1) do
      Application.load(:db_connection)

      raise "DBConnection #{Application.spec(:db_connection, :vsn)} is not supported: #{reason}, " <>
              "so SQL statements cannot be paused. See docs/lab/README.md for tested versions."
    end
  end

  defp install({module, beam, path}, context, rewrite) do
    versions = for module <- [Netsplit.Rewrite, Rewrite, Operations], do: module.module_info(:md5)
    key = Base.encode16(:erlang.md5([beam, versions, :erlang.term_to_binary(context)]))

    case Netsplit.Cache.fetch("#{module}.race", key, fn -> rewrite.(beam) end) do
      {:ok, code} ->
        :code.purge(module)

        case :code.load_binary(module, path, code) do
          {:module, ^module} -> :ok
          {:error, reason} -> {:error, module, "it cannot be reloaded (#{inspect(reason)})"}
        end

      :unchanged ->
        :ok

      {:error, reason} ->
        {:error, module, reason}
    end
  end
end
