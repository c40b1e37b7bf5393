import Config

config :shop, Oban, repo: Shop.Repo, testing: :manual
