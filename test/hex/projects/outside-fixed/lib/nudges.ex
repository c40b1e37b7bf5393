defmodule Shop.Nudges do
  def nudge(id), do: Shop.Once.claimed(id, fn -> Shop.Mailer.tell("Still there?") end)
end
