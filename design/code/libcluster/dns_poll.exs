import Config

# Finds nodes by a DNS name that lists all of them: a headless service on Kubernetes,
# `my-app.internal` on Fly. Set RELEASE_DISTRIBUTION=name and RELEASE_NODE=my_app@ADDRESS. For
# IPv6, as on Fly, also set ERL_AFLAGS="-proto_dist inet6_tcp".
if dns = System.get_env("CLUSTER_DNS") do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.DNSPoll,
        # A no-op, so that a failed lookup disconnects no node. libcluster still logs
        # "disconnected from". The cost: a node that discovery no longer lists stays connected
        # until it stops, or for up to 75 s (by default) after its host vanishes.
        disconnect: {:erlang, :is_atom, []},
        config: [query: dns, node_basename: "my_app", polling_interval: 5_000]
      ]
    ]
end
