import Config

# Finds pods by a headless service, over IPv4 only. Nodes missing from a response are
# disconnected, so one empty response disconnects the whole cluster. Set RELEASE_DISTRIBUTION=name
# and RELEASE_NODE=my_app@ADDRESS.
if config_env() not in [:dev, :test] do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.Kubernetes.DNS,
        config: [service: "my-app-headless", application_name: "my_app", polling_interval: 5_000]
      ]
    ]
end
