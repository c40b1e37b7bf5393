defmodule MyApp.Thing.Outbox do
  @moduledoc """
  Sends from one process for each node, so that a silent node delays only its own messages.

  A send to a full connection blocks until it drains or closes. `:nosuspend` would avoid that too,
  but also drops part of a burst to a healthy node. Keep the outbox in a server's state, and call
  `close/2` on `:nodedown`.
  """

  @type t :: %{node => pid}

  # For each node. Further sends are dropped.
  @backlog 100_000

  @spec new() :: t
  def new, do: %{}

  @doc "Queues `deliver.(node)` for each of these nodes that is connected. They run in order."
  @spec post(t, [node], (node -> term)) :: t
  def post(outbox, nodes, deliver) do
    connected = Node.list()
    # The link alone would let a sender outlive a server that stops normally.
    server = self()
    watch = fn -> :erlang.monitor(:process, server, tag: :server_down) end

    for node <- nodes, node in connected, into: outbox do
      sender = outbox[node] || spawn_link(fn -> watch.() && run(node) end)
      {:message_queue_len, waiting} = Process.info(sender, :message_queue_len)
      if waiting < @backlog, do: send(sender, {:deliver, deliver})
      {node, sender}
    end
  end

  @doc "Drops what is queued for a node."
  @spec close(t, node) :: t
  def close(outbox, node) do
    if sender = outbox[node] do
      Process.unlink(sender)
      Process.exit(sender, :kill)
    end

    Map.delete(outbox, node)
  end

  @doc false
  @spec run(node) :: no_return
  def run(node) do
    receive do
      {:deliver, deliver} -> deliver.(node)
      {:server_down, _ref, :process, _server, _reason} -> exit(:normal)
    end

    __MODULE__.run(node)
  end
end
