defmodule Netsplit.Fence.Network do
  @moduledoc """
  The network part of the fence: connections, datagrams and DNS lookups, in both OTP socket
  backends.
  """

  alias Netsplit.Fence
  alias Netsplit.Fence.Suite

  @type address :: {:inet.ip_address(), :inet.port_number()} | {:local, binary}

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

  # A boot server takes a fixed port, which two suites cannot share. Fenced peers do not use it.
  def call(:prim_inet, :bind, [socket, address, port]) do
    unused? = Suite.role() && match?({:erl_boot_server, _, _}, Process.get(:"$initial_call"))
    :prim_inet.bind(socket, address, if(unused?, do: 0, else: port))
  end

  def call(module, :listen, [socket | _] = arguments) do
    result = apply(module, :listen, arguments)
    if Suite.role(), do: Suite.Ports.remember(socket)
    result
  end

  def call(module, name, [socket | rest] = arguments),
    do: refusal(module, name, socket, rest) || apply(module, name, arguments)

  defp refusal(:prim_socket, :sendmmsg, socket, [messages | _]),
    do: Enum.find_value(messages, &refusal(:prim_socket, :sendmsg, socket, [&1]))

  defp refusal(module, name, socket, arguments) do
    case destinations(module, name, arguments) do
      [] -> unless Fence.may_send?(socket), do: {:error, :eacces}
      addresses -> Enum.find_value(addresses, &refusal_at(socket, name, normalize(&1)))
    end
  end

  defp refusal_at(socket, name, address) do
    ask? = Suite.role() != nil and not Fence.exempt?() and elem(describe_address(address), 1)

    case ask? && Suite.Ports.state(socket, address) do
      :open -> nil
      :closed -> {:error, if(elem(address, 0) == :local, do: :enoent, else: :econnrefused)}
      _ -> unless admit?(socket, name, address), do: {:error, :eacces}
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

  @doc "Returns an address of either backend as an `t:address/0`, if it is of such a family."
  @spec normalize(term) :: term
  def normalize(%{path: path}), do: normalize({:local, path})

  def normalize(%{family: :inet6, addr: ip, port: port}) when ip in [:loopback, :any],
    do: {{0, 0, 0, 0, 0, 0, 0, 1}, port}

  def normalize(%{addr: ip, port: port}), do: normalize({ip, port})
  def normalize({:local, path}), do: {:local, IO.chardata_to_string(path)}
  def normalize({family, {_, _} = address}) when is_atom(family), do: normalize(address)
  def normalize({ip, port}) when ip in [:loopback, :any], do: {{127, 0, 0, 1}, port}
  def normalize(address), do: address

  defp describe_address({:local, path}), do: {inspect(path), true}

  defp describe_address({ip, port}) when tuple_size(ip) in [4, 8] do
    host = if tuple_size(ip) == 4, do: "#{:inet.ntoa(ip)}", else: "[#{:inet.ntoa(ip)}]"
    {"#{host}:#{port}", local?(ip)}
  end

  defp describe_address(address), do: {inspect(address), false}

  @doc "Whether the address is one of this machine."
  @spec local?(:inet.ip_address()) :: boolean
  def local?({127, _, _, _}), do: true
  def local?({0, 0, 0, 0}), do: true
  def local?({0, 0, 0, 0, 0, 0, 0, last}) when last in [0, 1], do: true

  def local?(ip) do
    case :inet.getifaddrs() do
      {:ok, interfaces} -> Enum.any?(interfaces, fn {_, options} -> {:addr, ip} in options end)
      {:error, _} -> false
    end
  end
end
