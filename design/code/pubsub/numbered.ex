defmodule MyApp.Thing do
  @moduledoc """
  Events with a sequence number for each topic, so that a subscriber notices what it has missed.

  One process for each topic publishes, and keeps the last number with its state. A subscriber
  subscribes first, then loads that state with its number, and passes each event to `check/2`. A lost
  last event leaves no gap, so load the state again after a reconnect too. A publisher that restarts
  continues from its last number or from 0: after any number between, subscribers ignore events.

  Once the connection to a silent node is full, a broadcast blocks until that node is declared down.
  """

  @pubsub MyApp.PubSub

  @doc "The caller then receives `{:thing, topic, number, event}`."
  @spec subscribe(String.t()) :: :ok | {:error, term}
  def subscribe(topic) do
    name = "thing:#{topic}"
    # A second subscription would double each message.
    subscribed? = name in Registry.keys(@pubsub, self())
    if subscribed?, do: :ok, else: Phoenix.PubSub.subscribe(@pubsub, name)
  end

  @doc "Broadcasts the event that follows number `last`, and returns its number. Nothing is stored."
  @spec publish(String.t(), non_neg_integer, term) :: pos_integer
  def publish(topic, last, event) do
    message = {:thing, topic, last + 1, event}
    :ok = Phoenix.PubSub.broadcast(@pubsub, "thing:#{topic}", message)
    last + 1
  end

  @doc "What a subscriber whose state has number `last` must do with the event `number`."
  @spec check(non_neg_integer, pos_integer) :: :apply | :ignore | :reload
  def check(last, number) when number == last + 1, do: :apply
  def check(_last, 1), do: :reload
  def check(last, number) when number <= last, do: :ignore
  def check(_last, _number), do: :reload
end
