defmodule Netsplit.Fence.Peer do
  @moduledoc """
  Gives a node that `:peer` starts the fence, the files and the scratch databases of the VM that
  starts it. That happens in the node's boot, before `:peer` reports it as started.
  """

  alias Netsplit.{Fence, Files}
  alias Netsplit.Database.Guard
  alias Netsplit.Fence.{Disk, Origin, Sockets, Strict}

  @doc "Whether `:peer` starts this installation's `erl`. Another, or `ssh`, is just a program."
  @spec start?(Exception.stacktrace_entry() | nil, Path.t()) :: boolean
  def start?({:peer, _, _, _}, file) do
    [path, root] = Enum.map([file, :code.root_dir()], &Disk.resolve_path(&1, true))
    Path.basename(file) in ~w(erl erlexec) and Files.within?(path, [root])
  end

  def start?(_starter, _file), do: false

  @doc "Makes the options of `open_port/2` run `boot/1` first."
  @spec enclose(list) :: list
  def enclose(settings) do
    paths = for module <- [__MODULE__, Kernel], do: Path.dirname(:code.which(module))
    flags = ["-pz" | paths] ++ ["-run", "#{__MODULE__}", "boot", Origin.listen()]
    arguments = flags ++ :proplists.get_value(:args, settings, [])
    [{:args, arguments} | :proplists.delete(:args, settings)]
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
      guard: Guard.export()
    }
  end

  @doc "The entry point in the peer. If it raises, the peer halts."
  @spec boot([charlist]) :: :ok
  def boot([origin | _]) do
    # The test may replace the code path.
    Netsplit.Control.load_agent()
    Origin.join(List.to_string(origin))
    :ok = :proc_lib.start(__MODULE__, :init, [Origin.call(__MODULE__, :inheritance, [])])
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
    if inherited.strict?, do: Strict.turn_on()
    :proc_lib.init_ack(:ok)
    Process.sleep(:infinity)
  end
end
