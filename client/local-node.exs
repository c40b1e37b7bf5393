defmodule Netsplit.LocalNode do
  @moduledoc """
  Starts the application in a terminal of *Start a Local Cluster*, and reports on its peers.
  It never connects to a node: that is left to the project's discovery.
  """

  @alone_after_ms 10_000

  @spec start([node]) :: :ok
  def start(nodes) do
    port = System.fetch_env!("PORT")

    say("#{node()} runs with MIX_ENV=dev and PORT=#{port}. To stop it, close this terminal.")

    if serves_on?(port), do: Application.put_env(:phoenix, :serve_endpoints, true)
    # The debug messages of `:ra` would fill several screens at each start and election.
    if Logger.level() == :debug, do: Logger.put_application_level(:ra, :notice)
    start_application()
    spawn(fn -> watch(nodes) end)
    :ok
  end

  # A Phoenix endpoint that ignores PORT stays off, because all nodes would ask for its port.
  defp serves_on?(port) do
    ports =
      for app <- applications(),
          {_endpoint, [{_, _} | _] = settings} <- Application.get_all_env(app),
          {scheme, [{_, _} | _] = listener} when scheme in [:http, :https] <- settings,
          do: listener[:port]

    ports in [[port], [String.to_integer(port)]]
  end

  defp start_application do
    Mix.Task.rerun("app.start", ["--no-compile"])
  rescue
    error in Mix.Error ->
      if error.message =~ ~r/eaddrinuse|already in use/,
        do: say("A port is in use. Each node needs its own: read it from the variable PORT.")

      reraise error, __STACKTRACE__
  end

  defp watch(nodes) do
    Process.register(self(), __MODULE__)
    :ok = :net_kernel.monitor_nodes(true)
    Enum.each(Node.list(), &say("#{&1} joined."))
    if node() == hd(nodes), do: send(self(), {:await, nodes})
    loop(Node.list() == [] && Process.send_after(self(), :alone, @alone_after_ms))
  end

  defp loop(alone_timer) do
    receive do
      {:nodeup, peer} ->
        if alone_timer, do: Process.cancel_timer(alone_timer)
        say("#{peer} joined.")

      {:nodedown, peer} ->
        say("#{peer} left. If it has stopped, run Start a Local Cluster to bring it back.")

      :alone ->
        say("#{node()} is alone. #{advice()}")

      {:await, nodes} ->
        await(nodes)
    end

    loop(alone_timer)
  end

  defp advice do
    if Code.ensure_loaded?(Cluster.Supervisor),
      do:
        "libcluster found no node. Start Cluster.Supervisor in development too, " <>
          "with a topology that reads CLUSTER_NODES, such as the snippet libcluster-topology.",
      else:
        "Nothing connects the nodes in development. Search the Command Palette for libcluster, " <>
          "and insert libcluster-topology. Then close these terminals, and start them again."
  end

  # A group can be formed only when the application runs on all of its nodes.
  defp await(nodes) do
    if nodes -- [node() | Node.list()] == [] and Enum.all?(nodes, &started?/1),
      do: Enum.each(applications(), &show_unformed(&1, nodes)),
      else: Process.send_after(self(), {:await, nodes}, 500)
  end

  defp started?(peer), do: is_pid(:rpc.call(peer, Process, :whereis, [__MODULE__], 5_000))

  # Netsplit's snippets and designs form their store with `form/0` of a supervised module.
  defp show_unformed(app, nodes) do
    owners =
      for module <- Application.spec(app, :modules) || [],
          [form: 0, child_spec: 1] -- chunk(module, :exports) == [],
          do: {module, store_of(module)}

    for {module, store} <- owners, store && unformed?(store, module, owners, nodes) do
      name = inspect(module)
      say("#{name} is not formed yet. To form it, call this here, once: #{name}.form()")

      if store == :khepri,
        do: say("Then call this on each other node: #{name}.join(#{inspect(node())})")
    end
  end

  defp store_of(module) do
    called = Enum.flat_map([module | called_by(module)], &called_by/1)
    Enum.find([:khepri, :mnesia, :ra], &(&1 in called))
  end

  defp unformed?(:khepri, _, _, nodes),
    do: ask(nodes, :khepri_cluster, :get_store_ids, []) == [[]]

  defp unformed?(:mnesia, _, _, nodes),
    do: ask(nodes, :mnesia, :system_info, [:use_dir]) == [false]

  # A module has its group's name among its atoms. A group with a computed name may be anyone's.
  defp unformed?(:ra, module, owners, nodes) do
    replies = ask(nodes, :ra_directory, :list_registered, [:default])
    others = Enum.uniq(Enum.flat_map(Keyword.keys(owners), &atoms_of/1)) -- atoms_of(module)
    Enum.all?(replies, &(is_list(&1) and Keyword.keys(&1) -- others == []))
  end

  defp atoms_of(module), do: for({_index, atom} <- chunk(module, :atoms), do: atom)

  defp ask(nodes, module, function, arguments),
    do: nodes |> Enum.map(&:rpc.call(&1, module, function, arguments, 5_000)) |> Enum.uniq()

  defp called_by(module), do: Enum.uniq(for {called, _, _} <- chunk(module, :imports), do: called)

  defp chunk(module, name) do
    with [_ | _] = path <- :code.which(module),
         {:ok, {_module, [{^name, entries}]}} <- :beam_lib.chunks(path, [name]),
         do: entries,
         else: (_no_file -> [])
  end

  defp applications do
    if paths = Mix.Project.apps_paths(), do: Map.keys(paths), else: [Mix.Project.config()[:app]]
  end

  defp say(text), do: IO.puts(IO.ANSI.format([:magenta, :bright, "\n[netsplit] ", text]))
end

System.fetch_env!("CLUSTER_NODES")
|> String.split(",")
|> Enum.map(&String.to_atom/1)
|> Netsplit.LocalNode.start()
