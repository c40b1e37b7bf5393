defmodule Shop.Application do
  use Application

  def start(_, _) do
    children = [Shop.Repo, {Oban, Application.fetch_env!(:shop, Oban)}]
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
