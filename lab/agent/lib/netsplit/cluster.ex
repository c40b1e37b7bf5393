defmodule Netsplit.Cluster do
  @moduledoc "Connects the lab's nodes, in place of the application's own discovery."

  @peers {__MODULE__, :peers}
  @strangers {__MODULE__, :strangers}
  @cookie {__MODULE__, :cookie}
  @discovery [Cluster.Supervisor, DNSCluster]
  @members {__MODULE__, :members}

  @spec port(map) :: :inet.port_number()
  def port(_) do
    :persistent_term.put(@cookie, Node.get_cookie())
    :persistent_term.get({Netsplit.Epmd, :port})
  end

  @doc "Sets the reachable nodes. A former peer stays known, without a port."
  @spec introduce(%{ports: %{String.t() => :inet.port_number() | nil}}) :: nil
  def introduce(%{ports: ports}) do
    former = Map.new(peers(), fn {name, _} -> {name, nil} end)
    current = Map.new(ports, fn {name, port} -> {String.to_atom(name), port} end)
    :persistent_term.put(@peers, Map.merge(former, current))

    # A cookie for each peer still holds when the application sets its own.
    for {name, _} <- current, name != node() do
      :erlang.set_cookie(name, :persistent_term.get(@cookie))
    end

    for name <- Node.list(:connected), current[name] == nil, do: Node.disconnect(name)
    nil
  end

  @spec put_size(%{size: String.t()}) :: nil
  def put_size(%{size: size}) do
    System.put_env("CLUSTER_SIZE", size)
    nil
  end

  @doc "The `net_ticktime` in seconds, if the application's code or configuration has changed it."
  @spec tick_time(map) :: pos_integer | nil
  def tick_time(_) do
    running = with {:ongoing_change_to, seconds} <- :net_kernel.get_net_ticktime(), do: seconds
    configured = Application.get_env(:kernel, :net_ticktime)
    Enum.find([running, configured], &(is_integer(&1) and &1 > 0 and &1 != 60))
  end

  @spec connect(map) :: nil
  def connect(_) do
    for name <- reachable(), not connect_within(name, 100) do
      raise "#{node()} cannot connect to #{name} on 127.0.0.1."
    end

    :global.sync()
    nil
  end

  # The peer may not have noticed yet that the previous connection was closed.
  defp connect_within(_name, 0), do: false

  defp connect_within(name, tries) do
    with false <- Node.connect(name) == true do
      Process.sleep(20)
      connect_within(name, tries - 1)
    end
  end

  @doc "Sets the peers that discovery finds. Without this it finds all that are reachable."
  @spec advertise(%{members: [String.t()]}) :: nil
  def advertise(%{members: names}) do
    :persistent_term.put(@members, Enum.map(names, &String.to_atom/1))
    nil
  end

  @doc "Tries each member once, and waits for `:global`."
  @spec join(map) :: nil
  def join(_) do
    Enum.each(members(), &Node.connect/1)
    :global.sync()
    nil
  end

  @doc "From now on retries the members that are not connected, as discovery does."
  @spec keep_connected(map) :: nil
  def keep_connected(_) do
    # The process must not belong to the application, nor show up as one of its own.
    {:group_leader, leader} = Process.info(Process.whereis(Netsplit.Control), :group_leader)

    spawn(fn ->
      Process.group_leader(self(), leader)
      if :yes == register(), do: reconnect()
    end)

    nil
  end

  defp register do
    Process.register(self(), __MODULE__)
    :yes
  rescue
    ArgumentError -> :no
  end

  @spec reconnect() :: no_return
  defp reconnect do
    Process.sleep(200 + :rand.uniform(200))
    Enum.each(members() -- Node.list(), &Node.connect/1)
    reconnect()
  end

  @doc "The port of a peer. Any other name is recorded for `strangers/1`."
  @spec lookup(node) :: :inet.port_number() | nil
  def lookup(name) do
    with :error <- Map.fetch(peers(), name) do
      :persistent_term.put(@strangers, Enum.uniq(strangers(%{}) ++ [name]))
      nil
    else
      {:ok, port} -> port
    end
  end

  @doc "The nodes outside the lab that the application has tried to reach."
  @spec strangers(map) :: [node]
  def strangers(_), do: :persistent_term.get(@strangers, [])

  @doc "Whether the project has a library whose discovery is replaced."
  @spec discovers?(map) :: boolean
  def discovers?(_), do: Enum.any?(@discovery, &Netsplit.Patch.wrapped?/1)

  @doc "Makes libcluster and DNSCluster connect to the lab's nodes and look for no others."
  @spec replace_discovery() :: :ok
  def replace_discovery do
    for module <- @discovery, Netsplit.Patch.exists?(module) do
      Netsplit.Patch.wrap(module, [start_link: 1], {__MODULE__, :discover})
    end

    :ok
  end

  @doc false
  @spec discover(atom, [term], function) :: :ignore
  def discover(_name, _arguments, _original) do
    drill? = :persistent_term.get(@members, nil) != nil
    Netsplit.Control.emit(:discovery_started, nil)

    if drill? do
      await_advertised(2000)
      Enum.each(members(), &Node.connect/1)
      keep_connected(%{})
    else
      join(%{})
    end

    :ignore
  end

  # Of two nodes that start their discovery at once, at least one then finds the other.
  defp await_advertised(tries) do
    if tries > 0 and not advertised?() do
      Process.sleep(5)
      await_advertised(tries - 1)
    end
  end

  defp advertised?, do: node() in :persistent_term.get(@members)

  defp members, do: List.delete(:persistent_term.get(@members, reachable()), node())
  defp peers, do: :persistent_term.get(@peers, %{})
  defp reachable, do: for({name, port} <- peers(), port != nil, name != node(), do: name)
end
