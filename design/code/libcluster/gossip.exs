import Config

# Finds nodes by UDP multicast; use libcluster 3.6.1 or later, because earlier versions let packets
# from the network stop the VM. Most clouds drop multicast. Give all nodes the same CLUSTER_SECRET:
# without one, packets are unencrypted and are accepted from any sender. A release's `eval`, as for
# a migration, needs none.
gossip_secret =
  if config_env() in [:dev, :test] or System.get_env("RELEASE_COMMAND") == "eval" do
    System.get_env("CLUSTER_SECRET")
  else
    with "" <- System.fetch_env!("CLUSTER_SECRET"), do: raise("CLUSTER_SECRET is empty")
  end

# In development and tests, only a node with a name takes part.
if (config_env() == :prod and gossip_secret != nil) or Node.alive?() do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.Gossip,
        config: [port: 45_892, multicast_addr: "233.252.1.32", secret: gossip_secret]
      ]
    ]
end
