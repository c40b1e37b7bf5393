defmodule SuiteTest do
  use ExUnit.Case
  @loopback {127, 0, 0, 1}
  @host ~c"127.0.0.1"

  defp check_peer(label, call) do
    Netsplit.Control.emit(:peer_started, List.to_integer(call.(:os, :getpid, [])))
    call.(:code, :add_paths, [:code.get_path()])
    {:ok, _} = call.(:application, :ensure_all_started, [:shop])
    assert call.(Probe, :connect, [Probe.port()]) == :ok
    assert Probe.connect(call.(Probe, :port, [])) == :ok
    call.(Probe, :assert_fenced, [label])
  end

  test "own ports" do
    assert Probe.connect(Probe.port()) == :ok

    for backend <- [:inet, :socket] do
      {socket, port} = Probe.listen(inet_backend: backend)
      assert Probe.connect(port, inet_backend: backend) == :ok
      :gen_tcp.close(socket)
      assert Probe.connect(port) == {:error, :econnrefused}
    end

    {:ok, udp} = :gen_udp.open(0, ip: @loopback, active: false)
    :ok = :gen_udp.send(udp, @loopback, elem(:inet.port(udp), 1), "x")
    assert {:ok, {_, _, ~c"x"}} = :gen_udp.recv(udp, 0)

    path = Path.join(System.tmp_dir!(), "socket")
    {:ok, _} = :gen_tcp.listen(0, ifaddr: {:local, path})
    assert {:ok, _} = :gen_tcp.connect({:local, path}, 0, [])
  end

  test "a port that another program has taken over" do
    {socket, port} = Probe.listen(reuseaddr: true)
    {signal, signal_port} = Probe.listen()
    assert Probe.connect(port) == :ok
    :gen_tcp.close(socket)
    Netsplit.Control.emit(:take_over, [port, signal_port])
    {:ok, _} = :gen_tcp.accept(signal)
    assert Probe.connect(port) == {:error, :eacces}
  end

  test "the VM of the tests", do: Probe.assert_fenced("tests")

  test "epmd" do
    assert :os.cmd(~c"epmd -daemon") == []
    assert System.shell("epmd -daemon > /dev/null 2>&1") == {"", 0}
    assert {names, 0} = System.cmd("epmd", ["-names"])
    assert names =~ "name early at port"
    refute names =~ "other"
    assert {:ok, [_ | _]} = :erl_epmd.names(@host)
  end

  test "a peer of the test helper", do: check_peer("early", &:erpc.call(:"early@127.0.0.1", &1, &2, &3))

  test "a peer on standard I/O, called during its boot" do
    {:ok, peer} = :peer.start(%{connection: :standard_io, wait_boot: false})
    assert :peer.call(peer, :gen_tcp, :connect, [@loopback, Routes.port("HOOK"), []], :infinity) == {:error, :eacces}
    check_peer("stdio", &:peer.call(peer, &1, &2, &3, :infinity))
  end

  test "a peer on TCP" do
    options = %{connection: {@loopback, 0}, name: :tcp, host: @host, wait_boot: :infinity}
    {:ok, peer, _} = :peer.start(options)
    assert :peer.call(peer, Node, :connect, [:"early@127.0.0.1"], :infinity)
    check_peer("tcp", &:peer.call(peer, &1, &2, &3, :infinity))
  end

  test "a slave, as LocalCluster starts it" do
    flags = ~c(-loader inet -hosts 127.0.0.1 -setcookie "#{Node.get_cookie()}")
    {:ok, node} = apply(:slave, :start, [@host, :slave, flags])
    check_peer("slave", &:erpc.call(node, &1, &2, &3))
  end

  test "a peer of a peer" do
    options = %{name: :nested, host: @host, wait_boot: :infinity}
    {:ok, _, node} = :erpc.call(:"early@127.0.0.1", :peer, :start, [options])
    check_peer("nested", &:erpc.call(node, &1, &2, &3))
  end

  test "a peer whose boot script would run before the fence" do
    assert {:error, {:eacces, _}} = :peer.start(%{connection: :standard_io, args: [~c"-boot", ~c"shop"]})
  end
end
