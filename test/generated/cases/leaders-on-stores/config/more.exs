config :shop, Oban, testing: :disabled, queues: []
config :shop, Shop.Repo, pool: DBConnection.ConnectionPool, pool_size: 4
