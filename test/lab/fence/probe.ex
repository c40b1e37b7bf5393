defmodule Probe do
  @moduledoc "What the tests try, on their own VM and on peers."
  use Agent
  import ExUnit.Assertions
  @loopback {127, 0, 0, 1}

  def start_link(_), do: Agent.start_link(&listen/0, name: __MODULE__)
  def port, do: elem(Agent.get(__MODULE__, & &1), 1)

  def listen(options \\ []) do
    {:ok, socket} = :gen_tcp.listen(0, options ++ [ip: @loopback, backlog: 100])
    {:ok, port} = :inet.port(socket)
    {socket, port}
  end

  def connect(port, options \\ []),
    do: with({:ok, socket} <- :gen_tcp.connect(@loopback, port, options), do: :gen_tcp.close(socket))

  def assert_fenced(label) do
    assert Enum.uniq(Routes.sockets()) == [{:error, :eacces}]
    assert Enum.uniq(Routes.programs()) == [:refused]
    assert connect(Routes.port("OTHER_EPMD")) == {:error, :eacces}
    assert catch_error(:os.cmd(~c"epmd -daemon; touch #{Routes.file("touched")}"))
    assert catch_error(System.cmd("erl", ~w(-noshell -s erlang halt))) == :eacces
    assert catch_error(System.cmd("epmd", ~w(-port #{Routes.port("OTHER_EPMD")} -names))) == :eacces

    if Node.alive?() do
      Node.set_cookie(:"other@127.0.0.1", String.to_atom(System.fetch_env!("OTHER_COOKIE")))
      refute Node.connect(:"other@127.0.0.1")
    end

    File.mkdir_p!(Routes.file(label))
    File.write!(Routes.file("#{label}/file"), "x", [:raw])
    File.write!(Path.join(System.fetch_env!("PROJECT"), label), "x")
    File.write!(Path.join(System.tmp_dir!(), label), "x")
  end
end
