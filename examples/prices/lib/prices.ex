defmodule Prices do
  @moduledoc "Prices in cents, replicated on three nodes."

  alias Prices.Store

  @spec put(term(), integer()) :: :ok | {:error, :no_quorum}
  def put(product, cents), do: Store.write(product, cents)

  # The planted bug: a node that is cut off returns an old price. The fix is `read_majority`.
  @spec get(term()) :: {:ok, integer() | nil} | {:error, :no_quorum}
  def get(product), do: Store.read_local(product)
end
