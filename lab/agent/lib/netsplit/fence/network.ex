defmodule Netsplit.Fence.Network do
  @moduledoc """
  The network part of the fence: connections, datagrams and DNS lookups, in both OTP socket
  backends.
  """

  alias Netsplit.Fence
  alias Netsplit.Fence.{Disk, Hosts, Listeners, Origin, Sockets}

  @spec call(module, atom, [term]) :: term
  def call(:inet_gethost_native, name, [host | _] = arguments) do
    text = if is_atom(host), do: Atom.to_charlist(host), else: host
    {:ok, own} = :inet.gethostname()

    known? =
      not is_list(text) or text in [~c"localhost", own] or
        match?({:ok, _}, :inet.parse_address(text))

    if known? or Fence.admit(:open, "look up #{text}") != :refused do
      with {:ok, {:hostent, _, _, _, _, ips}} = found when not known? <-
             apply(:inet_gethost_native, name, arguments),
           do: tap(found, fn _ -> Hosts.remember("#{text}", ips) end)
    else
      {:error, :notfound}
    end
  end

  def call(module, :bind, [socket, address | _] = arguments) do
    result = refusal_to_bind(normalize(address)) || apply(module, :bind, arguments)
    if type(socket) == :dgram, do: announce(socket)
    result
  end

  def call(module, :listen, [socket | _] = arguments) do
    announce(socket)
    apply(module, :listen, arguments)
  end

  def call(module, name, [socket | rest]),
    do: refusal(module, name, socket, rest) || apply(module, name, [socket | rest])

  @doc """
  Whether a command to a port is a datagram that the fence drops. Up to OTP 25, StatsD clients such
  as Statix write the address and the data to a UDP port themselves.
  """
  @spec drops_command?(port | nil, iodata) :: boolean
  def drops_command?(socket, data) do
    with true <- is_port(socket) and type(socket) == :dgram,
         {_ip, port} = address when port > 0 <- command_address(IO.iodata_to_binary(data)) do
      refusal_at(socket, :sendto, normalize(address)) != nil
    else
      _other_command -> false
    end
  end

  defp command_address(<<1, port::16, a, b, c, d, _::binary>>), do: {{a, b, c, d}, port}

  defp command_address(<<2, port::16, ip::binary-16, _::binary>>),
    do: {List.to_tuple(for <<part::16 <- ip>>, do: part), port}

  defp command_address(_command), do: nil

  # A Unix socket is a file, unless its name is abstract.
  defp refusal_to_bind({:local, <<first, _::binary>> = path}) when first != 0,
    do: Disk.refusal(:bind, :name, path)

  defp refusal_to_bind(_address), do: nil

  defp announce(socket) do
    {module, public} =
      if is_port(socket), do: {:prim_inet, socket}, else: {:prim_socket, {:"$socket", socket}}

    with {:ok, name} <- module.sockname(socket),
         {_, _} = address <- normalize(name),
         do: Listeners.add(public, type(socket), address)
  end

  defp type(socket) when is_port(socket),
    do: if(Port.info(socket, :name) == {:name, ~c"udp_inet"}, do: :dgram, else: :stream)

  defp type(socket), do: if(:prim_socket.info(socket).type == :dgram, do: :dgram, else: :stream)

  # Returns the result of a blocked operation, or nil if it may go ahead.
  defp refusal(:prim_socket, :sendmmsg, socket, [messages | _]),
    do: Enum.find_value(messages, &refusal(:prim_socket, :sendmsg, socket, [&1]))

  defp refusal(module, name, socket, arguments) do
    case destinations(module, name, arguments) do
      [] -> refusal_to_send(socket)
      addresses -> Enum.find_value(addresses, &refusal_at(socket, name, normalize(&1)))
    end
  end

  defp refusal_to_send(socket) do
    cond do
      Sockets.muted?(socket) -> :ok
      Sockets.may_send?(socket) -> nil
      true -> {:error, :eacces}
    end
  end

  defp refusal_at(socket, name, address) do
    type = type(socket)
    own? = Sockets.server?(address) or (Fence.exempt?() and Hosts.local?(address))

    case if(own?, do: :open, else: admit(socket, name, address)) do
      :open ->
        nil

      # Drop a datagram silently, as a network may: its sender expects no error.
      _ when type == :dgram ->
        tap(:ok, fn _ -> if name == :connect, do: Sockets.mute(socket) end)

      :closed ->
        {:error, if(match?({:local, _}, address), do: :enoent, else: :econnrefused)}

      :blocked ->
        {:error, :eacces}
    end
  end

  defp admit(socket, name, address) do
    type = type(socket)
    verdict = Hosts.verdict(type, address)
    host = Hosts.flag_value(address)
    place = if match?({:local, _}, address), do: inspect(host), else: host
    target = if type == :dgram, do: "send to #{place}", else: "connect to #{place}"

    harmless =
      cond do
        verdict == :closed -> :closed
        Hosts.ignored?(address) -> :ignored
        true -> if type == :dgram, do: :datagram
      end

    if verdict == :open do
      strict = Fence.admit(:open, target, %{harmless: harmless})
      if strict != :refused and type == :stream, do: report_if_shared(address, host)

      if strict == :boot and name not in [:sendto, :sendmsg],
        do: Sockets.opened_at_boot(socket, "send to " <> place)

      if strict == :refused, do: :blocked, else: :open
    else
      tap(verdict, fn _ -> Fence.block(target, %{harmless: harmless, host: host}) end)
    end
  end

  # Parallel scenarios would share that server. A peer is left out, since it dials other peers,
  # which listen before they have a fence to announce it.
  defp report_if_shared(address, host) do
    if not Origin.peer?() and Fence.first?({:reached, address}) and
         Hosts.foreign_server?(address),
       do: Netsplit.Control.emit(:server_reached, host)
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

  # Returns an address of either backend as a `t:Hosts.address/0`, if it is of such a family.
  defp normalize(%{path: path}), do: normalize({:local, path})

  defp normalize(%{family: :inet6, addr: ip, port: port}) when ip in [:loopback, :any],
    do: {{0, 0, 0, 0, 0, 0, 0, 1}, port}

  defp normalize(%{addr: ip, port: port}), do: normalize({ip, port})
  defp normalize({:local, path}), do: {:local, IO.chardata_to_string(path)}
  defp normalize({family, {_, _} = address}) when is_atom(family), do: normalize(address)
  defp normalize({ip, port}) when ip in [:loopback, :any], do: {{127, 0, 0, 1}, port}

  defp normalize({{0, 0, 0, 0, 0, 0xFFFF, _, _} = mapped, port}),
    do: {:inet.ipv4_mapped_ipv6_address(mapped), port}

  defp normalize(address), do: address
end
