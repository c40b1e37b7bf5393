import Config

# Connects the nodes on this machine once, never in production. The strategy crashes without
# epmd, which only a node with a name starts.
if config_env() in [:dev, :test] and Node.alive?() do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.LocalEpmd
      ]
    ]
end
