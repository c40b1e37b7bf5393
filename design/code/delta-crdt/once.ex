defmodule MyApp.Thing do
  @moduledoc """
  Filters repeats for a day, in memory on every node. A repeat that arrives before the work has
  ended, or before its node has synced, runs again.

  `once/2` raises in an Ecto transaction, whose rollback would leave the key marked and skip every
  retry. Start any transaction inside the work.
  """

  alias MyApp.Thing.Store

  @doc "Runs the work, or returns its earlier result. Only `{:ok, result}` is remembered."
  @spec once(String.t(), function) :: {:ok, term} | {:error, term}
  def once(key, work) when is_binary(key) do
    if in_transaction?(), do: raise(ArgumentError, "start the transaction inside the work")

    with :error <- Map.fetch(Store.items(key), :result), {:ok, result} <- work.() do
      Store.put(key, :result, result)
      {:ok, result}
    end
  end

  @doc "Whether this node has its copy. Let it serve requests only then."
  @spec ready?() :: boolean
  defdelegate ready?, to: Store

  @doc false
  @spec child_spec(term) :: Supervisor.child_spec()
  def child_spec(_options), do: Store.child_spec(max_age: :timer.hours(24))

  # Ecto keeps the connection of an open transaction in the process dictionary.
  @spec in_transaction?() :: boolean
  defp in_transaction?,
    do: Enum.any?(Process.get(), &match?({_key, %{conn_mode: :transaction}}, &1))
end
