/** The files of a small release, for the examples of the rules on how nodes meet. */

export const release = {
  'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend',
  Dockerfile: 'FROM elixir:1.17\nCOPY . .\nRUN mix release\nCMD ["/app/bin/shop", "start"]\n',
};

export const application = {
  'lib/shop/application.ex': `
    defmodule Shop.Application do
      use Application

      def start(_type, _args) do
        topologies = Application.get_env(:libcluster, :topologies)
        Supervisor.start_link([{Cluster.Supervisor, [topologies, [name: Shop.Cluster]]}], strategy: :one_for_one)
      end
    end`,
};

export const longNames = { 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE="shop@$(hostname -i)"\n' };

export const fly = { 'fly.toml': 'app = "shop"\n' };

export const deployment = {
  'k8s/deployment.yaml': `
    kind: Deployment
    metadata:
      name: shop
    spec:
      replicas: 3
      template:
        metadata:
          labels:
            app: shop
        spec:
          containers:
            - name: shop
              image: shop:1.4.0
              env:
                - name: POD_IP
                  valueFrom:
                    fieldRef:
                      fieldPath: status.podIP`,
};
