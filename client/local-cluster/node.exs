for name <- ~w(cut watchers endpoints exits names report stores),
    do: Code.require_file("#{name}.exs", __DIR__)

defmodule Netsplit.LocalNode do
  @moduledoc """
  Starts the application in a terminal of *Start a Local Cluster*, and reports on its peers.
  It connects to those that the project's discovery has not found.
  """

  import Netsplit.LocalNode.Owner, only: [say: 1, tell: 1]
  alias Netsplit.LocalNode.{Cut, Endpoints, Exits, Names, Report, Watchers}

  @discovery_ms 5_000

  @spec start([node]) :: :ok
  def start(nodes) do
    port = System.fetch_env!("PORT")

    say("#{node()} runs with MIX_ENV=dev and PORT=#{port}. To stop it, close this terminal.")

    if off = System.get_env("NETSPLIT_CUT_OFF"), do: Cut.rejoin(String.to_atom(off), nodes)
    apps = applications() ++ Mix.Project.deps_apps()
    listeners = Endpoints.serve(Enum.uniq(apps), String.to_integer(port))
    # The debug messages of `:ra` would fill several screens at each start and election.
    if Logger.level() == :debug, do: Logger.put_application_level(:ra, :notice)
    # An application may wait for its peers while it boots.
    Process.register(spawn(fn -> watch(nodes) end), __MODULE__)
    start_application()
    # Only now, because Mix may restart Logger, which drops filters.
    :ok = :logger.add_primary_filter(__MODULE__, {&drop_retries/2, Enum.map(nodes, &inspect/1)})
    :ok = :logger.add_primary_filter(Cut, {&Cut.drop_refusals/2, nil})
    :persistent_term.put(__MODULE__, :started)
    if node() == hd(nodes), do: send(__MODULE__, :await)
    Enum.each(Endpoints.urls(listeners), &say("#{node()} serves #{&1}"))
    tell_pages = fn -> tell(Enum.join(["pages" | Endpoints.urls(listeners)], " ")) end
    tell_pages.()
    Exits.watch(applications(), tell_pages)
    tell("ready")
  end

  # libcluster repeats this warning for as long as a peer is down. The terminal says so once.
  defp drop_retries(%{msg: {:string, "[libcluster:" <> text}}, names) do
    if String.ends_with?(text, Enum.map(names, &"] unable to connect to #{&1}")),
      do: :stop,
      else: :ignore
  end

  defp drop_retries(_event, _names), do: :ignore

  defp start_application do
    Mix.Task.rerun("app.start", ["--no-compile"])
  rescue
    error in Mix.Error ->
      if cause = cause_of(error.message) do
        say(cause)
        tell("cause #{cause}")
      end

      reraise error, __STACKTRACE__
  end

  defp cause_of(message) do
    distribution = for name <- [:net_sup, :net_kernel], do: inspect(Process.whereis(name))

    cond do
      message =~ ~r/eaddrinuse|already in use/ ->
        "A port is in use. Each node needs its own: read it from the variable PORT."

      String.contains?(message, Enum.map(distribution, &"{:already_started, #{&1}}")) ->
        "The application calls Node.start, but this node has a name already. " <>
          "Skip that call when Node.alive?() is true."

      true ->
        nil
    end
  end

  defp watch(nodes) do
    :ok = :net_kernel.monitor_nodes(true)
    Enum.each(Node.list(), &say("#{&1} joined."))
    tell_peers()
    loop(nodes, false)
  end

  defp loop(nodes, explained?) do
    message = receive do: (message -> message)

    case message do
      {:nodeup, peer} ->
        say("#{peer} joined.")
        tell_peers()

      {:nodedown, peer} ->
        say("#{peer} left. If it has stopped, run Start a Local Cluster to bring it back.")
        tell_peers()

      {:owner, ["cut", off]} ->
        Cut.cut(String.to_atom(off), nodes)
        tell_peers()
        tell("done")

      {:owner, ["heal" | running]} ->
        running = Enum.sort(Enum.map(running, &String.to_atom/1))
        Names.record(applications())
        Cut.heal(running)
        tell_peers()
        if node() == hd(running), do: Report.after_heal(running)
        tell("done")

      {:owner, ["watchers", turn]} ->
        Watchers.allow(turn == "on")

      {:say, text} ->
        say(text)

      {:owner, ["connect"]} ->
        if missing(nodes) -- Cut.other_side() != [] do
          say("Waiting #{div(@discovery_ms, 1000)} seconds for the nodes to find each other…")
          Process.send_after(self(), :connect, @discovery_ms)
        end

      :connect ->
        Enum.each(missing(nodes) -- Cut.other_side(), &connect/1)

      :connected when not explained? ->
        say("Netsplit connected this node itself. This does not test your discovery.")

      :await ->
        await(nodes)

      _other ->
        :ok
    end

    loop(nodes, explained? or message == :connected)
  end

  defp tell_peers, do: tell(Enum.join(["peers" | Node.list()], " "))

  defp missing(nodes), do: nodes -- [node() | Node.list()]

  defp connect(peer) do
    if Node.connect(peer) == true,
      do: Enum.each([node(), peer], &send({__MODULE__, &1}, :connected)),
      else: say("Netsplit cannot connect to #{peer}: it has stopped, or has another cookie.")
  end

  # A group can be formed only when the application runs on all of its nodes.
  defp await(nodes) do
    if missing(nodes) == [] and Enum.all?(nodes, &started?/1),
      do: Enum.each(applications(), &Netsplit.LocalNode.Stores.show_unformed(&1, nodes)),
      else: Process.send_after(self(), :await, 500)
  end

  defp started?(peer),
    do: :rpc.call(peer, :persistent_term, :get, [__MODULE__, nil], 5_000) == :started

  defp applications do
    if paths = Mix.Project.apps_paths(), do: Map.keys(paths), else: [Mix.Project.config()[:app]]
  end
end

System.fetch_env!("CLUSTER_NODES")
|> String.split(",")
|> Enum.map(&String.to_atom/1)
|> Netsplit.LocalNode.start()
