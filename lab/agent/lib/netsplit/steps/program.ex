defmodule Netsplit.Steps.Program do
  @moduledoc """
  Instruments the loaded code: the application's store calls go through `Gate`, and calls made by
  tests and fakes go through `Router`.

  The application is recompiled to embed each call site, because a tail call leaves no line on the
  stack. Other modules only get a new import table.
  """

  alias Netsplit.{Cache, Rewrite}
  alias Netsplit.Record.{Arguments, Modules}
  alias Netsplit.Record.Fakes.TestOnly

  alias Netsplit.Steps.{
    Calls,
    Disk,
    Gate,
    Indirect,
    Libraries,
    Links,
    Remote,
    Router
  }

  alias Netsplit.Steps.{Sandbox, Sockets, State, Stores}

  @call_site_key {__MODULE__, :site}
  @apply {:erlang, :apply}

  @doc "Instruments the code. Returns whether there is a web layer, and the modules that failed."
  @spec install() :: %{hasWeb: boolean, unfollowed: [String.t()]}
  def install do
    all = Modules.app_modules()
    configured = Arguments.atoms(:ets.select(:ac_tab, [{{{:env, :_, :_}, :"$1"}, [], [:"$1"]}]))
    own = Enum.reject(all, &fake?(&1, all, configured))
    web? = Enum.any?(own, &(Modules.web?(&1) or List.keymember?(&1.imports, Plug.Conn, 0)))
    State.put({:program, :web?}, web?)

    for %{module: module, path: path, imports: imports} <- own do
      State.put({:program, {:own, module}}, Modules.relative_path(path))
      for {m, f, _} <- imports, do: State.put({:called, m, f}, true)
    end

    writers = Libraries.install()
    entries = Indirect.entry_points(Enum.map(own, & &1.module))
    for {module, code} <- entries, do: Links.load(module, code)
    Links.relink(Map.to_list(Map.take(entries, writers)), Libraries, &Libraries.write?/1)
    relink(writers -- Map.keys(entries), Libraries, &Libraries.write?/1)
    relink(Disk.file_calling_modules(), Disk, &Disk.operation?/1)
    relink(Sockets.test_client_modules(), Sockets, &Sockets.start_child_call?/1)
    relink([Oban.Config, ProcessTree], Remote, &(&1 == {Process, :info, 2}))
    unfollowed = intercept_store_calls(own)

    relink(Enum.reject(Netsplit.Node.modules(), &app_source_path/1), Router, &Calls.step_kind/1)

    Code.put_compiler_option(:tracers, [__MODULE__ | Code.get_compiler_option(:tracers)])
    # A test runs a few times, so optimising it takes longer than it saves.
    System.put_env("ERL_COMPILER_OPTIONS", System.get_env("ERL_COMPILER_OPTIONS", "no_ssa_opt"))
    %{hasWeb: web?, unfollowed: unfollowed}
  end

  defp fake?(%{module: module, exports: exports}, all, configured),
    do:
      {:__mock_for__, 0} in exports or (module in configured and TestOnly.test_only?(module, all))

  @doc "Returns the source path of an application module, or nil for tests and fakes."
  @spec app_source_path(module) :: Path.t() | nil
  def app_source_path(module), do: State.get({:program, {:own, module}})

  # Takes two passes, so that an access in a macro-generated function, such as
  # `Endpoint.local_broadcast/3`, is reported at its caller's line.
  defp intercept_store_calls(own) do
    calls = fn info, wanted -> for {m, f, _} <- info.imports, wanted.(m, f), do: {m, f} end

    direct =
      for info <- own,
          do: {info.module, calls.(info, &Stores.intercepted?/2) ++ indirect_calls(info.module)}

    first = rewrite_all(direct)
    generated = for {module, {_, names}} <- first, name <- names, do: {module, name}

    callers =
      for info <- own,
          [_ | _] = more <- [calls.(info, &({&1, &2} in generated))],
          do: {info.module, direct[info.module] ++ more}

    results = Map.merge(first, rewrite_all(callers))
    for {module, {{:ok, code}, _}} <- results, do: Links.load(module, code)
    for {module, {{:error, why}, _}} <- results, do: "#{inspect(module)}: #{why}"
  end

  defp indirect_calls(module),
    do:
      for(
        {m, f} = call <- Indirect.calls(module),
        call == @apply or Stores.intercepted?(m, f),
        do: call
      )

  defp rewrite_all(modules) do
    for({_, [_ | _]} = entry <- modules, do: entry)
    |> Task.async_stream(fn {m, calls} -> {m, cached_rewrite(m, Enum.sort(calls))} end,
      timeout: :infinity
    )
    |> Map.new(fn {:ok, entry} -> entry end)
  end

  defp cached_rewrite(module, calls) do
    {_, beam, _} = :code.get_object_code(module)
    key = {:erlang.md5(beam), calls, __MODULE__.module_info(:md5)}
    Cache.fetch("#{module}.gates-#{length(calls)}", key, fn -> rewrite(module, beam, calls) end)
  end

  defp rewrite(module, beam, calls) do
    generated =
      for {f, _, meta, _} <- Rewrite.definitions(beam), meta[:context] || meta[:file], do: f

    result =
      Rewrite.replace_calls_in(beam, fn function, m, f ->
        if {m, f} in calls and not ({m, f} == @apply and function in generated) do
          if function in generated, do: send(self(), {:generated, elem(function, 0)})

          {if({m, f} == @apply, do: :dynamic, else: :calls_and_captures),
           &intercepted_call_form(m, f, &1, &2, function not in generated && module)}
        end
      end)

    {:messages, messages} = Process.info(self(), :messages)
    {result, for({:generated, name} <- messages, name != :start_link, uniq: true, do: name)}
  end

  defp intercepted_call_form(m, f, arguments, at, module) do
    site = :erl_parse.abstract(if module, do: {module, :erl_anno.line(at)})
    call = [{:atom, at, m}, {:atom, at, f}, Rewrite.list(arguments, at), site]
    Rewrite.remote_call(__MODULE__, :at_site, call, at)
  end

  @doc false
  @spec at_site(module, atom, list, {module, pos_integer} | nil) :: term
  def at_site(:erlang, :apply, [module, function, arguments], site) do
    if is_atom(module) and Stores.intercepted?(module, function),
      do: at_site(module, function, arguments, site),
      else: apply(module, function, arguments)
  end

  def at_site(:erlang, :apply, [function, arguments], _site), do: apply(function, arguments)

  def at_site(module, function, arguments, site) do
    outer = Process.put(@call_site_key, site || Process.get(@call_site_key))

    try do
      Gate.call(module, function, arguments)
    after
      if outer, do: Process.put(@call_site_key, outer), else: Process.delete(@call_site_key)
    end
  end

  @doc """
  Returns this process's current line in the application, and whether it is in a telemetry
  handler.
  """
  @spec current_location() :: %{place: map | nil, measures: boolean}
  def current_location do
    {_, stack} = Process.info(self(), :current_stacktrace)

    frames =
      for {module, _, _, at} <- stack,
          path = app_source_path(module),
          at[:line] && String.ends_with?(path, to_string(at[:file])),
          do: {module, at[:line]}

    place =
      with {module, line} <- Process.get(@call_site_key) || List.first(frames),
           do: %{path: app_source_path(module), line: max(line, 1)}

    measures? = Enum.any?(stack, &(elem(&1, 0) == :telemetry and elem(&1, 1) != :span))
    %{place: place, measures: measures?}
  end

  @doc "A compiler tracer that saves the modules of test files, which exist only in memory."
  @spec trace(term, Macro.Env.t()) :: :ok
  def trace(event, env) do
    with {:on_module, beam, _} <- event,
         do: State.put({:compiled, env.module}, {env.module, beam})

    :ok
  end

  @spec relink_tests() :: term
  def relink_tests, do: Links.relink(State.take({:compiled, :_}), Router, &Calls.step_kind/1)

  defp relink(modules, handler, chosen?) do
    beams =
      for module <- modules, {_, beam, _} <- [:code.get_object_code(module)], do: {module, beam}

    Links.relink(beams, handler, chosen?)
  end

  @spec export() :: [tuple]
  def export, do: :ets.match_object(State, {{:program, :_}, :_}) ++ Sandbox.mock_forwarders()

  @spec load_exported([tuple]) :: :ok
  def load_exported(entries) do
    :ets.insert(State, entries)

    Enum.each(State.all({:program, {:code, :_}}), fn {module, code} ->
      Links.load(module, code)
    end)
  end
end
