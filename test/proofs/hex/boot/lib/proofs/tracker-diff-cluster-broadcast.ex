# Fails with: "tracker-diff-cluster-broadcast" does not become true
defmodule Proofs.Tracker do
  use Phoenix.Tracker

  def start_link(options), do: Phoenix.Tracker.start_link(__MODULE__, options, options)
  def track(pid, key), do: Phoenix.Tracker.track(__MODULE__, pid, "room", key, %{})
  def keys, do: Enum.map(Phoenix.Tracker.list(__MODULE__, "room"), &elem(&1, 0))

  @impl true
  def init(_options), do: {:ok, nil}

  @impl true
  def handle_diff(diff, state) do
    for {topic, {joins, _leaves}} <- diff, {key, _meta} <- joins do
      Phoenix.PubSub.broadcast(Proofs.PubSub, topic, {:join, key})
    end

    {:ok, state}
  end
end
