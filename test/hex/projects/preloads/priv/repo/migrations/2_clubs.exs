defmodule Shop.Repo.Migrations.Clubs do
  use Ecto.Migration

  def change do
    create(table(:clubs), do: add(:funds, :integer))

    create table(:games) do
      add(:club_id, references(:clubs))
      add(:open, :boolean)
    end

    create table(:members) do
      add(:club_id, references(:clubs))
      add(:user_id, references(:users))
    end
  end
end
