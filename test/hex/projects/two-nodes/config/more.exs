import Config

config :phoenix, :json_library, Jason
config :shop, Oban, repo: Shop.Repo, testing: :manual
config :shop, Shop.Mailer, adapter: Swoosh.Adapters.Test
config :swoosh, :api_client, false

config :shop, Shop.Endpoint,
  pubsub_server: Shop.PubSub,
  secret_key_base: String.duplicate("x", 64),
  live_view: [signing_salt: "saltsalt"]
