defmodule Mix.Tasks.Shop.Seed do
  use Mix.Task
  @requirements ["app.start"]
  def run(["3"]), do: 3 = Shop.item(0)
end
