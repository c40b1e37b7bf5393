defmodule Prices.Store do
  @moduledoc """
  A quorum register for each key (Attiya, Bar-Noy and Dolev). Any two majorities share a node,
  so every majority has the latest acknowledged write.
  """

  alias Prices.Replica

  @doc "A write that returns an error may still take effect."
  @spec write(term(), term()) :: :ok | {:error, :no_quorum}
  def write(key, value) do
    with {:ok, {version, _value}} <- newest(key), do: replicate(key, {version + 1, value})
  end

  @spec read_local(term()) :: {:ok, term()}
  def read_local(key) do
    {_version, value} = Replica.entry(node(), key)
    {:ok, value}
  end

  @doc "Writes back what it read: a later read could otherwise miss an unfinished write."
  @spec read_majority(term()) :: {:ok, term()} | {:error, :no_quorum}
  def read_majority(key) do
    with {:ok, {_version, value} = entry} <- newest(key),
         :ok <- replicate(key, entry),
         do: {:ok, value}
  end

  defp newest(key) do
    with {:ok, entries} <- ask_majority(&Replica.entry(&1, key)), do: {:ok, Enum.max(entries)}
  end

  defp replicate(key, entry) do
    with {:ok, _replies} <- ask_majority(&Replica.merge(&1, %{key => entry})), do: :ok
  end

  defp ask_majority(request) do
    nodes = Application.fetch_env!(:prices, :nodes)
    majority = div(length(nodes), 2) + 1

    replies =
      nodes
      |> Task.async_stream(&ask(&1, request), ordered: false, max_concurrency: length(nodes))
      |> Stream.flat_map(fn {:ok, replies} -> replies end)
      |> Enum.take(majority)

    if length(replies) >= majority, do: {:ok, replies}, else: {:error, :no_quorum}
  end

  defp ask(node, request) do
    [request.(node)]
  catch
    :exit, _reason -> []
  end
end
