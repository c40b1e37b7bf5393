defmodule Netsplit.Fence.Network do
  @moduledoc """
  The network part of the fence: connections, datagrams and DNS lookups, in both OTP socket
  backends.
  """

  alias Netsplit.Fence

  @spec call(module, atom, [term]) :: term
  def call(:inet_gethost_native, name, [host | _] = arguments) do
    text = if is_atom(host), do: Atom.to_charlist(host), else: host
    {:ok, own} = :inet.gethostname()

    known? =
      not is_list(text) or text in [~c"localhost", own] or
        match?({:ok, _}, :inet.parse_address(text))

    # Treat the lookup as local: only the resolved address shows whether the name is this machine.
    if known? or Fence.admit("look up #{text}", true) != :refused,
      do: apply(:inet_gethost_native, name, arguments),
      else: {:error, :notfound}
  end

  def call(module, name, [socket | rest] = arguments) do
    if allowed?(module, name, socket, rest),
      do: apply(module, name, arguments),
      else: {:error, :eacces}
  end

  defp allowed?(:prim_socket, :sendmmsg, socket, [messages | _]),
    do: Enum.all?(messages, &allowed?(:prim_socket, :sendmsg, socket, [&1]))

  defp allowed?(module, name, socket, arguments) do
    case destinations(module, name, arguments) do
      [] -> Fence.may_send?(socket)
      addresses -> Enum.all?(addresses, &admit?(socket, name, &1))
    end
  end

  @doc "Returns the fence target for each address of the server."
  @spec targets(%{host: String.t(), port: non_neg_integer}) :: [Fence.target()]
  def targets(server),
    do: for(address <- addresses(server), do: "connect to " <> elem(describe_address(address), 0))

  defp addresses(%{host: path, port: 0}), do: [{:local, path}]

  defp addresses(%{host: host, port: port}) do
    name = String.to_charlist(host)

    case :inet.parse_address(name) do
      {:ok, ip} ->
        [{ip, port}]

      {:error, _} ->
        for family <- [:inet, :inet6],
            {:ok, ips} <- [:inet.getaddrs(name, family)],
            ip <- ips,
            do: {ip, port}
    end
  end

  defp admit?(socket, name, address) do
    {place, local?} = describe_address(address)
    datagram? = name in [:sendto, :sendmsg]
    verdict = Fence.admit(if(datagram?, do: "send to ", else: "connect to ") <> place, local?)

    if verdict == :boot and not datagram?,
      do: Fence.track_boot_socket(socket, "send to " <> place)

    verdict != :refused
  end

  defp destinations(:prim_socket, :connect, [_ref, address]), do: [address]
  defp destinations(:prim_socket, :sendto, [_data, %{} = address | _]), do: [address]
  defp destinations(:prim_socket, :sendmsg, [%{addr: address} | _]), do: [address]
  defp destinations(:prim_inet, :connectx, [addresses | _]), do: List.wrap(addresses)
  # A connected UDP socket sends with a wildcard address and port 0.
  defp destinations(:prim_inet, :sendto, [{any, 0}, _, _]) when not is_tuple(any), do: []
  defp destinations(:prim_inet, :sendto, [{{0, 0, 0, 0}, 0}, _, _]), do: []
  defp destinations(:prim_inet, :sendto, [{{0, 0, 0, 0, 0, 0, 0, 0}, 0}, _, _]), do: []

  defp destinations(:prim_inet, name, [address, port | _])
       when name in [:connect, :async_connect, :sendto],
       do: if(is_map(address) or tuple_size(address) == 2, do: [address], else: [{address, port}])

  defp destinations(_module, _name, _arguments), do: []

  defp describe_address(%{path: path}), do: describe_address({:local, path})
  defp describe_address(%{addr: ip, port: port}), do: describe_address({ip, port})
  defp describe_address({:local, path}), do: {inspect(IO.chardata_to_string(path)), true}

  defp describe_address({family, {_, _} = address}) when is_atom(family),
    do: describe_address(address)

  defp describe_address({ip, port}) when ip in [:loopback, :any],
    do: describe_address({{127, 0, 0, 1}, port})

  defp describe_address({ip, port}) when tuple_size(ip) in [4, 8] do
    host = if tuple_size(ip) == 4, do: "#{:inet.ntoa(ip)}", else: "[#{:inet.ntoa(ip)}]"
    {"#{host}:#{port}", local?(ip)}
  end

  defp describe_address(address), do: {inspect(address), false}

  defp local?({127, _, _, _}), do: true
  defp local?({0, 0, 0, 0}), do: true
  defp local?({0, 0, 0, 0, 0, 0, 0, last}) when last in [0, 1], do: true

  defp local?(ip) do
    case :inet.getifaddrs() do
      {:ok, interfaces} -> Enum.any?(interfaces, fn {_, options} -> {:addr, ip} in options end)
      {:error, _} -> false
    end
  end
end
