defmodule Netsplit.Fence.Suite.Ports do
  @moduledoc """
  Tells whether a socket of the suite listens at an address. It asks the socket each time, because
  another program may take a port as soon as it is closed.
  """

  alias Netsplit.Fence.Network
  alias Netsplit.Fence.Suite.{Channel, Distribution}

  @typedoc "A socket of `:prim_inet` or of `:prim_socket`."
  @type socket :: port | reference
  @typedoc "`:closed` means that the suite listened on this port, and that nothing does now."
  @type state :: :open | :closed | :foreign

  @any {0, 0, 0, 0}
  @any6 {0, 0, 0, 0, 0, 0, 0, 0}

  @doc "Creates the table of known listeners, which the caller owns."
  @spec start() :: term
  def start, do: :ets.new(__MODULE__, [:named_table, :public])

  @doc "Notes a socket that receives, to find it quickly and to know its port once it is closed."
  @spec remember(socket) :: term
  def remember(socket) do
    with {:ok, {_, port}} <- bound_address(socket),
         do: :ets.insert(__MODULE__, {{type(socket), port}, socket})
  end

  @doc "What `socket` would reach at a local address."
  @spec state(socket, Network.address()) :: state
  def state(socket, address) do
    type = type(socket)
    here = if Distribution.dialing?(address), do: :open, else: state_here(type, address)
    others = if here == :open, do: [], else: Channel.ask_others({:port, type, address})
    Enum.find([:open, :closed], :foreign, &(&1 in [here | others]))
  end

  @doc "Like `state/2`, for the sockets of this VM only."
  @spec state_here(atom, Network.address()) :: state
  def state_here(type, {_, port} = address) do
    known = for {_, socket} <- :ets.lookup(__MODULE__, {type, port}), do: socket
    receives? = &receives?(&1, type, address)

    cond do
      Enum.any?(known, receives?) -> :open
      socket = Enum.find(sockets(), receives?) -> tap(:open, fn _ -> remember(socket) end)
      known != [] and type == :stream and vacant?(address) -> :closed
      true -> :foreign
    end
  end

  defp sockets, do: Port.list() ++ for({:"$socket", ref} <- :socket.which_sockets(), do: ref)

  defp receives?(socket, type, {host, port}) do
    with true <- type != nil and type(socket) == type,
         {:ok, {bound, ^port}} <- bound_address(socket),
         do: covers?(socket, bound, host) and (type == :dgram or listening?(socket)),
         else: (_ -> false)
  end

  defp covers?(_socket, host, host), do: true
  defp covers?(_socket, @any, {_, _, _, _}), do: true
  defp covers?(_socket, {127, 0, 0, 1}, @any), do: true
  defp covers?(socket, @any6, {_, _, _, _}), do: ipv6_only(socket) == {:ok, false}
  defp covers?(_socket, bound, _host), do: bound == @any6

  # Binding tells without a connection. BSD lets a wildcard and a specific address share a port.
  defp vacant?({:local, path}), do: :prim_file.read_link_info(path) == {:error, :enoent}

  defp vacant?({ip, port}) do
    family = if tuple_size(ip) == 4, do: :inet, else: :inet6
    Enum.all?([ip, :any], &(try_bind(%{family: family, addr: &1, port: port}) == :ok))
  end

  defp try_bind(address) do
    with {:ok, socket} <- :socket.open(address.family, :stream) do
      :socket.setopt(socket, {:socket, :reuseaddr}, true)
      tap(:socket.bind(socket, address), fn _ -> :socket.close(socket) end)
    end
  end

  defp type(socket) when is_port(socket) do
    case Port.info(socket, :name) do
      {:name, ~c"tcp_inet"} -> :stream
      {:name, ~c"udp_inet"} -> :dgram
      _ -> nil
    end
  end

  defp type(socket), do: :prim_socket.info(socket).type

  defp bound_address(socket) do
    name =
      if is_port(socket), do: :prim_inet.sockname(socket), else: :prim_socket.sockname(socket)

    with {:ok, address} <- name, do: {:ok, Network.normalize(address)}
  end

  defp listening?(socket) when is_port(socket) do
    case :prim_inet.getstatus(socket) do
      {:ok, flags} -> :listen in flags
      _ -> false
    end
  end

  defp listening?(socket), do: :listening in :prim_socket.info(socket).rstates

  defp ipv6_only(socket) when is_port(socket), do: :prim_inet.getopt(socket, :ipv6_v6only)
  defp ipv6_only(socket), do: :prim_socket.getopt(socket, {:ipv6, :v6only})
end
