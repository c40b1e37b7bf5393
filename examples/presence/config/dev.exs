import Config

config :libcluster,
  topologies: [
    local: [strategy: Cluster.Strategy.LocalEpmd]
  ]

config :presence, history: System.tmp_dir!()
