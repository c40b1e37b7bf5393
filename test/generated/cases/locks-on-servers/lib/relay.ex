defmodule Relay do
  @moduledoc "Relays one connection to a scratch server. While suspended with `:sys`, it is a silent link."
  use GenServer

  def start(variable) do
    {:ok, listener} = :gen_tcp.listen(0, [:binary, ip: {127, 0, 0, 1}])
    {:ok, port} = :inet.port(listener)

    {:ok, relay} =
      GenServer.start(__MODULE__, {listener, URI.parse(System.fetch_env!(variable)).port})

    {relay, port}
  end

  def open_etcd(name) do
    {relay, port} = start("ETCD_URL")
    {:ok, _pid} = :eetcd.open(name, [~c"127.0.0.1:#{port}"], connect_timeout: 30_000)
    relay
  end

  def init(ends), do: {:ok, nil, {:continue, ends}}

  def handle_continue({listener, port}, nil) do
    {:ok, client} = :gen_tcp.accept(listener)
    {:ok, server} = :gen_tcp.connect({127, 0, 0, 1}, port, [:binary])
    {:noreply, %{client => server, server => client}}
  end

  def handle_info({:tcp, from, data}, peers) do
    :gen_tcp.send(peers[from], data)
    {:noreply, peers}
  end

  def handle_info(_closed, peers), do: {:stop, :normal, peers}
end
