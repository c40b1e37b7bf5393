defmodule Netsplit.Fence.Proxy do
  @moduledoc """
  The HTTP proxy that programs such as curl and git are given. It connects from this VM, so the
  fence decides and reports as for any connection. Each line that starts programs gets its own port.
  """

  alias Netsplit.Fence.{Caller, Hosts}

  @variables ~w(http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY)
  @options [:binary, active: false]
  @connect_timeout_ms 30_000

  @doc "Also unsets the user's proxy unless it is allowed: it leads to every other machine."
  @spec start() :: :ok
  def start do
    for name <- @variables, not allowed?(System.get_env(name)), do: System.delete_env(name)
    own? = Enum.any?(@variables, &System.get_env/1)
    :persistent_term.put(__MODULE__, unless(own?, do: spawn(fn -> serve(%{}) end)))
  end

  defp allowed?(nil), do: false

  defp allowed?(value) do
    %{host: host, port: port} = URI.parse(if value =~ "://", do: value, else: "http://" <> value)
    Hosts.any_allowed?() and Enum.any?(Hosts.resolve(host || ""), &Hosts.allowed?({&1, port}))
  end

  @doc "The variables for a program that the calling process starts, as `open_port/2` takes them."
  @spec environment() :: [{charlist, charlist | false}]
  def environment do
    case :persistent_term.get(__MODULE__) do
      nil -> []
      server -> variables(port_for(server, Caller.place()))
    end
  end

  defp variables(port) do
    direct = Hosts.machine_open?() and ~c"localhost,127.0.0.1,::1"
    proxies = for name <- @variables, do: {~c"#{name}", ~c"http://127.0.0.1:#{port}"}
    [{~c"no_proxy", direct}, {~c"NO_PROXY", direct} | proxies]
  end

  defp port_for(server, place) do
    tag = make_ref()
    send(server, {self(), tag, place})
    receive do: ({^tag, port} -> port)
  end

  defp serve(ports) do
    receive do
      {from, tag, place} ->
        ports = Map.put_new_lazy(ports, place, fn -> listen(place) end)
        send(from, {tag, ports[place]})
        serve(ports)
    end
  end

  defp listen(place) do
    {:ok, listener} = :gen_tcp.listen(0, [ip: {127, 0, 0, 1}, packet: :line] ++ @options)
    spawn(fn -> accept(listener, place) end)
    elem(:inet.port(listener), 1)
  end

  defp accept(listener, place) do
    with {:ok, client} <- :gen_tcp.accept(listener) do
      spawn(fn -> accept(listener, place) end)
      Caller.act_for(place)

      # A refusal only closes the connection: a client might take a reply for the server's.
      with {:ok, line} <- :gen_tcp.recv(client, 0),
           [method, target, version] <- String.split(line),
           uri = URI.parse(if method == "CONNECT", do: "//" <> target, else: target),
           {:ok, server} <- connect(uri) do
        begin(method, uri, version, client, server)
        for socket <- [client, server], do: :inet.setopts(socket, packet: :raw, active: :once)
        relay(%{client => server, server => client})
      end
    end
  end

  defp connect(%{host: host, port: port}) when is_binary(host) and port in 1..65_535 do
    Enum.find_value(Hosts.resolve(host), fn ip ->
      with {:error, _} <- :gen_tcp.connect(ip, port, @options, @connect_timeout_ms), do: nil
    end)
  end

  defp connect(_uri), do: nil

  defp begin("CONNECT", uri, version, client, server) do
    case :gen_tcp.recv(client, 0) do
      {:ok, header} when header not in ["\r\n", "\n"] ->
        begin("CONNECT", uri, version, client, server)

      _ ->
        :gen_tcp.send(client, "HTTP/1.1 200 OK\r\n\r\n")
    end
  end

  # The client's next request may be for another host, so it needs a new connection.
  defp begin(method, uri, version, _client, server) do
    path = URI.to_string(%URI{path: uri.path || "/", query: uri.query})
    :gen_tcp.send(server, "#{method} #{path} #{version}\r\nConnection: close\r\n")
  end

  defp relay(peers) do
    with {:tcp, socket, data} <- receive(do: (message -> message)),
         :ok <- :gen_tcp.send(peers[socket], data),
         :ok <- :inet.setopts(socket, active: :once),
         do: relay(peers)
  end
end
