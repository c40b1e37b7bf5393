defmodule Netsplit.Fence.Suite.NameServer do
  @moduledoc """
  The epmd of a suite. It runs in the VM of `mix test`, on a free loopback port, and speaks the
  part of epmd's protocol that registers, finds and lists nodes.
  """

  alias Netsplit.Fence.Suite.Channel

  @register ?x
  @registered ?v
  @find ?z
  @found ?w
  @list ?n

  @doc "Returns the server's port. The server lives as long as the caller."
  @spec start() :: :inet.port_number()
  def start do
    :ets.new(__MODULE__, [:named_table, :public])
    options = [:binary, ip: {127, 0, 0, 1}, active: false, backlog: 1024]
    {:ok, listener} = :gen_tcp.listen(0, options)
    {:ok, port} = :inet.port(listener)

    Channel.serve(listener, fn socket ->
      with {:ok, <<size::16>>} <- :gen_tcp.recv(socket, 2),
           {:ok, request} <- :gen_tcp.recv(socket, size),
           do: answer(request, socket, port)
    end)

    port
  end

  @doc "A node's port. `:down` is for a node of the suite that has stopped or is yet to start."
  @spec lookup(String.t()) :: :inet.port_number() | :down | :unknown
  def lookup(name) do
    case :ets.lookup(__MODULE__, {:up, name}) do
      [{_, port}] -> port
      [] -> if :ets.member(__MODULE__, {:known, name}), do: :down, else: :unknown
    end
  end

  @doc "Notes that the suite is about to start a node of this name."
  @spec expect(String.t()) :: true
  def expect(name), do: :ets.insert(__MODULE__, {{:known, name}, true})

  @doc "Returns false if the name is taken."
  @spec register(String.t(), :inet.port_number()) :: boolean
  def register(name, port) do
    expect(name)
    :ets.insert_new(__MODULE__, {{:up, name}, port})
  end

  defp answer(<<@register, port::16, _::48, n::16, name::binary-size(n), _::binary>>, socket, _) do
    if register_when_free(name, port, 25) do
      creation = 4 + :erlang.unique_integer([:positive, :monotonic])
      :gen_tcp.send(socket, <<@registered, 0, creation::32>>)
      :gen_tcp.recv(socket, 0)
      :ets.delete(__MODULE__, {:up, name})
    else
      :gen_tcp.send(socket, <<@registered, 1, 0::32>>)
    end
  end

  defp answer(<<@find, name::binary>>, socket, _own) do
    case lookup(name) do
      port when is_integer(port) ->
        node = <<port::16, ?M, 0, 6::16, 6::16, byte_size(name)::16, name::binary, 0::16>>
        :gen_tcp.send(socket, [@found, 0, node])

      _ ->
        :gen_tcp.send(socket, <<@found, 1>>)
    end
  end

  defp answer(<<@list>>, socket, own) do
    lines =
      for {{:up, name}, port} <- :ets.tab2list(__MODULE__), do: "name #{name} at port #{port}\n"

    :gen_tcp.send(socket, [<<own::32>> | lines])
  end

  defp answer(_request, _socket, _own), do: :ok

  # A node that restarts can register again before the end of its last connection is noticed.
  defp register_when_free(_name, _port, 0), do: false

  defp register_when_free(name, port, tries) do
    with false <- register(name, port) do
      Process.sleep(20)
      register_when_free(name, port, tries - 1)
    end
  end
end
