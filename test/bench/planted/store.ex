defmodule Store do
  @moduledoc "What both stores share: the planted bug, the members, messages and the disk."

  @doc "Whether this bug is the planted one."
  @spec bug?(atom()) :: boolean()
  def bug?(name), do: System.get_env("PLANTED_BUG") == Atom.to_string(name)

  @spec members() :: [node()]
  def members do
    for name <- String.split(System.fetch_env!("NETSPLIT_NODES"), ","), do: String.to_atom(name)
  end

  @spec majority([node()]) :: pos_integer()
  def majority(nodes \\ members()), do: div(length(nodes), 2) + 1

  @doc "Drops the message if the node is not connected."
  @spec post(Process.dest() | reference(), term()) :: term()
  def post(destination, message), do: Process.send(destination, message, [:noconnect])

  @doc "Sends a request to the server on each node, and returns the first `count` replies."
  @spec request([node()], module(), term(), pos_integer()) :: {:ok, [term()]} | {:error, :timeout}
  def request(nodes, server, body, count) do
    client = :erlang.alias()
    Enum.each(nodes, &post({server, &1}, {:request, client, body}))

    Enum.reduce_while(1..count, {:ok, []}, fn _, {:ok, replies} ->
      receive do
        {:reply, ^client, reply} -> {:cont, {:ok, replies ++ [reply]}}
      after
        1000 -> {:halt, {:error, :timeout}}
      end
    end)
    |> tap(fn _ -> :erlang.unalias(client) end)
  end

  @spec reply(reference(), term()) :: term()
  def reply(client, result), do: post(client, {:reply, client, result})

  @doc "Opens this node's file, and returns it with the terms that it holds."
  @spec recover() :: {File.io_device(), [term()]}
  def recover do
    disk = File.open!("store.terms", [:append, :raw])
    {:ok, terms} = :file.consult("store.terms")
    {disk, terms}
  end

  @doc "Needs no fsync: a drill kills the VM, and the page cache survives."
  @spec persist(File.io_device(), term()) :: :ok
  def persist(disk, term), do: :ok = IO.binwrite(disk, to_string(:io_lib.format("~w.~n", [term])))
end
