defmodule PartisanTest do
  use ExUnit.Case
  alias Shop.{Member, Messages}

  @hosts 1..3

  @tag :tmp_dir
  test "nodes find each other, and each gets a message once", %{tmp_dir: folder} do
    {:ok, dns} = :gen_udp.open(0, [:binary, ip: {127, 0, 0, 1}, active: false])
    start_supervised!({Task, fn -> answer(dns) end})
    env = certificates(folder)
    [first | others] = nodes = for host <- @hosts, do: start_node(host, env, dns)
    assert_broadcasts(nodes, :before)
    assert :peer.call(first, Logger, :get_module_level, [:partisan]) == [partisan: :error]

    :peer.call(first, :init, :stop, [])
    await(fn -> not Process.alive?(first) end)
    first = start_node(1, env, dns)
    assert_broadcasts([first | others], :restarted)

    peers = :peer.call(first, :partisan, :nodes, [])
    assert peers != []
    :ok = :peer.call(first, Shop.Notifier, :notify_peers, [{:direct, 1}])
    await(fn -> Enum.count(others, &(received(&1, :direct) == [1])) == length(peers) end)
  end

  defp assert_broadcasts(nodes, tag) do
    for node <- nodes,
        do:
          await(fn ->
            length(:peer.call(node, Messages.Peers, :reachable, [])) == length(nodes)
          end)

    for {number, node} <- Enum.zip(1..60, Stream.cycle(nodes)),
        do: :ok = :peer.call(node, Messages, :send_all, [Shop.Listener, {tag, number}])

    for node <- nodes do
      await(fn -> length(received(node, tag)) >= 60 end)
      assert Enum.sort(received(node, tag)) == Enum.to_list(1..60)
    end
  end

  defp received(node, tag), do: Keyword.get_values(:peer.call(node, Member, :received, []), tag)

  defp start_node(host, env, dns) do
    {:ok, port} = :inet.port(dns)
    env = Map.merge(env, %{"NODE_IP" => "127.0.92.#{host}", "CLUSTER_DNS" => "shop.test"})

    {:ok, node, _name} =
      :peer.start_link(%{connection: :standard_io, args: [~c"-pa" | :code.get_path()]})

    {:ok, _started} = :peer.call(node, :application, :ensure_all_started, [:logger], :infinity)
    :peer.call(node, Member, :boot, [env, port], :infinity)
    node
  end

  defp answer(dns) do
    with {:ok, {ip, port, packet}} <- :gen_udp.recv(dns, 0) do
      {:ok, query} = :inet_dns.decode(packet)
      header = :inet_dns.make_header(:inet_dns.msg(query, :header), qr: true)
      record = &:inet_dns.make_rr(domain: ~c"shop.test", type: :a, data: {127, 0, 92, &1})
      reply = :inet_dns.make_msg(query, header: header, anlist: Enum.map(@hosts, record))
      :gen_udp.send(dns, ip, port, :inet_dns.encode(reply))
      answer(dns)
    end
  end

  defp certificates(folder) do
    options = [key: {:namedCurve, :secp256r1}, digest: :sha256]
    chain = :public_key.pkix_test_data(%{root: options, peer: options})

    files = %{
      "CLUSTER_CERTFILE" => {:Certificate, chain[:cert]},
      "CLUSTER_KEYFILE" => chain[:key],
      "CLUSTER_CACERTFILE" => {:Certificate, hd(chain[:cacerts])}
    }

    Map.new(files, fn {name, {type, der}} ->
      File.write!(Path.join(folder, name), :public_key.pem_encode([{type, der, :not_encrypted}]))
      {name, Path.join(folder, name)}
    end)
  end

  defp await(done?), do: Enum.find(Stream.interval(200), fn _tick -> done?.() end)
end
