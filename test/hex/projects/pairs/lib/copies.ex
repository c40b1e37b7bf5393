defmodule Shop.Line do
  use Ecto.Schema

  schema "lines" do
    field :offer_id, :id
    field :page_id, :id
    field :packed, :boolean, default: false
  end
end

defmodule Shop.Copies do
  import Ecto.Query
  alias Shop.{Line, Offer, Repo}

  def pack(line), do: Repo.transaction(fn -> pack(line, Offer) end)
  def pack_locked(line), do: Repo.transaction(fn -> pack(line, lock(Offer, "FOR UPDATE")) end)

  defp pack(line, offers) do
    offer = Repo.get!(offers, line.offer_id)
    Repo.update!(Ecto.Changeset.change(line, packed: true))

    unless Repo.exists?(where(Line, offer_id: ^offer.id, packed: false)),
      do: Repo.update!(Ecto.Changeset.change(offer, status: "ready"))

    :ok
  end

  def redeem(user, code) do
    offer = Repo.get_by!(Offer, code: code)
    row = [offer_id: offer.id, user_id: Ecto.UUID.dump!(user.id)]

    with false <- Repo.exists?(where("redemptions", offer_id: ^offer.id)),
         {1, _} <- Repo.insert_all("redemptions", [row], on_conflict: :nothing),
         do: :ok,
         else: (_ -> {:error, :used})
  end
end
