defmodule Netsplit.Fence.Hosts do
  @moduledoc "Decides which addresses the default fence lets a VM reach, and names them."

  alias Netsplit.Fence.{Disk, Listeners}

  @typedoc "A value of `--allow-host` or `--ignore-host`. The host of a Unix socket is its path."
  @type pattern :: %{host: String.t(), port: :inet.port_number() | nil}
  @type address :: {:inet.ip_address(), :inet.port_number()} | {:local, binary}
  @type socket_type :: :stream | :dgram

  @loopback_names ~w(localhost 127.0.0.1 ::1 0.0.0.0 ::)
  @proxy_variables ~w(http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY)
  @epmd_port 4369

  @doc "Creates the table of looked-up names. The caller owns it, so it must live as long as the VM."
  @spec start() :: :ets.table()
  def start, do: :ets.new(__MODULE__, [:named_table, :public])

  @doc "A proxy leads to every other machine."
  @spec unset_proxies() :: :ok
  def unset_proxies, do: Enum.each(@proxy_variables, &unset_unless_allowed/1)

  defp unset_unless_allowed(variable) do
    with value when value != nil <- System.get_env(variable),
         false <- settings().allowed != [] and allowed_proxy?(value),
         do: System.delete_env(variable)
  end

  defp allowed_proxy?(value) do
    %{host: host, port: port} = URI.parse(if value =~ "://", do: value, else: "http://" <> value)
    Enum.any?(resolve(host || ""), &allowed?({&1, port}))
  end

  @doc "`:closed` means that nothing listens at this address of this machine."
  @spec verdict(socket_type, term) :: :open | :closed | :blocked
  def verdict(type, address) do
    cond do
      allowed?(address) or name_server?(address) -> :open
      not local?(address) -> :blocked
      settings().isMachineOpen and not ignored?(address) -> :open
      true -> listener_verdict(type, address)
    end
  end

  @spec listener_verdict(socket_type, term) :: :open | :closed | :blocked
  defp listener_verdict(type, address) do
    cond do
      Listeners.in_lab?(type, address) -> :open
      Listeners.vacant?(type, address) -> :closed
      # A node may have begun to listen since the first look.
      Listeners.in_lab?(type, address) -> :open
      true -> :blocked
    end
  end

  @doc "Whether a server of this machine listens there that is neither the lab's nor epmd."
  @spec foreign_server?(term) :: boolean
  def foreign_server?({_host, @epmd_port}), do: false

  def foreign_server?(address) do
    local?(address) and not Listeners.in_lab?(:stream, address) and
      not Listeners.vacant?(:stream, address)
  end

  @spec allowed?(term) :: boolean
  def allowed?(address),
    do: Enum.any?(settings().allowed, &matches?(&1, address)) and not ignored?(address)

  @spec ignored?(term) :: boolean
  def ignored?(address), do: Enum.any?(settings().ignored, &matches?(&1, address))

  defp matches?(%{host: "/" <> _ = host}, {:local, path}),
    do: Disk.resolve_path(host, true) == Disk.resolve_path(path, true)

  defp matches?(%{host: "@" <> name}, {:local, path}), do: path == <<0>> <> name

  defp matches?(%{host: <<first, _::binary>> = host, port: wanted}, {ip, port})
       when is_tuple(ip) and wanted in [nil, port] and first not in ~c"/@" do
    loopback? = "#{:inet.ntoa(ip)}" in @loopback_names

    case {:inet.parse_strict_address(~c"#{host}"), name_of(ip)} do
      _ when host in @loopback_names -> loopback?
      {{:ok, given}, _} -> given == ip
      # The client has its own resolver, or was given the address.
      {_, nil} -> not loopback? and ip in Netsplit.Fence.exempt(fn -> resolve(host) end)
      {_, name} -> name == host
    end
  end

  defp matches?(_pattern, _address), do: false

  defp name_server?({_, 53} = address), do: address in :inet_db.res_option(:nameservers)
  defp name_server?(_address), do: false

  @doc "The addresses of a name, in both families."
  @spec resolve(String.t()) :: [:inet.ip_address()]
  def resolve(host) do
    for family <- [:inet, :inet6],
        {:ok, ips} <- [:inet.getaddrs(String.to_charlist(host), family)],
        ip <- ips,
        do: ip
  end

  @doc "Notes that the calling process has looked up a name."
  @spec remember(String.t(), [:inet.ip_address()]) :: true
  def remember(name, ips) do
    name = name |> String.downcase() |> String.trim_trailing(".")
    time = :erlang.unique_integer([:monotonic])
    :ets.insert(__MODULE__, for(ip <- ips, do: {{ip, name}, self(), time}))
  end

  # Names can share an address, so prefer the latest one that this process looked up.
  defp name_of(ip) do
    lookups =
      for [name, pid, time] <- :ets.match(__MODULE__, {{ip, :"$1"}, :"$2", :"$3"}),
          do: {pid == self(), time, name}

    if lookups != [], do: elem(Enum.max(lookups), 2)
  end

  @doc "The address as a value of `--allow-host`, with the name under which it was looked up."
  @spec flag_value(term) :: String.t()
  def flag_value({:local, <<0, name::binary>>}), do: "@" <> name
  def flag_value({:local, path}), do: Netsplit.Files.real(Path.expand(path))

  def flag_value({ip, port}) when tuple_size(ip) in [4, 8] do
    number = if tuple_size(ip) == 4, do: "#{:inet.ntoa(ip)}", else: "[#{:inet.ntoa(ip)}]"
    "#{name_of(ip) || number}:#{port}"
  end

  def flag_value(address), do: inspect(address)

  @doc "Whether the address is one of this machine."
  @spec local?(term) :: boolean
  def local?({:local, _}), do: true
  def local?({{127, _, _, _}, _}), do: true
  def local?({{0, 0, 0, 0}, _}), do: true
  def local?({{0, 0, 0, 0, 0, 0, 0, last}, _}) when last in [0, 1], do: true

  def local?({ip, _}) do
    case :inet.getifaddrs() do
      {:ok, interfaces} -> Enum.any?(interfaces, fn {_, options} -> {:addr, ip} in options end)
      {:error, _} -> false
    end
  end

  def local?(_address), do: false

  defp settings, do: Netsplit.Fence.settings()
end
