defmodule Shop.Limits do
  import Ecto.Query
  alias Shop.{Page, Repo, Room, Seat}

  def check_rooms(team_id) do
    rooms = Repo.aggregate(where(Room, team_id: ^team_id), :count)
    if rooms < 3, do: :ok, else: {:error, :limit}
  end

  def add_room(%{team_id: team_id} = attrs) do
    with :ok <- check_rooms(team_id) do
      %Room{}
      |> Ecto.Changeset.change(attrs)
      |> Ecto.Changeset.unique_constraint(:slug)
      |> Repo.insert()
    end
  end

  def seat(team, user) do
    if length(Repo.all(where(Seat, team_id: ^team.id))) < 2 do
      %Seat{team_id: team.id, user_id: user.id}
      |> Ecto.Changeset.change()
      |> Ecto.Changeset.unique_constraint([:team_id, :user_id])
      |> Repo.insert()
    else
      {:error, :full}
    end
  end

  def add_page(title) do
    slug = if Repo.get_by(Page, slug: title), do: title <> "-2", else: title
    Repo.insert(%Page{slug: slug})
  end
end
