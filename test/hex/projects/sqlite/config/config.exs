import Config

config :logger, level: :warning
config :shop, ecto_repos: [Shop.Repo]
config :ecto_sqlite3, binary_id_type: :binary

config :shop, Shop.Repo,
  database: Path.expand("../shop_test.db", __DIR__),
  pool: Ecto.Adapters.SQL.Sandbox,
  pool_size: 5
