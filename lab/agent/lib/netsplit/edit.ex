defmodule Netsplit.Edit do
  @moduledoc """
  Compiles an edited source file in memory, and loads the result in the place of the project's
  modules. The build and its cache stay as they are.
  """

  alias Netsplit.Patch
  alias Netsplit.Race.Instrument

  @doc """
  Compiles `text` as the content of `file`. Call it on a race node while the application is
  stopped. Afterwards, even on error, reload the returned `replaced` modules with `load/1`.
  """
  @spec compile(%{file: Path.t(), text: String.t()}) :: map
  def compile(%{file: file, text: text}) do
    replaced = Instrument.compiled_from(file)

    case Enum.find(replaced, &Patch.wrapped?/1) do
      nil ->
        Map.put(compile_in_memory(file, text), :replaced, Enum.map(replaced, &Atom.to_string/1))

      module ->
        %{replaced: [], error: "the lab has put a stand-in into #{inspect(module)}"}
    end
  end

  @doc "Compiles edited files into `directory`, for `load/1`. Call it before the application starts."
  @spec compile_into(%{directory: Path.t(), files: [%{file: Path.t(), text: String.t()}]}) :: [
          String.t()
        ]
  def compile_into(%{directory: directory, files: files}) do
    Code.compiler_options(ignore_module_conflict: true, debug_info: true)
    File.mkdir_p!(directory)

    for %{file: file, text: text} <- files, {module, beam} <- Code.compile_string(text, file) do
      File.write!(Path.join(directory, "#{module}.beam"), beam)
      Atom.to_string(module)
    end
  end

  defp compile_in_memory(file, text) do
    Netsplit.Compiler.load()
    options = [ignore_module_conflict: true, ignore_already_consolidated: true, debug_info: true]
    former = Code.compiler_options(options)
    {result, diagnostics} = with_diagnostics(fn -> compile_string(text, file) end)
    Code.compiler_options(former)
    said = &for(%{severity: severity, message: text} <- diagnostics, severity == &1, do: text)

    case result do
      {:ok, modules} -> %{modules: Enum.map(modules, &encode_module/1), warnings: said.(:warning)}
      {:error, message} -> %{error: List.first(said.(:error), message)}
    end
  end

  defp compile_string(text, file) do
    {:ok, Code.compile_string(text, file)}
  catch
    kind, reason -> {:error, Exception.format_banner(kind, reason, __STACKTRACE__)}
  end

  # Before Elixir 1.15 warnings are only printed.
  defp with_diagnostics(compile) do
    if function_exported?(Code, :with_diagnostics, 1),
      do: apply(Code, :with_diagnostics, [compile]),
      else: {compile.(), []}
  end

  defp encode_module({module, beam}) do
    paused = Instrument.with_pauses(module, beam)
    %{name: Atom.to_string(module), beam: Base.encode64(beam), paused: Base.encode64(paused)}
  end

  @doc """
  Loads each of `modules` from `directory`, falling back to the build. With `pauses`, it then
  loads `MODULE.paused`, the version instrumented with pause points.
  """
  @spec load(%{directory: Path.t(), modules: [String.t()], pauses: boolean}) :: nil
  def load(%{directory: directory, modules: names, pauses: pauses?}) do
    true = Code.prepend_path(directory)

    for name <- names, module = String.to_atom(name) do
      case :code.get_object_code(module) do
        {_, beam, path} ->
          replace_module(module, path, beam)
          if pauses?, do: add_pauses(module, path, Path.join(directory, "#{name}.paused"))

        :error ->
          :code.purge(module)
          :code.delete(module)
      end
    end

    nil
  end

  defp add_pauses(module, path, file) do
    case File.read(file) do
      {:ok, paused} -> replace_module(module, path, paused)
      {:error, _} -> Instrument.keep_original(module)
    end
  end

  defp replace_module(module, path, beam) do
    :code.purge(module)
    {:module, ^module} = :code.load_binary(module, path, beam)
  end
end
