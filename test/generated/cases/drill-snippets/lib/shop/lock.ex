defmodule Shop.Lock do
  @moduledoc "The function that the scripted drill calls by default. The first node keeps the lock."

  @spec acquire() :: :ok | {:error, term}
  def acquire, do: with({:ok, 1} <- Shop.Values.put(node(), :lock, 0, node()), do: :ok)
end
