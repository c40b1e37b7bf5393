defmodule Shop.Drafts do
  import Ecto.Query
  def save(text), do: :persistent_term.put(__MODULE__, text)

  def publish do
    Shop.Repo.transaction(fn ->
      Shop.Repo.insert_all("posts", [%{text: :persistent_term.get(__MODULE__, nil)}])
      Shop.Repo.all(from p in "posts", select: p.text)
    end)
  end
end
