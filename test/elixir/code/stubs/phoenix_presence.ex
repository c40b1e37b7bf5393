# The signatures of Phoenix.Presence in Phoenix 1.7.
defmodule Phoenix.Presence do
  defmacro __using__(options) do
    quote do
      unquote(options)

      def child_spec(_options),
        do: %{id: __MODULE__, start: {Agent, :start_link, [fn -> %{} end]}}

      def track(pid, topic, _key, meta) when is_pid(pid) and is_binary(topic) and is_map(meta),
        do: Process.get(:unknown, {:ok, "ref"})

      def untrack(pid, topic, _key) when is_pid(pid) and is_binary(topic), do: :ok

      def list(topic) when is_binary(topic), do: %{}
    end
  end
end
