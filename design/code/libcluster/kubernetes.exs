import Config

# Finds pods through the Kubernetes API: the service account must be allowed to list endpoints. It
# looks in the pod's own namespace. Set RELEASE_DISTRIBUTION=name and RELEASE_NODE=my_app@ADDRESS.
# For IPv6, also set ERL_AFLAGS="-proto_dist inet6_tcp".
if config_env() not in [:dev, :test] do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.Kubernetes,
        # A no-op, so that a failed lookup disconnects no node. libcluster still logs
        # "disconnected from". The cost: a node that discovery no longer lists stays connected
        # until it stops, or for up to 75 s (by default) after its host vanishes.
        disconnect: {:erlang, :is_atom, []},
        config: [
          mode: :ip,
          kubernetes_node_basename: "my_app",
          kubernetes_selector: "app=my-app",
          polling_interval: 5_000
        ]
      ]
    ]
end
