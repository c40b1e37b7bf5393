defmodule MyApp.Thing do
  @moduledoc """
  Events in Kafka: those with the same key stay in order, and each is processed by one node.

      MyApp.Thing.publish("order-1", Jason.encode!(%{id: Ecto.UUID.generate(), paid: true}))

  An event can be delivered twice, for example after a crash. Give each an id, and reject
  duplicates with a unique index on what the handler writes.

  An event above the topic's size limit also makes this node's other publishes to its partition
  fail for five seconds.
  """

  use Broadway
  require Logger

  @topic "thing"
  @client :thing_client

  def start_link(_options) do
    case Application.fetch_env!(:my_app, :kafka_hosts) do
      [] -> :ignore
      hosts -> start_pipeline(hosts)
    end
  end

  defp start_pipeline(hosts) do
    :ok = :brod.start_client(hosts, @client, auto_start_producers: true)

    options = [
      hosts: hosts,
      group_id: "my_app",
      topics: [@topic],
      # The default skips what was published before the group's first commit.
      offset_reset_policy: :earliest
    ]

    Broadway.start_link(__MODULE__,
      name: __MODULE__,
      producer: [module: {BroadwayKafka.Producer, options}],
      processors: [default: [concurrency: 10]]
    )
  end

  @doc "Returns `:ok` once the brokers have the event. After an error, it may still arrive."
  def publish(key, event) when is_binary(event) do
    # In another process, because `produce_sync` takes no timeout.
    args = [@client, @topic, :hash, to_string(key), event]
    :erpc.call(node(), :brod, :produce_sync, args, 15_000)
  catch
    :error, {:erpc, :timeout} -> {:error, :timeout}
  end

  @impl true
  def handle_message(_processor, message, _context) do
    # Process `message.data` here, and return `message`. Until then, events go to `thing_failed`.
    Broadway.Message.failed(message, "handle_message/3 is not written yet")
  end

  # The consumer moves on after a failure, so events that must not be skipped are stored here.
  @impl true
  def handle_failed(messages, _context) do
    for message <- messages do
      Logger.error("an event failed, and goes to thing_failed: #{inspect(message.status)}")
      keep(message)
    end

    messages
  end

  # Retries until it is stored: Broadway acknowledges the event even if `handle_failed/2` raises.
  defp keep(%{data: data, metadata: %{key: key}} = message) do
    with {:error, reason} <- :brod.produce_sync(@client, "thing_failed", :hash, key, data) do
      Logger.error("could not write to the topic thing_failed: #{inspect(reason)}")
      Process.sleep(1_000)
      keep(message)
    end
  end
end
