import Config

config :shop, Shop.Repo, priv: "test/support/repo"
