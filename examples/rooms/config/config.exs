import Config

# This example runs only in development and in its tests.
config :rooms, Rooms.Endpoint,
  adapter: Bandit.PhoenixAdapter,
  http: [ip: {127, 0, 0, 1}, port: 4000],
  check_origin: :conn,
  secret_key_base: String.duplicate("development", 6),
  live_view: [signing_salt: "development"],
  pubsub_server: Rooms.PubSub,
  debug_errors: true

config :logger, level: :notice
