import Config

# Connects the nodes on this machine once, for development only. The strategy crashes without
# epmd, which only a node with a name starts.
if Node.alive?() do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.LocalEpmd
      ]
    ]
end
