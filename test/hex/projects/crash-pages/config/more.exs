import Config

config :shop, Oban, repo: Shop.Repo, testing: :manual
config :shop, payments: Shop.PaymentsMock
