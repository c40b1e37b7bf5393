# Fails with: lockers.visitor_id
defmodule Proofs.Locker do
  use Ecto.Schema

  schema "lockers" do
    field :visitor_id, :integer
  end
end

defmodule Proofs.Lockers do
  import Ecto.Query

  alias Proofs.{Locker, Repo}

  def assign(visitor_id) do
    locker = Repo.one(from(l in Locker, where: is_nil(l.visitor_id), order_by: l.id, limit: 1))

    if locker do
      locker |> Ecto.Changeset.change(visitor_id: visitor_id) |> Repo.update()
    end
  end
end
