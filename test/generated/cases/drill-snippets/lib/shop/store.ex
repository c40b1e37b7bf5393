defmodule Shop.Store do
  @moduledoc "The functions that the drill snippets call by default, on a Raft group."
  alias Shop.Values

  @spec add(integer) :: {:ok, integer} | {:error, term}
  def add(i), do: update(i, :all, &[i | &1 || []])

  @spec all() :: [integer] | {:error, term}
  def all, do: get(:all) || []

  @spec put(term, integer) :: {:ok, integer} | {:error, term}
  def put(key, i), do: update(i, key, fn _old -> i end)

  @spec get(term) :: term
  def get(key), do: with({:ok, {_version, value}} <- Values.fetch(key), do: value)

  defp update(id, key, change) do
    with {:ok, {version, old}} <- Values.fetch(key),
         do: Values.put(id, key, version, change.(old))
  end
end
