import Config

config :phoenix, :json_library, Jason

config :shop, Shop.Endpoint,
  secret_key_base: String.duplicate("x", 64),
  live_view: [signing_salt: "saltsalt"]

# Findings must keep their lines although this cuts stack traces short.
config :phoenix, stacktrace_depth: 8
