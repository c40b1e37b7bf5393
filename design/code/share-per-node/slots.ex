defmodule MyApp.Thing do
  @moduledoc """
  A concurrency limit for each client on this node. A slot belongs to the process that took it,
  and is freed when that process exits. `share` is the limit per node, rounded up to an integer.

  After you lower `share`, holders keep their slots. Those numbered above it no longer count, so a
  client can exceed the new share until they are freed.
  """

  def child_spec(_options), do: Registry.child_spec(keys: :unique, name: __MODULE__)

  @doc "`{:ok, slot}` or `{:error, :full}`."
  def take(client, share) do
    Enum.find_value(1..share//1, {:error, :full}, fn slot ->
      if match?({:ok, _}, Registry.register(__MODULE__, key(client, slot), nil)), do: {:ok, slot}
    end)
  end

  def release(client, slot), do: Registry.unregister(__MODULE__, key(client, slot))

  # `Registry` removes a key by pattern, so a map would match other clients and scan them all.
  defp key(client, slot), do: {:erlang.term_to_binary(client, [:deterministic]), slot}
end
