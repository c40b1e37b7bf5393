import Config

# Finds nodes as instances of a Consul service, with `libcluster_consul`. It needs version 1.1 or
# later. Nodes missing from a response are disconnected, and an error counts as an empty response.
# Set RELEASE_DISTRIBUTION=name and RELEASE_NODE=my_app@ADDRESS.
if config_env() not in [:dev, :test] do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.Consul,
        config: [
          base_url: System.get_env("CONSUL_URL", "http://127.0.0.1:8500"),
          list_using: [{Cluster.Strategy.Consul.Health, [passing: true]}],
          service: [name: "my-app"],
          node_basename: "my_app",
          polling_interval: 10_000
        ]
      ]
    ]
end
