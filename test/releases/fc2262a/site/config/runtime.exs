import Config

# Finds nodes by a DNS name that lists all of them: a headless service on Kubernetes,
# `shop.internal` on Fly. Set RELEASE_DISTRIBUTION=name and RELEASE_NODE=shop@ADDRESS. For
# IPv6, as on Fly, also set ERL_AFLAGS="-proto_dist inet6_tcp".
if dns = System.get_env("CLUSTER_DNS") do
  config :libcluster,
    topologies: [
      shop: [
        strategy: Cluster.Strategy.DNSPoll,
        config: [query: dns, node_basename: "shop", polling_interval: 5_000]
      ]
    ]
end

if config_env() == :dev and Node.alive?() do
  # For three nodes, export CLUSTER_NODES=a@127.0.0.1,b@127.0.0.1,c@127.0.0.1 in three terminals:
  #   iex --name a@127.0.0.1 -S mix
  #   iex --name b@127.0.0.1 -S mix
  #   iex --name c@127.0.0.1 -S mix
  names = String.split(System.get_env("CLUSTER_NODES", ""), [",", " "], trim: true)

  config :libcluster,
    topologies: [
      shop: [
        strategy: Cluster.Strategy.Epmd,
        config: [hosts: Enum.map(names, &String.to_atom/1), timeout: 5_000]
      ]
    ]
end
