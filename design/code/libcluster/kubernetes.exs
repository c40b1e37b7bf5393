import Config

# Finds pods through the Kubernetes API: the service account must be allowed to list endpoints. It
# looks in the pod's own namespace. Nodes missing from a response are disconnected, and an HTTP
# 403 counts as an empty response. Set RELEASE_DISTRIBUTION=name and RELEASE_NODE=my_app@ADDRESS.
# For IPv6, also set ERL_AFLAGS="-proto_dist inet6_tcp".
if config_env() not in [:dev, :test] do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.Kubernetes,
        config: [
          mode: :ip,
          kubernetes_node_basename: "my_app",
          kubernetes_selector: "app=my-app",
          polling_interval: 5_000
        ]
      ]
    ]
end
