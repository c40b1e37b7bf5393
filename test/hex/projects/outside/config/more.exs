import Config

config :shop, Oban, repo: Shop.Repo, testing: :inline
config :shop, Shop.Mailer, adapter: Swoosh.Adapters.Test
config :shop, carrier: [base_url: "http://carrier.test", plug: {Req.Test, Shop.Carrier}]
config :swoosh, :api_client, false
