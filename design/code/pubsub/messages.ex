defmodule MyApp.Thing do
  @moduledoc """
  Broadcasts to the current subscribers. Nothing is stored, so a process that was disconnected
  misses messages. Subscribe first and then load the current state, or an update can fall between.

  Once the connection to a silent node is full, a broadcast blocks until that node is declared down.
  """

  @pubsub MyApp.PubSub

  def subscribe(topic) do
    name = "thing:#{topic}"
    # A second subscription would double each message.
    subscribed? = name in Registry.keys(@pubsub, self())
    if subscribed?, do: :ok, else: Phoenix.PubSub.subscribe(@pubsub, name)
  end

  @doc """
  Sends `{:thing, message}` to subscribers on connected nodes. `:ok` means sent, not delivered.
  """
  def send_all(topic, message) do
    Phoenix.PubSub.broadcast(@pubsub, "thing:#{topic}", {:thing, message})
  end
end
