import Config

# Finds nodes as instances of a Consul service, with `libcluster_consul`. It needs version 1.1 or
# later. Set RELEASE_DISTRIBUTION=name and RELEASE_NODE=my_app@ADDRESS.
if config_env() not in [:dev, :test] do
  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.Consul,
        # A no-op, so that a failed lookup disconnects no node. libcluster still logs
        # "disconnected from". The cost: a node that discovery no longer lists stays connected
        # until it stops, or for up to 75 s (by default) after its host vanishes.
        disconnect: {:erlang, :is_atom, []},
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
