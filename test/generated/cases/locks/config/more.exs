config :shop, locks: [Shop.Global, Shop.Fenced, Shop.Ring]
config :logger, level: :warning
