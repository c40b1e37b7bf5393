defmodule Shop.Repo.Migrations.Init do
  use Ecto.Migration

  def change do
    create(table(:users), do: add(:token, :binary))
    create(table(:ferries), do: add(:places, :integer))
    create(table(:notes), do: add(:text, :string))

    create table(:tickets) do
      add(:ferry_id, references(:ferries))
      add(:user_id, references(:users))
    end
  end
end
