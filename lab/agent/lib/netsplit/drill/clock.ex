defmodule Netsplit.Drill.Clock do
  @moduledoc """
  Steps this node's wall clock. Monotonic time and timers stay as they are.

  Every read of the wall clock ends in one of a few built-in functions. Their calls are replaced
  with this module's, in the project, its dependencies and the standard library's calendar modules.
  """

  alias Netsplit.{Cache, Patch, Rewrite}

  @stdlib_modules [System, DateTime, NaiveDateTime, Date, Time, :calendar]
  @clock_functions [
    os: [system_time: 0, system_time: 1, timestamp: 0],
    erlang:
      [system_time: 0, system_time: 1, time_offset: 0, time_offset: 1, timestamp: 0, now: 0] ++
        [universaltime: 0, localtime: 0, date: 0, time: 0]
  ]
  @clock_replacements for {module, functions} <- @clock_functions,
                          {name, arity} <- functions,
                          into: %{},
                          do: {{module, name, arity}, {__MODULE__, :"#{module}_#{name}"}}

  @doc """
  Loads the rewritten modules. Returns a message for each that could not be rewritten or loaded.
  """
  @spec prepare(map) :: [String.t()]
  def prepare(_) do
    standard = for module <- @stdlib_modules, do: to_string(:code.which(module))
    files = Enum.flat_map(app_ebin_directories(), &beam_files/1)
    versions = for module <- [__MODULE__, Rewrite], do: module.module_info(:md5)
    # Cache dependencies separately: they change less often and take longer to rewrite.
    {own, others} = Enum.split_with(files, &in_project?/1)

    results =
      for {name, files} <- [standard: standard, dependencies: others, project: own],
          key = {Cache.files_fingerprint(files), versions},
          result <- Cache.fetch("clock-#{name}.drill", key, fn -> rewrite_all(files) end),
          do: result

    for {module, result} <- results, {:error, why} <- [load(module, result)] do
      "The wall clock is not stepped in #{inspect(module)}: #{why}."
    end
  end

  @spec shift(%{offsetMs: integer}) :: nil
  def shift(%{offsetMs: offset}) do
    :persistent_term.put(__MODULE__, offset)
    nil
  end

  @doc "Replaces the clock reads in an in-memory BEAM binary. Returns it unchanged on failure."
  @spec rewrite_or_keep(binary) :: binary
  def rewrite_or_keep(beam), do: with({:ok, code} <- rewrite(beam), do: code, else: (_ -> beam))

  for {{module, function, arity}, {_, hook}} <- @clock_replacements do
    arguments = Macro.generate_arguments(arity, __MODULE__)

    @doc false
    @spec unquote(hook)(unquote_splicing(List.duplicate(quote(do: term), arity))) :: term
    def unquote(hook)(unquote_splicing(arguments)),
      do: read_clock(unquote(module), unquote(function), unquote(arguments))
  end

  defp read_clock(module, function, arguments) do
    case :persistent_term.get(__MODULE__, 0) do
      0 -> apply(module, function, arguments)
      offset -> read_with_offset(module, function, arguments, offset)
    end
  end

  defp read_with_offset(module, function, arguments, offset)
       when function in [:system_time, :time_offset] do
    native =
      apply(module, function, []) + :erlang.convert_time_unit(offset, :millisecond, :native)

    :erlang.convert_time_unit(native, :native, List.first(arguments, :native))
  end

  defp read_with_offset(module, function, [], offset) when function in [:timestamp, :now] do
    {mega, seconds, micro} = apply(module, function, [])
    time = (mega * 1_000_000 + seconds) * 1_000_000 + micro + offset * 1_000
    {div(time, 1_000_000_000_000), rem(div(time, 1_000_000), 1_000_000), rem(time, 1_000_000)}
  end

  defp read_with_offset(:erlang, :universaltime, [], offset),
    do:
      :calendar.system_time_to_universal_time(
        :os.system_time(:millisecond) + offset,
        :millisecond
      )

  defp read_with_offset(:erlang, :localtime, [], offset),
    do: :erlang.universaltime_to_localtime(read_with_offset(:erlang, :universaltime, [], offset))

  defp read_with_offset(:erlang, :date, [], offset),
    do: elem(read_with_offset(:erlang, :localtime, [], offset), 0)

  defp read_with_offset(:erlang, :time, [], offset),
    do: elem(read_with_offset(:erlang, :localtime, [], offset), 1)

  # The code path without OTP, Elixir, the agent and the consolidated protocols.
  defp app_ebin_directories do
    installed = [:code.lib_dir(), Path.dirname(:code.lib_dir(:elixir))]
    installed = for directory <- installed, do: Path.expand(directory) <> "/"

    for directory <- :code.get_path(),
        directory = Path.expand(directory),
        Path.basename(directory) == "ebin" and not String.starts_with?(directory, installed),
        directory != Path.dirname(:code.which(__MODULE__)),
        uniq: true,
        do: directory
  end

  defp beam_files(directory) do
    for {:ok, names} <- [File.ls(directory)],
        name <- Enum.sort(names),
        String.ends_with?(name, ".beam"),
        do: directory <> "/" <> name
  end

  defp in_project?(file) do
    application = file |> Path.dirname() |> Path.dirname() |> Path.basename()
    Enum.any?(Netsplit.Node.project().applications, &(Atom.to_string(&1) == application))
  end

  # Of two files for one module, the first on the code path counts.
  defp rewrite_all(files) do
    files
    |> Enum.uniq_by(&Path.basename/1)
    |> Task.async_stream(&{String.to_atom(Path.basename(&1, ".beam")), rewrite(File.read!(&1))},
      timeout: :infinity
    )
    |> Enum.flat_map(fn {:ok, {_, result} = entry} ->
      if result == :unchanged, do: [], else: [entry]
    end)
  end

  # Relink the import table where possible. Recompiling is slow, and only function captures need
  # it.
  defp rewrite(beam) do
    imports = Rewrite.imports(beam)

    cond do
      Rewrite.captures?(
        beam,
        for({{module, name, _}, _} <- @clock_replacements, do: [module, name])
      ) ->
        Rewrite.replace_calls(beam, &replacement/2)

      not Enum.any?(imports, &is_map_key(@clock_replacements, &1)) ->
        :unchanged

      {:erlang, :load_nif, 2} in imports ->
        {:error, "it loads a NIF"}

      true ->
        {:ok, Rewrite.relink(beam, @clock_replacements)}
    end
  end

  defp replacement(module, function) do
    with {_, hook} <- @clock_replacements[{module, function, 0}],
         do: {:calls_and_captures, &Rewrite.remote_call(__MODULE__, hook, &1, &2)}
  end

  defp load(module, {:ok, code}) do
    cond do
      # Reloading would undo the patches that isolate the lab. The patched modules read the clock
      # only for telemetry.
      Patch.wrapped?(module) ->
        :ok

      not :code.soft_purge(module) ->
        {:error, "a process runs its old code"}

      true ->
        :code.unstick_mod(module)

        with {:error, why} <- :code.load_binary(module, :code.which(module), code),
             do: {:error, inspect(why)}
    end
  end

  defp load(_module, error), do: error
end
