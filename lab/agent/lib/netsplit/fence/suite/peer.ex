defmodule Netsplit.Fence.Suite.Peer do
  @moduledoc """
  Puts a peer node behind the fence: `command/2` runs in the VM that starts the peer, and makes the
  peer run `enclose/0` before any code of the tests.
  """

  alias Netsplit.Database.Guard
  alias Netsplit.Fence
  alias Netsplit.Fence.Suite
  alias Netsplit.Fence.Suite.{Channel, Commands, Distribution, Ports}
  alias Netsplit.{Files, Patch}

  @plain_boots ~w(start start_clean start_sasl no_dot_erlang)

  @doc "Returns the arguments and the environment for `erl`, given those that the test chose."
  @spec command([String.t()], list) :: {:ok, [String.t()], list} | :refused
  def command(arguments, env) do
    given = Map.new(env, fn {name, value} -> {to_string(name), to_string(value || "")} end)
    variable = &Map.get(given, &1, System.get_env(&1, ""))
    flags = Enum.flat_map(~w(ERL_AFLAGS ERL_FLAGS ERL_ZFLAGS), &String.split(variable.(&1)))
    pairs = Enum.chunk_every(flags ++ arguments, 2, 1, [""])
    pair = Enum.find(pairs, &precedes_fence?/1)

    if pair do
      Fence.block("start a peer node with #{hd(pair)}")
    else
      for [flag, node] <- pairs, flag in ~w(-name -sname), do: Distribution.expect(node)
      own = for {name, value} <- environment(variable), do: {~c"#{name}", ~c"#{value}"}
      kept = Enum.reject(env, &List.keymember?(own, elem(&1, 0), 0))
      # With a console, `:peer` would call the module of `-user` a second time.
      console? = "-origin" in arguments and "-detached" not in arguments
      {:ok, own_flags(flags ++ arguments) ++ rewrite(arguments, console?), kept ++ own}
    end
  end

  defp precedes_fence?(["-boot", file]), do: Path.basename(file) not in @plain_boots
  defp precedes_fence?([flag, _]), do: flag == "-heart"

  defp environment(variable) do
    [
      # `erl` runs the actions of this variable before those of its arguments.
      {"ERL_AFLAGS", "-s #{__MODULE__} enclose " <> variable.("ERL_AFLAGS")},
      {"ERL_CRASH_DUMP_SECONDS", "0"},
      # A node reads or creates its cookie file there.
      {"HOME", Suite.settings().directory},
      {"NETSPLIT_HOME", variable.("HOME")} | Distribution.environment()
    ]
  end

  defp own_flags(given) do
    paths = for module <- [__MODULE__, Kernel], do: Path.dirname(:code.which(module))
    epmd = if "-epmd_module" in given, do: [], else: ["-epmd_module", "#{Distribution}"]

    ["-pz" | paths] ++
      epmd ++
      ~w(-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}) ++
      ~w(+sbwt none +sbwtdcpu none +sbwtdio none)
  end

  # The loader `inet` would take its code from any boot server, and a local peer needs none.
  defp rewrite([flag, _ | rest], console?) when flag in ~w(-loader -start_epmd -epmd_port),
    do: rewrite(rest, console?)

  defp rewrite(["-user", "peer" | rest], false),
    do: ["-user", "#{__MODULE__}" | rewrite(rest, false)]

  defp rewrite([argument | rest], console?), do: [argument | rewrite(rest, console?)]
  defp rewrite([], _console?), do: []

  @doc "What a peer takes over from the VM of `mix test`."
  @spec inheritance() :: map
  def inheritance do
    %{
      suite: %{Suite.settings() | role: :peer},
      fence: Fence.closed_options(),
      layout: Files.layout(),
      terms: for(key <- [Netsplit.Node, Guard], do: {key, :persistent_term.get(key, nil)}),
      postgrex: Patch.wrapped?(Postgrex.Protocol) && :code.which(Postgrex.Protocol)
    }
  end

  @doc "The entry point for `-user`. `:peer` takes calls as soon as it starts, even during the boot."
  @spec start() :: pid
  def start do
    enclose()
    :peer.start()
  end

  @doc "Installs the fence, once. If that fails, so does the peer's boot."
  @spec enclose() :: :ok
  def enclose, do: if(Fence.installed?(), do: :ok, else: Suite.keep(&install/0))

  defp install do
    {:ok, [[home] | _]} = :init.get_argument(:home)
    directory = List.to_string(home)
    System.put_env("HOME", System.get_env("NETSPLIT_HOME", directory))
    # The fence would intercept the agent's own accesses in a module that is loaded after it.
    :ok = :code.ensure_modules_loaded([Channel, Commands, Distribution, Ports, Netsplit.Control])
    spawn(__MODULE__, :halt_with_tests, [directory])
    inherited = Channel.ask_tests(:inheritance, directory)

    Files.redirect_into(inherited.layout)
    for {key, term} <- inherited.terms, do: :persistent_term.put(key, term)

    # The fence lets the peer reach the database server, which also has the user's databases.
    if inherited.postgrex,
      do: Patch.load(Postgrex.Protocol, [connect: 1], {Guard, :connect}, inherited.postgrex)

    Suite.join(inherited.suite)
    Fence.install(inherited.fence)
    Fence.close(%{needs: %{}})
  end

  @doc false
  @spec halt_with_tests(Path.t()) :: no_return
  def halt_with_tests(directory) do
    Channel.await_end(directory)
    :erlang.halt(0, flush: false)
  end
end
