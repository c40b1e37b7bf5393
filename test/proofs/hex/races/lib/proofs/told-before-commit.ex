# Fails with: "old"
defmodule Proofs.Post do
  use Ecto.Schema

  schema "posts" do
    field :title, :string
  end
end

defmodule Proofs.Posts do
  alias Proofs.{Post, Repo}

  def get(id), do: ConCache.get_or_store(:posts, id, fn -> Repo.get!(Post, id) end)

  def rename(%Post{} = post, title) do
    Repo.transaction(fn ->
      post |> Ecto.Changeset.change(title: title) |> Repo.update!()
      evict(post.id)
    end)
  end

  defp evict(id) do
    :erpc.multicast(Node.list(), ConCache, :delete, [:posts, id])
    ConCache.delete(:posts, id)
  end
end
