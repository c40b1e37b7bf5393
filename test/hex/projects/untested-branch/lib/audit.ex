defmodule Shop.Audit do
  def check(item, amount) do
    if amount > 100 do
      Task.await(Task.async(fn -> Shop.Repo.reload!(item) end))
    end
  end
end
