defmodule Netsplit.Control do
  @moduledoc """
  The control channel to the CLI, on file descriptors 3 and 4. The VM halts when it closes.

  To add a request, write a public function that takes one map in any module under `lib/`, and
  declare it with `request()` of `lab/nodes/protocol.ts`. Each request runs in its own process,
  and its result is sent with `Netsplit.JSON`.
  """

  alias Netsplit.Fence.{MixStart, Origin, Programs}

  @output :netsplit_output

  @doc "The entry point of a node."
  @spec start() :: :ok
  def start do
    {:ok, _} = :application.ensure_all_started(:elixir)
    :ok = :proc_lib.start(__MODULE__, :init, [])
  end

  @doc "The entry point of a Mix task. Mix prunes the code path, so the agent is loaded first."
  @spec mix() :: term
  def mix do
    load_agent()
    start()
    MixStart.enclose()
    Netsplit.Compiler.load()
    Mix.start()
    Mix.CLI.main()
  end

  @spec load_agent() :: :ok
  def load_agent do
    directory = __MODULE__ |> :code.which() |> Path.dirname()
    files = Enum.filter(File.ls!(directory), &String.ends_with?(&1, ".beam"))
    :ok = :code.ensure_modules_loaded(Enum.map(files, &String.to_atom(Path.rootname(&1))))
  end

  @doc "Sends an event. It is written before this returns, so later messages cannot overtake it."
  @spec emit(atom | String.t(), term) :: :ok
  def emit(name, data) do
    if Origin.peer?(),
      do: Origin.call(__MODULE__, :emit, [name, data]),
      else: write(%{event: name, data: data})
  end

  @doc "Sends an event, and waits until the CLI calls `resume/1`."
  @spec pause(atom, term) :: :ok
  def pause(name, data) do
    send(__MODULE__, {:paused, self()})
    emit(name, data)
    receive do: ({__MODULE__, :resume} -> :ok)
  end

  @spec resume(map) :: nil
  def resume(_) do
    send(__MODULE__, :resume)
    nil
  end

  @doc "Registers a function to run when the channel has closed. The CLI may be dead by then."
  @spec before_halt(function) :: :ok
  def before_halt(function) do
    send(__MODULE__, {:before_halt, function})
    :ok
  end

  @doc "The programs that the VM started. They lead their own process groups, and would outlive it."
  @spec programs(map) :: [pos_integer]
  def programs(_) do
    for port <- Port.list(),
        {:os_pid, pid} when is_integer(pid) <- [Port.info(port, :os_pid)],
        do: pid
  end

  @doc false
  @spec init() :: no_return
  def init do
    Process.flag(:trap_exit, true)
    Process.flag(:priority, :high)
    Process.register(self(), __MODULE__)
    Process.register(Port.open({:fd, 4, 4}, [:out, :binary]), @output)
    input = Port.open({:fd, 3, 3}, [:in, :binary, :eof, packet: 4])
    # This process owns its table.
    Netsplit.Files.install()
    :proc_lib.init_ack(:ok)
    loop(input, %{})
  end

  defp loop(input, running) do
    receive do
      {^input, {:data, data}} ->
        [id, module, name, argument] = :erlang.binary_to_term(data)
        {_, monitor} = spawn_monitor(fn -> write(run(id, module, name, argument)) end)
        loop(input, Map.put(running, monitor, id))

      {:DOWN, monitor, :process, _, reason} ->
        {id, running} = Map.pop(running, monitor)
        if reason != :normal, do: write(failure(id, :exit, reason, []))
        loop(input, running)

      {:before_halt, function} ->
        Process.put(:before_halt, [function | Process.get(:before_halt, [])])
        loop(input, running)

      {:paused, pid} ->
        Process.put(:paused, pid)
        loop(input, running)

      :resume ->
        send(Process.get(:paused), {__MODULE__, :resume})
        loop(input, running)

      {^input, :eof} ->
        halt()

      {:EXIT, port, _} when is_port(port) ->
        halt()

      _ ->
        loop(input, running)
    end
  end

  defp run(id, module, name, argument) do
    %{id: id, ok: apply(String.to_atom(module), String.to_atom(name), [argument])}
  catch
    kind, reason -> failure(id, kind, reason, __STACKTRACE__)
  end

  defp failure(id, kind, reason, stack) do
    message =
      case reason do
        %RuntimeError{message: message} -> message
        _ -> Exception.format_banner(kind, reason, stack)
      end

    %{id: id, error: message, trace: Exception.format_stacktrace(stack)}
  end

  defp write(message) do
    Port.command(@output, [Netsplit.JSON.encode(message), ?\n])
    :ok
  rescue
    # The channel has closed, and the VM is about to halt.
    ArgumentError -> :ok
  end

  @spec halt() :: no_return
  defp halt do
    Netsplit.Fence.exempt_process()
    Enum.each(Process.get(:before_halt, []), & &1.())

    groups = for pid <- programs(%{}), do: " -#{pid}"
    if groups != [], do: Programs.for_lab(fn -> :os.cmd(~c"kill -9#{groups}") end)
  after
    :erlang.halt(0, flush: false)
  end
end
