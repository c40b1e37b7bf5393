defmodule Shop.Tills do
  import Ecto.Query

  def add(amount) do
    id = Process.get({__MODULE__, :till})
    {1, _} = Shop.Repo.update_all(where(Shop.Order, id: ^id), inc: [total: amount])
  end
end
