import Config

# Finds the containers of this service in Rancher 1. Set RELEASE_DISTRIBUTION=name and
# RELEASE_NODE=my_app@ADDRESS.
if config_env() not in [:dev, :test] do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.Rancher,
        config: [node_basename: "my_app", polling_interval: 5_000]
      ]
    ]
end
