defmodule Shop.Owners do
  import Ecto.Query
  alias Shop.{Member, Repo, User}

  def leave(team, user_id) do
    member = Repo.get_by!(Member, team_id: team.id, user_id: user_id)
    if last?(member), do: {:error, :last_owner}, else: Repo.delete(member)
  end

  def demote(%{user: actor}, %Member{} = member) do
    if Repo.exists?(where(owners(member), user_id: ^actor.id)),
      do: member |> Ecto.Changeset.change(role: "guest") |> Repo.update(),
      else: {:error, :unauthorized}
  end

  def suspend(%{"email" => email}) do
    member = Repo.get_by!(Member, user_id: Repo.get_by!(User, email: email).id)

    case Repo.all(owners(member)) do
      [^member] -> {:error, :last_owner}
      _ -> member |> Ecto.Changeset.change(role: "suspended") |> Repo.update()
    end
  end

  def expel(id) do
    Repo.transaction(fn ->
      member = Repo.delete!(Repo.get!(Member, id))
      if Repo.exists?(owners(member)), do: member, else: Repo.rollback(:last_owner)
    end)
  end

  defp last?(member), do: member.role == "owner" and Repo.aggregate(owners(member), :count) <= 1
  defp owners(member), do: where(Member, team_id: ^member.team_id, role: "owner")
end
