defmodule Gifts.Blocklist do
  @moduledoc "The ids of the cards that were reported stolen."
  import Ecto.Query, only: [from: 2]
  alias Gifts.Repo

  @spec add(integer) :: :ok | {:error, term}
  def add(id) do
    Repo.insert_all("blocks", [%{card_id: id}], on_conflict: :nothing)
    Gifts.Blocklist.Copy.put(id)
    Phoenix.PubSub.broadcast(Gifts.PubSub, "blocks", {:blocked, id})
  end

  @spec all() :: [integer]
  def all, do: Gifts.Blocklist.Copy.all()

  @spec stored() :: [integer]
  def stored, do: Repo.all(from b in "blocks", order_by: b.card_id, select: b.card_id)
end
