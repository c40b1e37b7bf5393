defmodule Shop.Application do
  use Application

  def start(_type, _arguments) do
    children = [
      Shop.Repo,
      {Ecto.Migrator, repos: [Shop.Repo]},
      {Oban, repo: Shop.Repo, engine: Oban.Engines.Lite, testing: :manual}
    ]

    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
