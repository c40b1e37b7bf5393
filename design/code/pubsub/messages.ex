defmodule MyApp.Thing do
  @moduledoc """
  Broadcasts to the current subscribers. Nothing is stored, so a process that was disconnected
  misses messages. Subscribe first and then load the current state, or an update can fall between.

  Once the connection to a silent node is full, a broadcast blocks until that node is declared down.
  """

  @pubsub MyApp.PubSub

  @doc "Subscribes the calling process. Topics are compared as strings."
  def subscribe(topic) do
    name = "thing:#{topic}"
    # A second subscription would double each message.
    subscribed? = name in Registry.keys(@pubsub, self())
    if subscribed?, do: :ok, else: Phoenix.PubSub.subscribe(@pubsub, name)
  end

  @doc "Sends `{:thing, message}` to the subscribers. `:ok` means sent, not delivered."
  def send_all(topic, message) do
    Phoenix.PubSub.broadcast(@pubsub, "thing:#{topic}", {:thing, message})
  end
end
