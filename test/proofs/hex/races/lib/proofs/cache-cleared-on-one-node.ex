# Fails with: two nodes
defmodule Proofs.Plan do
  use Ecto.Schema

  schema "plans" do
    field :seats, :integer
  end
end

defmodule Proofs.Plans do
  alias Proofs.{Plan, Repo}

  def get(id), do: ConCache.get_or_store(:plans, id, fn -> Repo.get!(Plan, id) end)

  def resize(%Plan{} = plan, seats) do
    with {:ok, plan} <- plan |> Ecto.Changeset.change(seats: seats) |> Repo.update() do
      ConCache.delete(:plans, plan.id)
      :ok
    end
  end
end
