defmodule MyApp.Thing do
  @moduledoc """
  Tracks online users across all nodes. An entry belongs to a process and is removed when it
  exits.

      # mount/3 of a LiveView
      if connected?(socket), do: MyApp.Thing.enter("lobby", user.id, %{name: user.name})

  After a crash the entries of a node stay for 30 seconds. `Phoenix.PubSub` needs the same
  `pool_size` on every node: with different ones, messages are lost without an error.

  Once the connection to a silent node is full, the tracker blocks until that node is declared down.
  Calls then exit after five seconds. They also wait while a new node copies all entries.
  """

  use Phoenix.Presence, otp_app: :my_app, pubsub_server: MyApp.PubSub

  @pubsub MyApp.PubSub

  @doc """
  Lists this process under the user, and subscribes it to the topic unless it is subscribed. Each
  change then arrives as a `presence_diff`. In a channel, call it after `join/3` has returned.
  Ids are compared as strings. A second call changes nothing: use `update/4` for new metadata.
  """
  def enter(topic, user_id, meta \\ %{}) when is_binary(topic) do
    if not subscribed?(topic), do: Phoenix.PubSub.subscribe(@pubsub, topic)
    meta = Map.put_new(meta, :since, System.system_time(:second))

    # Converted here: an id that has no string form would crash the tracker, with all its entries.
    case track(self(), topic, to_string(user_id), meta) do
      {:ok, _ref} -> :ok
      {:error, {:already_tracked, _pid, _topic, _id}} -> :ok
    end
  end

  @doc "The ids of online users, as strings. A user with several devices is listed once."
  def online(topic), do: Map.keys(list(topic))

  # A second subscription doubles each message, and crashes a channel. Phoenix subscribes a channel
  # after `join/3`: until then, only its label (Phoenix 1.8) shows its topic.
  defp subscribed?(topic) do
    topic in Registry.keys(@pubsub, self()) or
      match?({Phoenix.Channel, _module, ^topic}, Process.get(:"$process_label"))
  end
end
