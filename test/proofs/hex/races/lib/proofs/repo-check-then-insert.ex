# Fails with: Ecto.ConstraintError
defmodule Proofs.Tag do
  use Ecto.Schema

  schema "tags" do
    field :name, :string
  end
end

defmodule Proofs.Tags do
  alias Proofs.{Repo, Tag}

  def get_or_create(name) do
    case Repo.get_by(Tag, name: name) do
      nil -> Repo.insert!(%Tag{name: name})
      tag -> tag
    end
  end
end
