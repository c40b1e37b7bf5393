import Config

config :logger, level: :warning
config :shop, ecto_repos: [Shop.Repo]

config :shop, Shop.Repo,
  hostname: System.get_env("PGHOST"),
  port: String.to_integer(System.get_env("PGPORT", "5432")),
  username: System.get_env("PGUSER"),
  password: System.get_env("PGPASSWORD"),
  database: "shop_#{config_env()}",
  pool_size: 4

if config_env() == :test, do: config(:shop, Shop.Repo, pool: Ecto.Adapters.SQL.Sandbox)
if File.exists?(Path.join(__DIR__, "more.exs")), do: import_config("more.exs")
