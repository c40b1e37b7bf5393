import Config

# Finds nodes by UDP multicast, which most clouds drop. Without a secret, packets are unencrypted
# and are accepted from any sender. In development and tests, only a node with a name takes part.
if config_env() == :prod or Node.alive?() do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.Gossip,
        config: [
          port: 45_892,
          multicast_addr: "233.252.1.32",
          secret: System.get_env("CLUSTER_SECRET")
        ]
      ]
    ]
end
