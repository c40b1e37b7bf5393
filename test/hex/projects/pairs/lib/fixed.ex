defmodule Shop.Fixed do
  import Ecto.Query
  alias Shop.{Member, Offer, Page, Repo, Seat, Team}

  def leave(team, user_id) do
    locked(team, fn ->
      member = Repo.get_by!(Member, team_id: team.id, user_id: user_id)
      owners = Repo.aggregate(where(Member, team_id: ^team.id, role: "owner"), :count)
      if owners > 1, do: Repo.delete!(member), else: Repo.rollback(:last_owner)
    end)
  end

  def seat(team, user) do
    locked(team, fn ->
      if length(Repo.all(where(Seat, team_id: ^team.id))) < 2,
        do: Repo.insert!(%Seat{team_id: team.id, user_id: user.id}),
        else: Repo.rollback(:full)
    end)
  end

  def sign(id), do: move(id, "signed")
  def void(id), do: move(id, "void")

  def pay(offer), do: versioned(offer, "paid")
  def waive(offer), do: versioned(offer, "waived")

  def bump(offer),
    do: offer |> Ecto.Changeset.change(code: offer.code <> "+") |> lock_and_update()

  # A double submit, which the unique index stops.
  def ensure_page(slug), do: Repo.get_by(Page, slug: slug) || Repo.insert!(%Page{slug: slug})

  defp locked(team, fun) do
    Repo.transaction(fn ->
      Repo.one!(from(t in Team, where: t.id == ^team.id, lock: "FOR UPDATE"))
      fun.()
    end)
  end

  defp move(id, status) do
    case Repo.update_all(where(Offer, id: ^id, status: "draft"), set: [status: status]) do
      {1, _} -> :ok
      {0, _} -> {:error, :decided}
    end
  end

  defp versioned(%{status: "due"} = offer, status),
    do: offer |> Ecto.Changeset.change(status: status) |> lock_and_update()

  defp versioned(_offer, _status), do: {:error, :decided}

  defp lock_and_update(changeset),
    do: changeset |> Ecto.Changeset.optimistic_lock(:version) |> Repo.update()
end
