import Config

# Finds the pods of a StatefulSet, whose stable names suit `:ra` and Mnesia. Set
# publishNotReadyAddresses on the service, or nodes cannot connect before they are ready. For
# config/runtime.exs: set RELEASE_DISTRIBUTION=name, and RELEASE_NODE to `my_app@` and the output
# of `hostname -f`. Set POD_NAMESPACE if the pod mounts no service account.
if config_env() not in [:dev, :test] do
  namespace =
    case File.read("/var/run/secrets/kubernetes.io/serviceaccount/namespace") do
      {:ok, own} -> String.trim(own)
      {:error, _reason} -> System.get_env("POD_NAMESPACE", "default")
    end

  config :libcluster,
    topologies: [
      my_app: [
        strategy: Cluster.Strategy.Kubernetes.DNSSRV,
        # A no-op, so that a failed lookup disconnects no node. libcluster still logs
        # "disconnected from". The cost: a node that discovery no longer lists stays connected
        # until it stops, or for up to 75 s (by default) after its host vanishes.
        disconnect: {:erlang, :is_atom, []},
        config: [
          service: "my-app-headless",
          application_name: "my_app",
          namespace: namespace,
          polling_interval: 5_000
        ]
      ]
    ]
end
