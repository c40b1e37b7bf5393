config :shop, Shop.Raft, nodes: [node()]
config :logger, level: :warning
