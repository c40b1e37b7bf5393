defmodule Shop.Chore do
  use Ecto.Schema

  schema "chores" do
    field(:done, :boolean, default: false)
    field(:repeats, :boolean, default: false)
  end
end

defmodule Shop.Chores do
  def flip(%Shop.Chore{} = chore) do
    chore = chore |> Ecto.Changeset.change(done: not chore.done) |> Shop.Repo.update!()
    if chore.done and chore.repeats, do: Shop.Repo.insert!(%Shop.Chore{repeats: true})
    {:ok, chore}
  end
end
