defmodule Netsplit.Fence.Origin do
  @moduledoc """
  The line from a `:peer` node to the VM that started it, since a peer has no control channel and
  may have no distribution. It is a Unix socket in the run's directory, with a connection per call.
  """

  alias Netsplit.Fence

  @options [:binary, packet: 4, active: false]

  @doc "Applies a function in the VM that the CLI started, which is this one unless it is a peer."
  @spec call(module, atom, [term]) :: term
  def call(module, name, arguments) do
    case :persistent_term.get(__MODULE__, nil) do
      nil -> apply(module, name, arguments)
      path -> request(path, {module, name, arguments})
    end
  end

  @doc "Makes this VM a peer of the one that listens there."
  @spec join(Path.t()) :: :ok
  def join(path), do: :persistent_term.put(__MODULE__, path)

  @spec peer?() :: boolean
  def peer?, do: :persistent_term.get(__MODULE__, nil) != nil

  defp request(path, call) do
    {:ok, socket} = Fence.exempt(fn -> :gen_tcp.connect({:local, path}, 0, @options) end)
    :ok = :gen_tcp.send(socket, :erlang.term_to_binary(call))
    {:ok, reply} = :gen_tcp.recv(socket, 0)
    :gen_tcp.close(socket)
    :erlang.binary_to_term(reply)
  end

  @doc "Answers calls until the calling process exits. Returns the socket's path."
  @spec listen() :: Path.t()
  def listen do
    name = "#{System.pid()}-#{System.unique_integer([:positive])}"
    path = Path.join(Fence.settings().listeners, name)
    {:ok, listener} = :gen_tcp.listen(0, [ifaddr: {:local, path}, backlog: 1024] ++ @options)
    spawn(fn -> accept(listener) end)
    path
  end

  defp accept(listener) do
    with {:ok, socket} <- :gen_tcp.accept(listener) do
      spawn(fn -> accept(listener) end)

      with {:ok, data} <- :gen_tcp.recv(socket, 0) do
        {module, name, arguments} = :erlang.binary_to_term(data)
        :gen_tcp.send(socket, :erlang.term_to_binary(call(module, name, arguments)))
      end
    end
  end
end
