defmodule Netsplit.LocalNode.Cut do
  @moduledoc """
  Cuts one node off from the others, and heals the cut. The ends of a cut link have different
  cookies, so no discovery can reconnect it. All nodes take each step together: see
  `client/src/cluster/cluster.node.ts`. The caller monitors the nodes.
  """

  import Netsplit.LocalNode.Owner, only: [say: 1, tell: 1]

  @step_ms 20_000
  # One attempt to connect to a paused VM takes 7 s, and `:global` is suspended meanwhile.
  @retry_ms 5_000

  @spec cut(node, [node]) :: :ok
  def cut(off, nodes) do
    far = far_side(off, nodes)
    connected = Enum.filter(far, &(&1 in Node.list()))

    change(fn -> refuse(far) end, far, fn peer ->
      Node.disconnect(peer)
      peer not in Node.list()
    end)

    Enum.each(connected, &drop({:nodedown, &1}))
    say("Cut: #{sides(off, nodes)}")
  end

  @doc "Puts a node that starts during a cut on its side."
  @spec rejoin(node, [node]) :: :ok
  def rejoin(off, nodes) do
    refuse(far_side(off, nodes))
    say("The cut still holds: #{sides(off, nodes)}")
  end

  @spec heal([node]) :: :ok
  def heal(running) do
    missing = running -- [node() | Node.list()]
    change(&accept/0, missing, &(Node.connect(&1) == true))
    :persistent_term.erase(__MODULE__)
    {joined, failed} = Enum.split_with(missing, &(&1 in Node.list()))
    Enum.each(joined, &drop({:nodeup, &1}))

    if failed == [],
      do: say("Healed: #{reach(Enum.sort(Node.list()))}"),
      else: say("Not healed: #{Enum.join(failed, " and ")} stopped, or has another cookie.")
  end

  @doc "The nodes that this one is cut off from."
  @spec other_side() :: [node]
  def other_side, do: Keyword.keys(:persistent_term.get(__MODULE__, []))

  @doc "A filter for `:logger`, because discovery keeps dialling across the cut."
  @spec drop_refusals(:logger.log_event(), term) :: :stop | :ignore
  def drop_refusals(%{msg: {:report, %{format: format, args: [peer]}}}, _) when is_list(format) do
    if peer in other_side() and "#{format}" =~ "Invalid challenge", do: :stop, else: :ignore
  end

  def drop_refusals(_event, _), do: :ignore

  # If `:global` saw only one of the two links down, it would drop the majority's link too, to
  # prevent overlapping partitions.
  defp change(set_cookies, peers, relink) do
    :sys.suspend(:global_name_server, :infinity)
    await_others()
    set_cookies.()
    await_others()
    for peer <- peers, do: retry(fn -> relink.(peer) end, now() + @retry_ms)
    await_others()
  after
    :sys.resume(:global_name_server, :infinity)
    # Returns when `:global` has handled this change, which must not overlap with the next.
    :sys.statistics(:global_name_server, :get, :infinity)
  end

  defp retry(attempt, deadline) do
    if not attempt.() and now() < deadline do
      Process.sleep(20)
      retry(attempt, deadline)
    end
  end

  defp now, do: System.monotonic_time(:millisecond)

  defp await_others do
    tell("done")

    receive do
      {:owner, ["next"]} -> :ok
    after
      @step_ms -> :ok
    end
  end

  # Remembers a cookie that the user has set for that peer alone.
  defp refuse(peers) do
    own = Node.get_cookie()
    saved = for peer <- peers, do: {peer, with(^own <- :erlang.get_cookie(peer), do: nil)}
    :persistent_term.put(__MODULE__, saved)
    # It differs on each node, and is as hard to guess as the user's.
    cookie = String.to_atom(Base.encode16(:erlang.md5("#{node()} #{own}")))
    Enum.each(peers, &Node.set_cookie(&1, cookie))
  end

  defp accept do
    for {peer, cookie} <- :persistent_term.get(__MODULE__, []),
        do: Node.set_cookie(peer, cookie || Node.get_cookie())
  end

  # The terminal has one line for the whole change, and none for each link.
  defp drop(event) do
    receive do
      ^event -> :ok
    after
      1_000 -> :ok
    end
  end

  defp far_side(off, nodes), do: if(node() == off, do: nodes -- [off], else: [off])

  defp sides(off, nodes), do: "#{off} | #{Enum.join(nodes -- [off], " ")}"

  defp reach([]), do: "no other node runs."
  defp reach(peers), do: "connected to #{Enum.join(peers, " and ")}."
end
