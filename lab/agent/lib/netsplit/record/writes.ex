defmodule Netsplit.Record.Writes do
  @moduledoc "Counts the statements that change rows but are in no logged call, by their reason and place."

  alias Netsplit.Record.{Actions, Log, Modules}

  @type write :: %{
          :reason => atom,
          :tables => [String.t()],
          optional(:name | :library) => String.t(),
          optional(:place) => map | nil
        }

  @unrecorded_call_key :netsplit_unrecorded_call
  # These applications are on the stack of any write, so they never count as its origin.
  @infrastructure_apps ~w(ecto ecto_sql ecto_sqlite3 db_connection postgrex exqlite telemetry
               elixir ex_unit mix stdlib kernel erts)a
  # The VM's maximum backtrace depth. ExUnit's 20 frames end inside Ecto.
  @backtrace_depth 64

  @doc "`own` are the modules of the application, without its Repos and test support."
  @spec init([Modules.t()], [Modules.t()], [module]) :: :ok
  def init(own, vendored, repos) do
    repos = repos ++ Modules.facades()
    support = for module <- Netsplit.Node.modules() -- repos, into: %{}, do: {module, :test}

    support = for info <- vendored, into: support, do: {info.module, :vendored}

    kinds =
      for info <- own,
          into: support,
          do: {info.module, if(Modules.web?(info), do: :web, else: :own)}

    called = for info <- own, {module, _, _} <- info.imports, into: MapSet.new(), do: module

    :persistent_term.put(__MODULE__, %{
      kinds: kinds,
      called: MapSet.difference(called, MapSet.new(repos)),
      repos: repos
    })
  end

  @doc """
  Runs an unrecorded application function, and remembers it in case a tail call removes its frame.
  """
  @spec within(mfa, boolean, (() -> result)) :: result when result: term
  def within(function, web?, body) do
    outer = Process.put(@unrecorded_call_key, {function, if(web?, do: :web, else: :own)})

    try do
      body.()
    after
      if outer,
        do: Process.put(@unrecorded_call_key, outer),
        else: Process.delete(@unrecorded_call_key)
    end
  end

  @doc """
  Counts a call's write as unlogged until `mark_logged/1`, since the call may raise or be killed.
  """
  @spec count_pending({module, atom, arity | nil}, [String.t()]) :: write
  def count_pending({module, name, arity}, tables) do
    Log.mark_called(module)
    name = Enum.join(["#{inspect(module)}.#{name}" | List.wrap(arity)], "/")
    write = %{reason: :raised, name: name, tables: tables}
    tap(write, &Log.count(&1, 1))
  end

  @spec mark_logged([write]) :: :ok
  def mark_logged(writes), do: Enum.each(writes, &Log.count(&1, -1))

  @doc "Counts a write that this process made outside a recorded call."
  @spec count_unrecorded(:test | :startup | :process, [String.t()]) :: write
  def count_unrecorded(process, tables) do
    frames = Enum.flat_map(stack(), &classify_frame/1)

    write =
      case Actions.current_action() do
        nil -> unrecorded_reason(frames, process)
        :fixture -> Map.put(where_in_test(frames), :reason, :fixture)
        action -> Map.put(action_reason(process), :name, Netsplit.Actions.name(action))
      end

    tap(Map.put(write, :tables, tables), &Log.count(&1, 1))
  end

  @doc "Lists a LiveView event as not raced. Its statements are counted with the calls in it."
  @spec note_unraced_event(module, String.t(), pos_integer | nil, [String.t()]) :: term
  def note_unraced_event(view, event, line, tables) do
    with :web <- :persistent_term.get(__MODULE__).kinds[view] do
      source = Log.memoize({:source, view}, fn -> source_path(view) end)
      place = line && %{path: Modules.relative_path(source), line: line}
      about = %{name: "#{inspect(view)}.handle_event/3", event: event, place: place}
      Log.count(Map.merge(about, %{reason: :"live-event", tables: tables, statements: 0}), 1)
    end
  end

  defp action_reason(:test), do: library_reason({:library, "Ash"})
  defp action_reason(process), do: %{reason: process}

  defp where_in_test(frames) do
    {kind, frame} = List.keyfind(frames, :test, 0, {nil, nil})
    location_fields(kind, frame)
  end

  defp unrecorded_reason(frames, process) do
    {inner, rest} = Enum.split_while(frames, &match?({:library, _}, &1))
    {kind, frame} = List.first(rest, {nil, nil})
    caller = Enum.find(rest, &(elem(&1, 0) != :own))

    reason =
      cond do
        inner != [] -> library_reason(List.last(inner))
        kind == :test -> %{reason: :fixture}
        kind == :web -> %{reason: :web}
        process != :test -> %{reason: process}
        match?({:library, _}, caller) -> library_reason(caller)
        true -> %{reason: :unrecorded}
      end

    Map.merge(reason, location_fields(kind, frame))
  end

  @doc """
  Returns the library that called the recorded function, if any. Always nil for an Ash action,
  which is self-contained.
  """
  @spec calling_library() :: String.t() | nil
  def calling_library do
    with nil <- Actions.current_action(),
         {:library, name} <- Enum.find_value(stack(), &List.first(classify_frame(&1))),
         do: name,
         else: (_ -> nil)
  end

  defp library_reason({:library, name}), do: %{reason: :library, library: name}

  @doc "The stack of this process, as deep as the VM gives it."
  @spec stack() :: Exception.stacktrace()
  def stack do
    :erlang.system_flag(:backtrace_depth, @backtrace_depth)
    elem(Process.info(self(), :current_stacktrace), 1)
  end

  defp classify_frame({__MODULE__, :within, _, _}) do
    {{module, name, arity}, kind} = Process.get(@unrecorded_call_key)
    [{kind, {module, name, arity, []}}]
  end

  defp classify_frame({module, _, _, at} = frame) do
    %{kinds: kinds, called: called} = :persistent_term.get(__MODULE__)

    cond do
      kinds[module] == :vendored -> [{:library, "vendored code"}]
      kind = kinds[module] -> [{kind, frame}]
      :lists.suffix(~c".exs", at[:file] || []) -> [{:test, frame}]
      true -> Log.memoize({:library, module}, fn -> classify_library_module(module, called) end)
    end
  end

  # Ignores libraries that the application never calls, such as ExMachina: they only set up tests.
  defp classify_library_module(module, called) do
    with {:ok, name} when name not in @infrastructure_apps <-
           :application.get_application(module),
         false <- module in :persistent_term.get(__MODULE__).repos,
         true <- Enum.any?(Application.spec(name, :modules), &(&1 in called)) do
      [{:library, Macro.camelize(Atom.to_string(name))}]
    else
      _ -> []
    end
  end

  defp location_fields(nil, nil),
    do: %{place: place_in_test(List.last(Process.get(:"$callers", []), self()))}

  defp location_fields(:test, frame), do: %{place: frame_location(frame)}

  defp location_fields(_own, {module, function, arity, _} = frame) do
    Log.mark_called(module)
    name = String.replace(Exception.format_mfa(module, function, arity), ~r/^.* in /, "")
    %{name: name, place: frame_location(frame)}
  end

  # Returns nil if the frame refers to another file, as macro-generated code may.
  defp frame_location({module, _, _, at}) do
    source = Log.memoize({:source, module}, fn -> source_path(module) end)

    if (at[:line] || 0) > 0 and Path.basename(to_string(at[:file])) == Path.basename(source),
      do: %{path: Modules.relative_path(source), line: at[:line]}
  end

  # Prefer the BEAM file, since a wrapped module has lost its source path. Test modules have no
  # such file.
  defp source_path(module) do
    case :code.get_object_code(module) do
      {_, beam, _} ->
        {:ok, {_, [compile_info: info]}} = :beam_lib.chunks(beam, [:compile_info])
        to_string(info[:source])

      :error ->
        to_string(module.module_info(:compile)[:source])
    end
  end

  @doc "Returns the line of the test file that the test process is currently executing."
  @spec place_in_test(pid) :: %{path: Path.t(), line: pos_integer} | nil
  def place_in_test(test) do
    with {_, stack} <- Process.info(test, :current_stacktrace) do
      Enum.find_value(stack, fn {module, _, _, at} ->
        file = to_string(at[:file])

        if String.ends_with?(file, "_test.exs") do
          path =
            Log.memoize({:test_file, module, file}, fn ->
              Modules.relative_path(Path.expand(file))
            end)

          %{path: path, line: at[:line]}
        end
      end)
    end
  end

  @doc "Returns the distinct writes outside logged calls, each with a `statements` count."
  @spec all() :: [map]
  def all, do: for({write, n} <- Log.counts(), do: Map.put_new(write, :statements, n))
end
