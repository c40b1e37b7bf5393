defmodule NodesTest do
  use ExUnit.Case
  import Shop.PeerCluster

  test "editors on two nodes lose nothing in reloads, a partition and a crash" do
    cluster = start([:a, :b], apps: [:shop], env: [shop: Application.get_all_env(:shop)])
    on_exit(fn -> stop(cluster) end)
    [a, b] = cluster.nodes

    reload = fn node ->
      for _reload <- 1..15 do
        editor = open(cluster, node)
        ask(cluster, editor, {:type, "r"})
        call(cluster, node, GenServer, :stop, [editor])
      end
    end

    Stream.run(Task.async_stream([a, b], reload, max_concurrency: 2, timeout: :infinity))
    editors = [open(cluster, a), open(cluster, b)]
    for editor <- editors, do: ask(cluster, editor, {:type, "h"})
    for editor <- editors, do: await(cluster, editor, %{"r" => 30, "h" => 2})

    cluster = cut(cluster, [a], [b])
    for editor <- editors, do: ask(cluster, editor, {:type, "p"})
    cluster = heal(cluster)
    all = %{"r" => 30, "h" => 2, "p" => 2}
    for editor <- editors, do: await(cluster, editor, all)

    host = node(call(cluster, a, :global, :whereis_name, [{Shop.Documents, "shared"}]))
    [survivor] = Enum.reject(editors, &(node(&1) == host))
    kill(cluster, host)
    ask(cluster, survivor, {:type, "c"})
    await(cluster, open(cluster, node(survivor)), Map.put(all, "c", 1))

    stop(cluster)
    {:ok, fresh} = GenServer.start_link(Editor, "shared")
    eventually!(fn -> GenServer.call(fresh, :letters) == Map.put(all, "c", 1) end)
  end

  defp open(cluster, node) do
    {:ok, editor} = call(cluster, node, GenServer, :start, [Editor, "shared"])
    editor
  end

  defp ask(cluster, editor, request),
    do: call(cluster, node(editor), GenServer, :call, [editor, request, :infinity])

  defp await(cluster, editor, letters),
    do: eventually!(fn -> ask(cluster, editor, :letters) == letters end)
end
