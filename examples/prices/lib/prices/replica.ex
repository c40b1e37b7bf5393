defmodule Prices.Replica do
  @moduledoc "One node's copy, kept on disk. Gossip brings it up to date after a partition."

  use GenServer

  @typedoc "The greater entry wins, so the value breaks a tie between concurrent writes."
  @type entry :: {version :: non_neg_integer(), value :: term()}

  @call_timeout 1_000
  @gossip_interval 500

  @spec start_link(term()) :: GenServer.on_start()
  def start_link(_opts), do: GenServer.start_link(__MODULE__, nil, name: __MODULE__)

  @spec entry(node(), term()) :: entry()
  def entry(node, key), do: GenServer.call({__MODULE__, node}, {:entry, key}, @call_timeout)

  @spec merge(node(), %{term() => entry()}) :: :ok
  def merge(node, newer), do: GenServer.call({__MODULE__, node}, {:merge, newer}, @call_timeout)

  @impl true
  def init(nil) do
    File.mkdir_p!(Path.dirname(path()))
    send(self(), :gossip)

    case File.read(path()) do
      {:ok, saved} -> {:ok, :erlang.binary_to_term(saved)}
      {:error, :enoent} -> {:ok, %{}}
    end
  end

  @impl true
  def handle_call({:entry, key}, _from, copy), do: {:reply, Map.get(copy, key, {0, nil}), copy}
  def handle_call({:merge, entries}, _from, copy), do: {:reply, :ok, keep_newest(copy, entries)}

  @impl true
  def handle_cast({:merge, entries}, copy), do: {:noreply, keep_newest(copy, entries)}

  @impl true
  def handle_info(:gossip, copy) do
    peers = Application.fetch_env!(:prices, :nodes) -- [node()]
    GenServer.abcast(peers, __MODULE__, {:merge, copy})
    Process.send_after(self(), :gossip, @gossip_interval)
    {:noreply, copy}
  end

  defp keep_newest(copy, entries) do
    merged = Map.merge(copy, entries, fn _key, ours, theirs -> max(ours, theirs) end)

    if merged != copy do
      File.write!(path() <> ".new", :erlang.term_to_binary(merged), [:sync])
      File.rename!(path() <> ".new", path())
    end

    merged
  end

  defp path, do: "data/#{node()}"
end
