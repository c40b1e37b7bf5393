defmodule Bench.Nodes do
  @moduledoc "Starts and calls the nodes of a benchmark. Each has its own loopback address."

  @members for n <- 1..3, do: :"shop@127.0.1.#{n}"

  @spec members() :: [node]
  def members, do: @members

  @doc "Boots a node from its disk. The modules in `paths` replace the project's."
  @spec boot(node, [charlist]) :: :ok
  def boot(node, paths \\ []) do
    [name, host] = :string.split(~c"#{node}", ~c"@")
    {port, cookie} = network()
    address = "{#{String.replace("#{host}", ".", ",")}}"

    flags =
      ~w(-start_epmd false -erl_epmd_port #{port} -setcookie #{cookie}) ++
        ~w(-kernel inet_dist_use_interface #{address})

    options = %{name: name, host: host, longnames: true, connection: :standard_io}
    options = Map.merge(options, %{args: Enum.map(flags, &to_charlist/1), wait_boot: 120_000})
    {:ok, peer, ^node} = :peer.start_link(options)
    :persistent_term.put({__MODULE__, node}, peer)
    :ok = call(node, :code, :add_pathsa, [Enum.reverse(paths ++ :code.get_path())])

    settings = [
      # After a restart, the VM logs an error for each reply to a caller that is gone.
      logger: [level: :critical],
      ra: [data_dir: ~c"#{Path.expand("disks")}"],
      shop: [{Shop.Raft, nodes: @members}, {Shop.Stock.Raft, nodes: @members}]
    ]

    call(node, Application, :put_all_env, [settings, [persistent: true]])
    {:ok, _started} = call(node, Application, :ensure_all_started, [:shop])
    :ok
  end

  @doc "Halts the node, and returns once its port is free."
  @spec stop(node) :: :ok
  def stop(node) do
    pid = call(node, System, :pid, [])
    :peer.stop(:persistent_term.get({__MODULE__, node}))
    until(fn -> elem(System.cmd("ps", ["-o", "stat=", "-p", pid]), 0) =~ ~r/^(Z|$)/ end)
  end

  @spec call(node, module, atom, list) :: term
  def call(node, module, function, arguments) do
    peer = :persistent_term.get({__MODULE__, node})
    :peer.call(peer, module, function, arguments, :infinity)
  end

  @doc "Runs the function on all members at once."
  @spec on_members((-> result)) :: [result] when result: term
  def on_members(function) do
    @members
    |> Enum.map(&Task.async(fn -> on(&1, function) end))
    |> Task.await_many(:infinity)
  end

  @spec on(node, (-> result)) :: result when result: term
  def on(node, function), do: call(node, :erlang, :apply, [function, []])

  @doc "Waits for the startup probe, as a rollout does."
  @spec await_probe(node) :: :ok
  def await_probe(node) do
    until(fn ->
      try do
        call(node, Shop.StartupProbe, :check!, []) == :ok
      catch
        _kind, _not_ready -> false
      end
    end)
  end

  @spec until((-> boolean), integer) :: :ok
  def until(condition, deadline \\ System.monotonic_time(:second) + 120) do
    cond do
      condition.() -> :ok
      System.monotonic_time(:second) > deadline -> raise "#{inspect(condition)} stayed false"
      true -> with :ok <- Process.sleep(100), do: until(condition, deadline)
    end
  end

  defp network do
    with nil <- Process.get(:network) do
      {:ok, socket} = :gen_tcp.listen(0, ip: {127, 0, 0, 1})
      {:ok, port} = :inet.port(socket)
      :gen_tcp.close(socket)
      Process.put(:network, {port, Base.encode16(:crypto.strong_rand_bytes(12))})
      network()
    end
  end
end
