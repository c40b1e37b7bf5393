config :shop, cluster_nodes: [node()]
config :logger, level: :warning
