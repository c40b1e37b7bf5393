# A lease that two of three nodes grant. It is correct with the options `[]`.
#   * `clock: :wall` compares the wall clocks of different nodes.
#   * `expires: false` goes on leading after a renewal has failed.
defmodule Lease do
  use GenServer

  @ttl 4_000

  def start_link(options), do: GenServer.start_link(__MODULE__, options, name: __MODULE__)

  def leader? do # leads
    case :ets.lookup(__MODULE__, :mine) do
      [{:mine, until, options}] -> options[:expires] == false or now(options) < until
      [] -> false
    end
  end

  def init(options) do
    :ets.new(__MODULE__, [:named_table, :public])
    Task.start_link(fn -> renew(options) end)
    {:ok, {options, nil}}
  end

  def handle_call({:grant, node, asked_at}, _from, {options, grant}) do
    now = if options[:clock] == :wall, do: asked_at, else: now(options)

    case grant do
      {other, until} when other != node and now < until -> {:reply, false, {options, grant}}
      _ -> {:reply, true, {options, {node, now + @ttl}}}
    end
  end

  def handle_cast({:release, node}, {options, {node, _}}), do: {:noreply, {options, nil}}
  def handle_cast({:release, _}, state), do: {:noreply, state}

  defp renew(options) do
    {nodes, asked_at} = {[node() | Node.list()], now(options)}
    {replies, _} = GenServer.multi_call(nodes, __MODULE__, {:grant, node(), asked_at}, 500)

    cond do
      Enum.count(replies, &elem(&1, 1)) >= 2 -> :ets.insert(__MODULE__, {:mine, asked_at + @ttl, options})
      leader?() -> :ok
      true -> GenServer.abcast(nodes, __MODULE__, {:release, node()})
    end

    Process.sleep(200 + :rand.uniform(300))
    renew(options)
  end

  defp now(options) do
    if options[:clock] == :wall,
      do: System.system_time(:millisecond),
      else: System.monotonic_time(:millisecond)
  end
end
