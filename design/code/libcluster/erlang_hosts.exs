import Config

# Connects the nodes on the hosts listed in .hosts.erlang. Without the timeout they connect once,
# and never reconnect after a partition. In development and tests, only a node with a name takes
# part.
if config_env() == :prod or Node.alive?() do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.ErlangHosts,
        config: [timeout: 30_000]
      ]
    ]
end
