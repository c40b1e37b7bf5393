defmodule Netsplit.Race.Program do
  @moduledoc "Compiles the parts of a scenario, and runs each in a process of its own."

  @compile {:no_warn_undefined, Netsplit.Replay}

  alias Netsplit.Race.{Pause, Probe, Rewrite, Schedulers, Stubs, Supervisors, Term, Uses}
  alias Netsplit.Replay.Times
  alias Netsplit.Source

  @module Netsplit.Race.Scenario
  @leader __MODULE__.Leader

  @doc "Starts the group leader that marks the processes of a schedule."
  @spec start() :: true
  def start, do: Process.register(spawn(&forward/0), @leader)

  defp forward do
    receive do: (request -> send(Process.group_leader(), request))
    forward()
  end

  @doc "Kills what the last schedule left outside the application's supervision trees."
  @spec kill_leftovers() :: :ok
  def kill_leftovers do
    leaders = Pause.get(:leaders, [])

    for pid <- Process.list(),
        {:group_leader, leader} <- [Process.info(pid, :group_leader)],
        leader in leaders do
      monitor = Process.monitor(pid)
      Process.exit(pid, :kill)
      receive do: ({:DOWN, ^monitor, _, _, _} -> :ok)
    end

    :ok
  end

  @doc """
  Compiles the parts that are source text into one function, which runs the setup and returns the
  other parts as closures. So they see its variables, and their own operations are paused too.
  """
  @spec compile(map) :: map
  def compile(%{prelude: prelude, setup: setup, parts: parts, file: file}) do
    quoted = Map.new(parts, fn {name, source} -> {name, Source.quoted(source, file)} end)
    closures = for {name, code} <- quoted, do: {name, closure(code)}

    module =
      quote do
        defmodule unquote(@module) do
          require Uses
          unquote(Source.quoted(prelude, file))

          def __scenario__ do
            unquote(Source.quoted(setup, file))
            %{unquote_splicing(closures)}
          end
        end
      end

    unload()

    with {:ok, modules} <- Source.compile(module, file) do
      Pause.put(:scenario_modules, Keyword.keys(modules))

      code =
        :erlang.term_to_binary(for {module, beam} <- modules, do: {module, with_pauses(beam)})

      %{code: Base.encode64(code), names: Map.new(quoted, fn {k, code} -> {k, name(code)} end)}
    end
  end

  defp with_pauses(beam),
    do: with({:ok, code} <- Rewrite.module(beam, Pause.get(:repos)), do: code, else: (_ -> beam))

  defp closure(code), do: quote(do: fn -> Uses.marked(unquote(code)) end)

  defp name(code) do
    action = Netsplit.Actions.Source.action(code)
    if action, do: Netsplit.Actions.name(action), else: function_name(code)
  end

  defp function_name({{:., _, [{_, _, [:Netsplit, :Request]}, :run]}, _, [_, method, url | _]})
       when is_atom(method) and is_binary(url),
       do: "#{String.upcase(Atom.to_string(method))} #{URI.parse(url).path}"

  defp function_name({{:., _, [module, function]}, _, arguments})
       when is_atom(module) or elem(module, 0) == :__aliases__,
       do: "#{Macro.to_string(module)}.#{function}/#{length(arguments)}"

  defp function_name({:with, _, [_check, [do: write]]}), do: name(write)

  # A saved race fills the process dictionary first.
  defp function_name({:__block__, _, [{{:., _, [module, put]}, _, _} | rest]})
       when put == :put_dynamic_repo or (put == :put and elem(module, 2) == [:Process]),
       do: name(with([only] <- rest, do: only, else: (_ -> {:__block__, [], rest})))

  defp function_name(_code), do: nil

  @spec load(%{code: String.t(), file: String.t() | nil}) :: nil
  def load(%{code: code, file: file}) do
    unload()
    modules = :erlang.binary_to_term(Base.decode64!(code))
    Pause.put(:scenario_modules, Keyword.keys(modules))

    for {module, beam} <- modules do
      :code.purge(module)
      {:module, _} = :code.load_binary(module, ~c"scenario", beam)
      written? = module == @module or Source.Modules.from_file?(module)
      if written?, do: Pause.put({:source, module}, file && {file, false})
    end

    nil
  end

  # The next scenario may come from another file, which must not see the modules of this one.
  defp unload do
    for module <- Pause.get(:scenario_modules, []) do
      :code.purge(module)
      :code.delete(module)
      :code.purge(module)
    end
  end

  @doc "Runs the setup. Its process lives on, so that the tables and processes that it owns do too."
  @spec setup(map) :: map | nil
  def setup(%{compiled: compiled?, recorded: recorded, times: times, timeout: timeout}) do
    setup = fn ->
      Stubs.share(recorded, times)
      written = if compiled?, do: apply(@module, :__scenario__, []), else: %{}

      Pause.put_in_run(
        :parts,
        Enum.into(recorded, written, fn {side, call} -> {side, replay(call, times)} end)
      )
    end

    with %{value: _} <- await(node(), :setup, setup, timeout), do: nil
  end

  defp replay(%{module: module, function: function, arguments: file}, times) do
    recorded = :erlang.binary_to_term(File.read!(file))
    arguments = Netsplit.Regexes.localize(Times.move(recorded, times))

    module =
      if module =~ ~r/^:/,
        do: String.to_atom(String.trim_leading(module, ":")),
        else: Module.concat([module])

    fn -> Netsplit.Replay.call(module, String.to_atom(function), arguments) end
  end

  @doc "Runs `observe` on each node in turn."
  @spec observe(map) :: [map]
  def observe(%{nodes: nodes, timeout: timeout}) do
    observe = Pause.get_in_run(:parts).observe
    for node <- nodes, do: await(String.to_atom(node), :observe, observe, timeout)
  end

  @doc """
  Runs call `a` up to `most` times and for `within` ms, without pauses, and returns how many calls
  succeeded. One is refused if it raises, returns an error or changes no row.
  """
  @spec repeat(%{most: pos_integer, timeout: timeout, within: pos_integer | nil}) ::
          %{successes: integer, ending: atom}
  def repeat(%{most: most, timeout: timeout, within: within}) do
    start = System.monotonic_time(:millisecond)
    call = Pause.get_in_run(:parts).a
    # The calls of the race must not draw the same random values.
    Pause.put_in_run(:seed, :earlier)

    Enum.find_value(0..(most - 1), %{successes: most, ending: :bound}, fn turn ->
      writes = Pause.count(:writes, 0)

      succeeds? = fn ->
        :rand.seed(:exsss, turn)
        not Netsplit.Outside.Answer.refusal?(call.()) and Pause.count(:writes, 0) > writes
      end

      answer = await(node(), :a, succeeds?, timeout)
      if Pause.get(:dirty, false), do: rest()

      cond do
        answer[:timeout] ->
          %{successes: turn, ending: :timeout}

        answer[:value] != Term.encode(true) ->
          %{successes: turn, ending: :refused}

        within && System.monotonic_time(:millisecond) - start > within ->
          %{successes: turn + 1, ending: :bound}

        true ->
          nil
      end
    end)
  end

  # Real calls are far enough apart for a server to finish, or to be restarted.
  defp rest do
    Enum.find(1..50, fn _ -> Probe.look([node()]).still? end)
    Supervisors.expire_restarts()
  end

  defp await(node, side, fun, timeout) do
    pid = spawn_part(node, side, fun)
    monitor = Process.monitor(pid)
    send(pid, :netsplit_go)

    receive do
      {:returned, ^side, answer} -> answer
      {:DOWN, ^monitor, _, _, reason} -> raised(:exit, reason, [])
    after
      timeout -> %{timeout: true}
    end
  end

  @doc "Spawns a call, which starts at the message `:netsplit_go`."
  @spec spawn_call(node, :a | :b) :: pid
  def spawn_call(node, side), do: spawn_part(node, side, Pause.get_in_run(:parts)[side])

  defp spawn_part(node, side, fun) do
    caller = self()

    part = fn ->
      Process.group_leader(self(), Process.whereis(@leader))
      receive do: (:netsplit_go -> Pause.enter(side))
      :rand.seed(:exsss, :erlang.phash2(side))
      answer = with_fakes(answer(fun), side)
      :seq_trace.set_token([])
      send(caller, {:returned, side, answer})
      if side == :setup, do: Process.sleep(:infinity)
    end

    case side do
      :a -> :erpc.call(node, Schedulers, :spawn_with_hash, [0, part])
      :b -> :erpc.call(node, Schedulers, :spawn_with_hash, [1, part])
      _ -> Node.spawn(node, part)
    end
  end

  defp answer(fun) do
    value = fun.()
    %{value: Term.encode(value), class: Netsplit.Result.classify(value)}
  catch
    kind, reason -> raised(kind, reason, __STACKTRACE__)
  end

  defp with_fakes(%{raised: _} = answer, side),
    do: Map.put(answer, :fakes, Netsplit.Fake.used_by(side))

  defp with_fakes(answer, _side), do: answer

  @spec raised(:error | :exit | :throw, term, Exception.stacktrace()) :: map
  def raised(kind, reason, stack) do
    name =
      if kind == :error,
        do: inspect(Exception.normalize(kind, reason, stack).__struct__),
        else: "#{kind}"

    message = Netsplit.Drill.Text.shorten(Exception.format_banner(kind, reason, stack), 1_000)
    %{raised: name, message: message, stack: Pause.places(stack)}
  end

  @doc "Tells this node which group leaders mark the processes of a schedule."
  @spec find_leaders() :: true
  def find_leaders do
    nodes = [node() | Node.list()]

    Pause.put(
      :leaders,
      for({:ok, pid} <- :erpc.multicall(nodes, :erlang, :whereis, [@leader]), do: pid)
    )
  end
end
