import Config

# The shard databases by name, in addition to the first database, which maps customers to shards.
default_shard = if config_env() in [:dev, :test], do: :first

config :my_app,
  thing_databases: [
    {"eu", System.get_env("DATABASE_URL_EU") || default_shard},
    {"us", System.get_env("DATABASE_URL_US") || default_shard}
  ]
