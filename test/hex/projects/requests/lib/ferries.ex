defmodule Shop.User do
  use Ecto.Schema
  schema("users", do: field(:token, :binary))
end

defmodule Shop.Ferry do
  use Ecto.Schema
  schema("ferries", do: field(:places, :integer))
end

defmodule Shop.Prices do
  @callback fare() :: integer
end

defmodule Shop.Ferries do
  import Ecto.Query
  alias Shop.{Ferry, Repo}

  def get!(id), do: Repo.get!(Ferry, id)
  def lock!(id), do: Repo.get!(lock(Ferry, "FOR UPDATE"), id)
  def sold(filter), do: Repo.aggregate(where("tickets", ^filter), :count)
  def sell(fields), do: Repo.insert_all("tickets", [fields])
  def note(text), do: Repo.insert_all("notes", [[text: text]])
  def grow(ferry), do: Repo.update(Ecto.Changeset.change(ferry, places: ferry.places + 1))
  def shrink(ferry), do: Repo.update(Ecto.Changeset.change(ferry, places: ferry.places - 1))
end
