defmodule Netsplit.Fence.Listeners do
  @moduledoc """
  Tells who listens at an address of this machine, without connecting to it.

  Each VM of the lab has a directory, with an empty file for each socket on which it listens. The
  file goes when the socket closes, because another program may take the port. The CLI removes the
  directory when the VM exits.
  """

  alias Netsplit.Fence.{Disk, Hosts}

  @doc "`directory` is this VM's. Those of the other VMs are beside it."
  @spec start(Path.t()) :: :ok
  def start(directory), do: :persistent_term.put(__MODULE__, {directory, spawn(&watch/0)})

  defp watch(files \\ %{}) do
    receive do
      {socket, file} ->
        watch(Map.put(files, monitor(socket), file))

      {:DOWN, monitor, _, _, _} ->
        :prim_file.delete(files[monitor])
        watch(Map.delete(files, monitor))
    end
  end

  defp monitor(socket) when is_port(socket), do: Port.monitor(socket)
  defp monitor(socket), do: :socket.monitor(socket)

  @doc "Announces a bound socket to all VMs of the lab."
  @spec add(port | :socket.socket(), Hosts.socket_type(), Hosts.address()) :: term
  def add(socket, type, {host, port}) do
    {directory, watcher} = :persistent_term.get(__MODULE__)
    file = "#{directory}/#{prefix(type, host, port)}#{:erlang.unique_integer([:positive])}"
    :prim_file.write_file(file, "")
    send(watcher, {socket, file})
  end

  @doc "Whether a VM of the lab listens there. A socket in the lab's folders may be a program's."
  @spec in_lab?(Hosts.socket_type(), Hosts.address()) :: boolean
  def in_lab?(type, {:local, <<first, _::binary>> = path}) when first != 0,
    do: Disk.in_lab?(path) or announced?(type, {:local, path})

  def in_lab?(type, address), do: announced?(type, address)

  defp announced?(type, {host, port}) do
    prefixes = for bound <- covering(host), do: prefix(type, bound, port)
    all = Path.dirname(elem(:persistent_term.get(__MODULE__), 0))
    files = Enum.flat_map(list(all), &list(Path.join(all, &1)))
    Enum.any?(files, &String.starts_with?(&1, prefixes))
  end

  # The addresses to which a socket may be bound, if it receives what is sent to `host`.
  defp covering(:local), do: [:local]
  defp covering({0, 0, 0, 0}), do: covering({127, 0, 0, 1})
  defp covering({_, _, _, _} = ip), do: [ip, {0, 0, 0, 0}, {0, 0, 0, 0, 0, 0, 0, 0}]
  defp covering(ip), do: [ip, {0, 0, 0, 0, 0, 0, 0, 0}]

  defp prefix(type, host, port),
    do: Base.encode16(:erlang.md5(:erlang.term_to_binary({type, host, port}))) <> "-"

  defp list(directory) do
    case :prim_file.list_dir(directory) do
      {:ok, names} -> Enum.map(names, &List.to_string/1)
      {:error, _} -> []
    end
  end

  @doc "Whether nothing listens there. A port that this user may not bind counts as taken."
  @spec vacant?(Hosts.socket_type(), Hosts.address()) :: boolean
  def vacant?(_type, {:local, path}), do: :prim_file.read_file_info(path) == {:error, :enoent}
  def vacant?(:dgram, _address), do: false

  # BSD lets a wildcard and a specific address share a port, so try both.
  def vacant?(:stream, {ip, port}) do
    family = if tuple_size(ip) == 4, do: :inet, else: :inet6
    results = for host <- [ip, :any], do: try_bind(%{family: family, addr: host, port: port})
    not Enum.any?(results, &(&1 in [{:error, :eaddrinuse}, {:error, :eacces}]))
  end

  defp try_bind(address) do
    with {:ok, socket} <- :socket.open(address.family, :stream) do
      :socket.setopt(socket, {:socket, :reuseaddr}, true)
      if address.family == :inet6, do: :socket.setopt(socket, {:ipv6, :v6only}, true)
      tap(:socket.bind(socket, address), fn _ -> :socket.close(socket) end)
    end
  end
end
