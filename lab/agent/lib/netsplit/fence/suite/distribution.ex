defmodule Netsplit.Fence.Suite.Distribution do
  @moduledoc """
  Keeps a suite's distribution to itself: on loopback, with its own epmd, and without the user's
  cookie file.

  This is also the `-epmd_module` of a peer, whose distribution starts before its fence.
  """

  alias Netsplit.{Fence, Patch}
  alias Netsplit.Fence.{Network, Suite}
  alias Netsplit.Fence.Suite.{Channel, NameServer}

  @loopback {127, 0, 0, 1}
  @cookie_file ".erlang.cookie"

  @spec install() :: :ok
  def install do
    System.put_env(environment())
    :application.set_env(:kernel, :inet_dist_use_interface, @loopback)
    hook = {__MODULE__, :replaced}
    Patch.replace(:erl_epmd, [get_epmd_port: 0, open: 1, open: 2, address_please: 3], hook)
    if Suite.role() == :tests, do: Patch.replace(:auth, [read_cookie: 0], hook)
    if Patch.exists?(:slave), do: Patch.replace(:slave, [start: 5], hook)
    :ok
  end

  @doc "The variables that point Erlang's programs to the suite's epmd."
  @spec environment() :: [{String.t(), String.t()}]
  def environment do
    port = Integer.to_string(Suite.settings().epmd)
    [{"ERL_EPMD_PORT", port}, {"ERL_EPMD_ADDRESS", "127.0.0.1"}]
  end

  @doc "Writes the default cookie of the suite's nodes."
  @spec write_cookie(Path.t()) :: :ok
  def write_cookie(directory) do
    file = Path.join(directory, @cookie_file)
    random = Base.encode32(File.open!("/dev/urandom", &IO.binread(&1, 20)))
    File.write!(file, if(Node.alive?(), do: Atom.to_string(Node.get_cookie()), else: random))
    File.chmod!(file, 0o400)
  end

  @doc "Lets peers find a VM that was given a name by its flags or its configuration."
  @spec register_running_node() :: term
  def register_running_node do
    with pid when is_pid(pid) <- Process.whereis(:erl_epmd),
         {:ok, {_, name, port}} when port > 0 <- GenServer.call(pid, :client_info_req),
         do: NameServer.register(to_string(name), port)
  end

  @doc "Notes a node that is about to start, so that a look for it does not count as blocked."
  @spec expect(String.t()) :: term
  def expect(node), do: Channel.ask_tests({:expect, hd(String.split(node, "@"))})

  @doc "Whether the calling process is connecting to the suite's node at this address."
  @spec dialing?(term) :: boolean
  def dialing?(address), do: Process.delete(__MODULE__) == address

  @doc false
  @spec replaced(atom, [term], function) :: term
  def replaced(:read_cookie, [], _original) do
    {:ok, cookie} = :prim_file.read_file(Path.join(Suite.settings().directory, @cookie_file))
    {:ok, String.to_charlist(cookie)}
  end

  def replaced(:get_epmd_port, [], _original), do: Suite.settings().epmd

  def replaced(:open, [ip | _] = arguments, original) do
    if Network.local?(ip),
      do: Fence.exempt(fn -> :gen_tcp.connect(@loopback, Suite.settings().epmd, [:inet]) end),
      else: apply(original, arguments)
  end

  def replaced(:address_please, [name, host, _family], _original) do
    case Channel.ask_tests({:node, to_string(name)}) do
      port when is_integer(port) ->
        Process.put(__MODULE__, {@loopback, port})
        {:ok, @loopback, port, 6}

      missing ->
        if missing == :unknown, do: Fence.block("connect to the node #{name}@#{host}")
        {:error, :nxdomain}
    end
  end

  # `:slave` pings a node before it starts it.
  def replaced(:start, [_host, name | _] = arguments, original) do
    expect(to_string(name))
    apply(original, arguments)
  end

  @spec address_please(charlist, charlist, :inet | :inet6) :: term
  def address_please(name, host, family) do
    if :ets.whereis(Fence) == :undefined,
      do: {:ok, @loopback},
      else: :erl_epmd.address_please(name, host, family)
  end

  @spec start_link() :: term
  defdelegate start_link, to: :erl_epmd
  @spec register_node(charlist, :inet.port_number(), :inet | :inet_tcp) :: term
  defdelegate register_node(name, port, family), to: :erl_epmd
  @spec port_please(charlist, :inet.ip_address()) :: term
  defdelegate port_please(name, ip), to: :erl_epmd
  @spec names(charlist) :: term
  defdelegate names(host), to: :erl_epmd
end
