defmodule Shop.Repo.Migrations.Bins do
  use Ecto.Migration

  def change do
    execute("CREATE SCHEMA attic")

    for {name, prefix} <- [bins: nil, old_bins: "attic"] do
      create table(name, prefix: prefix) do
        add(:stock, :integer)
        add(:batch, :integer)
      end
    end

    create table(:lines) do
      add(:bin_id, references(:bins))
    end

    create(constraint(:bins, :in_stock, check: "stock >= 0"))
  end
end
