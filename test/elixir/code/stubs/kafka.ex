# The signatures of Broadway 1, BroadwayKafka 0.4 and brod 3 and 4.
defmodule Broadway.Message do
  defstruct [:data, metadata: %{}, status: :ok]

  def failed(%__MODULE__{} = message, reason), do: %{message | status: {:failed, reason}}
end

defmodule Broadway do
  @callback handle_message(atom, %Broadway.Message{}, term) :: %Broadway.Message{}
  @callback handle_failed([%Broadway.Message{}], term) :: [%Broadway.Message{}]

  defmacro __using__(_options) do
    quote do
      @behaviour Broadway
      def child_spec(options), do: %{id: __MODULE__, start: {__MODULE__, :start_link, [options]}}
    end
  end

  def start_link(module, options) when is_atom(module) do
    [module: {_producer, _settings}] = Keyword.fetch!(options, :producer)
    [default: _] = Keyword.fetch!(options, :processors)
    {:ok, self()}
  end
end

defmodule BroadwayKafka.Producer do
end

defmodule :brod do
  def start_client([{_host, _port} | _], client, options)
      when is_atom(client) and is_list(options),
      do: :ok

  def produce_sync(client, topic, :hash, _key, _value) when is_atom(client) and is_binary(topic),
    do: Process.get(:unknown)
end
