import Config

config :proofs, rpc_timeout: 5_000
