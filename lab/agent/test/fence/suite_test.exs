defmodule Netsplit.Fence.SuiteTest do
  use ExUnit.Case

  alias Netsplit.Fence.Suite.{Commands, NameServer, Ports}

  @loopback {127, 0, 0, 1}

  test "a plain shell command is split as the shell would" do
    assert Commands.words(~S("/my otp/erl" -setcookie 'a$b' -x \"y\" "\"z\"")) ==
             ["/my otp/erl", "-setcookie", "a$b", "-x", ~S("y"), ~S("z")]

    for line <- ["epmd -daemon &", "epmd -daemon 2>/dev/null", "(epmd -daemon\n) </dev/null"],
        do: assert(Commands.words(line) == ~w(epmd -daemon))
  end

  test "a shell line that could do more has no words" do
    for rest <- ["; ls", "&& ls", "| ls", "\nls", "> file", "$(ls)", "`ls`", ~S("$X"), "'open"],
        do: assert(Commands.words("epmd -daemon " <> rest) == [])
  end

  for backend <- [:inet, :socket] do
    test "a port of the #{backend} backend is open only where and while it listens" do
      Ports.start()
      options = [inet_backend: unquote(backend), ip: @loopback, reuseaddr: true]
      {:ok, listener} = :gen_tcp.listen(0, options)
      {:ok, port} = :inet.port(listener)
      {:ok, client} = :gen_tcp.connect(@loopback, port, options)
      {:ok, _accepted} = :gen_tcp.accept(listener)

      assert Ports.state_here(:stream, {@loopback, port}) == :open
      assert Ports.state_here(:dgram, {@loopback, port}) == :foreign
      assert Ports.state_here(:stream, {{127, 0, 0, 2}, port}) != :open
      assert Ports.state_here(:stream, elem(:inet.sockname(client), 1)) == :foreign
      :gen_tcp.close(listener)
      assert Ports.state_here(:stream, {@loopback, port}) == :closed
    end
  end

  test "the name server gives a name to one node at a time" do
    epmd = NameServer.start()

    register = fn port ->
      {:ok, socket} = :gen_tcp.connect(@loopback, epmd, [:binary, active: false])
      :ok = :gen_tcp.send(socket, <<14::16, ?x, port::16, ?M, 0, 6::16, 6::16, 1::16, ?a, 0::16>>)
      {:ok, <<?v, status, _::32>>} = :gen_tcp.recv(socket, 6)
      {status, socket}
    end

    assert NameServer.lookup("a") == :unknown
    NameServer.expect("a")
    assert NameServer.lookup("a") == :down
    assert {0, first} = register.(1001)
    assert {1, _} = register.(1002)
    assert NameServer.lookup("a") == 1001
    :gen_tcp.close(first)
    assert {0, _} = register.(1003)
    assert NameServer.lookup("a") == 1003
  end
end
