defmodule Netsplit.Fence.Peer do
  @moduledoc """
  Gives a node that `:peer` starts the fence, the files and the scratch databases of the VM that
  starts it. That happens in the node's boot, before `:peer` reports it as started.
  """

  alias Netsplit.Database.Guard
  alias Netsplit.{Fence, Files, Patch}
  alias Netsplit.Fence.{Disk, Origin, Sockets, SQLite, Strict}

  @boot_limit_ms 30_000
  @poll_ms 20

  @doc "Whether `:peer` starts this installation's `erl`. Another, or `ssh`, is just a program."
  @spec start?(Exception.stacktrace_entry() | nil, Path.t()) :: boolean
  def start?({:peer, _, _, _}, file) do
    [path, root] = Enum.map([file, :code.root_dir()], &Disk.resolve_path(&1, true))
    Path.basename(file) in ~w(erl erlexec) and Files.within?(path, [root])
  end

  def start?(_starter, _file), do: false

  @doc """
  Calls `open` with options of `open_port/2` whose boot script calls `boot/1`. A flag such as `-run`
  would be too late: `:peer` reports a node as started at the end of its script.

  Returns once the node is fenced, since it answers calls before that, and with `wait_boot: false`
  a test could make one.
  """
  @spec start(list, (list -> result)) :: result when result: port | atom
  def start(settings, open) do
    {script, arguments} = take_script(Enum.map(:proplists.get_value(:args, settings), &~c"#{&1}"))
    origin = Origin.listen()
    File.write!(origin <> ".boot", with_step(script, {:apply, {__MODULE__, :boot, [origin]}}))
    paths = for module <- [__MODULE__, Kernel], do: Path.dirname(:code.which(module))
    flags = ["-pz" | paths] ++ ["-boot", origin]
    port = open.([{:args, flags ++ arguments} | :proplists.delete(:args, settings)])
    # A detached node's port closes at once, so it does not show whether the boot has failed.
    alive? = fn -> ~c"-detached" in arguments or Port.info(port) != nil end
    if is_port(port), do: await_fence(origin, alive?, div(@boot_limit_ms, @poll_ms))
    port
  end

  defp await_fence(origin, alive?, tries) do
    if tries > 0 and File.exists?(origin <> ".boot") and alive?.() do
      Process.sleep(@poll_ms)
      await_fence(origin, alive?, tries - 1)
    end
  end

  defp take_script(arguments) do
    case Enum.split_while(arguments, &(&1 != ~c"-boot")) do
      {before, [_, name | rest]} -> {read_script(name), before ++ rest}
      _ -> {read_script("start"), arguments}
    end
  end

  defp read_script(name) do
    case File.read("#{name}.boot") do
      {:ok, script} -> script
      {:error, _} -> File.read!("#{:code.root_dir()}/bin/#{name}.boot")
    end
  end

  # The step comes before any application but OTP's first two.
  defp with_step(script, step) do
    {:script, name, steps} = :erlang.binary_to_term(script)
    stdlib = {:apply, {:application, :start_boot, [:stdlib, :permanent]}}
    {before, [^stdlib | rest]} = Enum.split_while(steps, &(&1 != stdlib))
    :erlang.term_to_binary({:script, name, before ++ [stdlib, step | rest]})
  end

  @doc "What a peer takes over."
  @spec inheritance() :: map
  def inheritance do
    %{
      layout: Files.layout(),
      project: :persistent_term.get(Netsplit.Node, nil),
      settings: Fence.settings(),
      servers: Sockets.servers(),
      strict?: Strict.on?(),
      guard: Guard.export(),
      patches: Patch.hooked_by([SQLite, Guard, Netsplit.Database.SQLite.Driver])
    }
  end

  @doc "The entry point in the peer. If it raises, the peer halts."
  @spec boot(Path.t()) :: :ok
  def boot(origin) do
    # The test may replace the code path.
    Netsplit.Control.load_agent()
    Origin.join(origin)
    :ok = :proc_lib.start(__MODULE__, :init, [Origin.call(__MODULE__, :inheritance, [])])
    # `start/2` waits for this.
    :ok = :prim_file.delete(origin <> ".boot")
  end

  @doc false
  @spec init(map) :: no_return
  def init(%{settings: settings} = inherited) do
    if inherited.project, do: :persistent_term.put(Netsplit.Node, inherited.project)
    # This process owns a table of `Netsplit.Files`.
    Files.redirect_into(inherited.layout)
    Fence.install(%{settings | temporary: System.get_env("TMPDIR", settings.temporary)})
    Fence.permit(inherited.servers)
    if inherited.guard, do: Guard.adopt(inherited.guard)

    for {module, names, hook, path} <- inherited.patches,
        do: Patch.wrap(module, names, hook, path)

    if inherited.strict?, do: Strict.turn_on()
    :proc_lib.init_ack(:ok)
    Process.sleep(:infinity)
  end
end
