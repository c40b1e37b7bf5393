defmodule Shop.Application do
  use Application
  def start(_, _), do: Supervisor.start_link([Shop.Repo, Shop.Board], strategy: :one_for_one)
end
