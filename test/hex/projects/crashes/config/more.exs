import Config

config :shop, Oban, repo: Shop.Repo, testing: :inline
config :shop, Shop.Mailer, adapter: Swoosh.Adapters.Test
config :swoosh, :api_client, false
