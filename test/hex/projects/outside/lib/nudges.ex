defmodule Shop.Nudges do
  def nudge(id) do
    order = Shop.Repo.get!(Shop.Order, id)
    if :ets.insert_new(:nudged, {order.id}), do: Shop.Mailer.tell("Still there?")
    :ok
  end
end
