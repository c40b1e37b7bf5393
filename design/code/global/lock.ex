defmodule MyApp.Thing do
  @moduledoc """
  A cluster-wide lock with `:global`: one caller at a time.

      MyApp.Thing.run(:report, fn -> write_report() end)

  In a partition both sides can acquire the lock, as can a node that has booted and not yet
  connected. Use it to avoid duplicate work, not to protect a resource outside the cluster.

  While a connected node is silent, `run/2` blocks until that node is declared down: about a minute
  with the default `net_ticktime`.

  Calls may nest. `run/2` raises in an Ecto transaction, which would commit after the key is
  released. An OS command keeps running, without the lock, if its caller dies.
  """

  alias MyApp.Thing.Nesting

  @doc "`{:ok, result}`, or `{:error, :busy}` if others still hold the lock after three retries."
  def run(resource, work) when is_function(work, 0) do
    if Nesting.token(resource),
      do: {:ok, work.()},
      else: locked(resource, Nesting.holding(resource, work))
  end

  defp locked(resource, work) do
    if in_transaction?(), do: raise(ArgumentError, "start the transaction inside the work")
    # The second element is the requester: with a constant, every caller would get the lock.
    lock = {{__MODULE__, resource}, self()}

    with :aborted <- :global.trans(lock, fn -> {:ok, work.()} end, [node() | Node.list()], 3),
         do: {:error, :busy}
  end

  # Ecto keeps the connection of an open transaction in the process dictionary.
  @spec in_transaction?() :: boolean
  defp in_transaction?,
    do: Enum.any?(Process.get(), &match?({_key, %{conn_mode: :transaction}}, &1))
end
