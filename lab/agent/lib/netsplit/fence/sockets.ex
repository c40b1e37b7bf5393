defmodule Netsplit.Fence.Sockets do
  @moduledoc "What the fence remembers of open sockets and ports, and of the lab's own servers."

  alias Netsplit.Fence
  alias Netsplit.Fence.Hosts

  @type server :: %{host: String.t(), port: non_neg_integer}

  @doc "The caller owns the table, so it must live as long as the VM."
  @spec start() :: term
  def start, do: :ets.new(__MODULE__, [:named_table, :public, read_concurrency: true])

  @spec add_server(server) :: true
  def add_server(server),
    do: :ets.insert(__MODULE__, for(at <- addresses(server), do: {{:server, at}, server}))

  defp addresses(%{host: path, port: 0}), do: [{:local, path}]
  defp addresses(%{host: host, port: port}), do: for(ip <- Hosts.resolve(host), do: {ip, port})

  @spec server?(term) :: boolean
  def server?(address), do: :ets.member(__MODULE__, {:server, address})

  @spec servers() :: [server]
  def servers, do: Enum.uniq(List.flatten(:ets.match(__MODULE__, {{:server, :_}, :"$1"})))

  @doc "Records a datagram socket whose destination is blocked."
  @spec mute(term) :: true
  def mute(socket), do: :ets.insert(__MODULE__, {{:muted, socket}})

  @spec muted?(term) :: boolean
  def muted?(socket), do: :ets.member(__MODULE__, {:muted, socket})

  @doc "Records a socket or port that the strict fence admitted only as part of a boot."
  @spec opened_at_boot(term, Fence.target()) :: true
  def opened_at_boot(socket, target), do: :ets.insert(__MODULE__, {{:boot, socket}, target})

  @spec may_send?(term) :: boolean
  def may_send?(socket) do
    case :ets.lookup(__MODULE__, {:boot, socket}) do
      [{_, target}] -> Fence.admit(:send, target) != :refused
      [] -> true
    end
  end
end
