defmodule Shop.Club do
  use Ecto.Schema

  schema "clubs" do
    field(:funds, :integer)
    field(:fee, :integer, virtual: true)
    has_many(:games, Shop.Game)
    many_to_many(:users, Shop.User, join_through: "members")
  end
end

defmodule Shop.Game do
  use Ecto.Schema

  schema "games" do
    field(:open, :boolean)
    belongs_to(:club, Shop.Club)
  end
end

defmodule Shop.Store do
  defdelegate get!(query, id), to: Shop.Repo
  def insert!(row), do: Shop.Repo.insert!(row)
end

defmodule Shop.Samples do
  def build(:club), do: %Shop.Club{funds: 9}
  def build(:game), do: %Shop.Game{open: false}
  def insert!(name, fields \\ []), do: Shop.Store.insert!(struct!(build(name), fields))
end

defmodule Shop.Clubs do
  import Ecto.{Changeset, Query}
  alias Shop.{Club, Game, Repo, Store}

  def plain(club), do: if(club.games == [], do: add(club, true), else: {:error, :busy})
  def by_query(club), do: plain(club)
  def by_join(club), do: plain(club)
  def by_hand(club), do: plain(club)

  def nested(%{game: game}),
    do: if(length(game.club.games) < 2, do: add(game.club, true), else: {:error, :busy})

  def pay(%{club: club}), do: Repo.update(change(club, funds: club.funds - club.fee))

  def admit(%{users: []} = club, id),
    do: Repo.insert_all("members", [[club_id: club.id, user_id: id]])

  def admit(_club, _id), do: {:error, :full}

  # These are given the open games, and add a closed one.
  def filtered(club), do: if(club.games == [], do: add(club, false), else: {:error, :busy})
  def filtered_join(club), do: filtered(club)
  def filtered_by_function(club), do: filtered(club)

  def ordered(club),
    do: if(List.last(club.games).open, do: {:error, :busy}, else: add(club, true))

  def returned(club), do: with({:ok, _} <- add(club, true), do: {:ok, club})

  def locked(club) do
    Repo.transaction(fn ->
      Store.get!(lock(Club, "FOR UPDATE"), club.id)
      plain(Repo.preload(club, :games))
    end)
  end

  def count(id), do: Repo.aggregate(where(Game, club_id: ^id), :count)
  def add(club, open), do: {:ok, Store.insert!(%Game{club_id: club.id, open: open})}
end
