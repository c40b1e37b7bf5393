defmodule Netsplit.Database.MigrationCache do
  @moduledoc """
  Caches compiled migrations, since compiling takes longer than running them. Only migrations that
  define nothing but functions and constants are cached.
  """

  alias Netsplit.{Cache, Compiler, Patch, ProjectFile, Source}

  @doc "Patches `Ecto.Migrator` to use the cache. Must be called before it runs."
  @spec install() :: term
  def install do
    with false <- Patch.wrapped?(Ecto.Migrator),
         {_, beam, _} <- :code.get_object_code(Ecto.Migrator),
         {:ok, {_, [locals: locals]}} <- :beam_lib.chunks(beam, [:locals]),
         true <- {:load_migration!, 1} in locals do
      Patch.wrap(Ecto.Migrator, [load_migration!: 1], {__MODULE__, :load})
    else
      _ -> Compiler.load()
    end
  end

  @doc false
  @spec load(atom, list, function) :: term
  def load(_name, [{version, name, file}], original) when is_binary(file) do
    text = File.read!(file)
    macros = for module <- [Ecto.Migration, Ecto.Query, __MODULE__], do: module_version(module)
    key = :erlang.md5([text | macros])

    case Cache.fetch("#{Path.basename(file)}.migration", key, fn ->
           compile_if_cacheable(text, file)
         end) do
      {module, code} ->
        :code.purge(module)
        {:module, _} = :code.load_binary(module, String.to_charlist(file), code)
        original.({version, name, module})

      nil ->
        Compiler.load()
        original.({version, name, file})
    end
  end

  def load(_name, arguments, original), do: apply(original, arguments)

  # Use Ecto's version, because the `Ecto.Query` macros are implemented in many modules.
  defp module_version(Ecto.Query), do: to_string(Application.spec(:ecto, :vsn))
  defp module_version(module), do: module.module_info(:md5)

  defp compile_if_cacheable(text, file) do
    with {:ok, {:defmodule, _, [_, [do: body]]} = code} <- Code.string_to_quoted(text),
         {[_], forms} <- Enum.split_with(Source.forms(body), &use_migration?/1),
         true <- Enum.all?(forms, &(cacheable_directive?(&1) or ProjectFile.cacheable_form?(&1))),
         # Struct literals expand to the struct's current fields, so cached code could go stale.
         false <- Enum.any?(Macro.prewalker(code), &match?({:%, _, _}, &1)),
         _ = Compiler.load(),
         [compiled] <- Code.compile_file(file) do
      compiled
    else
      _ -> nil
    end
  end

  defp use_migration?(form), do: match?({:use, _, [{:__aliases__, _, [:Ecto, :Migration]}]}, form)

  defp cacheable_directive?({:import, _, [{:__aliases__, _, [:Ecto, :Query]} | _]}), do: true
  defp cacheable_directive?(form), do: match?({:alias, _, _}, form)
end
