import type { Rule } from '../../lint/rule';
import { formationFindings } from './analysis/formation-findings';

const supervisor = `
  defmodule Shop.Application do
    use Application

    def start(_type, _args) do
      topologies = Application.get_env(:libcluster, :topologies)
      Supervisor.start_link([{Cluster.Supervisor, [topologies, [name: Shop.Cluster]]}], strategy: :one_for_one)
    end
  end`;

export default {
  id: 'cluster-looks-for-other-names',
  summary: 'The cluster strategy looks for a node name that the release does not use.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    DNS and Kubernetes strategies discover addresses and prepend a basename: \`shop@10.0.0.7\`. A node named \`shop_web@10.0.0.7\` or
    \`shop-01J9X@10.0.0.7\` does not match. The connection attempt fails every few seconds, nothing else fails, and the cluster never forms.

    Give the strategy the part of \`RELEASE_NODE\` before the \`@\`, or the release name if that variable is not set. On Fly.io, the
    generated node name changes with each image; \`dns_cluster\` reads the basename from the running node.

    Reported when one name is a prefix of the other, or when they differ only in dashes. An unrelated name may belong to another project, and
    is reported only if the query selects this project's own pods or machines.

    The host must match too. \`dns_cluster\`, \`DNSPoll\` and \`Kubernetes.DNS\` connect to \`shop@10.0.0.7\`, which a node named
    \`shop@$(hostname -f)\` rejects. \`Kubernetes.DNSSRV\` and \`mode: :hostname\` connect to DNS names, which a node named after its address rejects.

    Seen in Astarte, whose API looked for \`astarte@…\` while the service it needed was named \`astarte_data_updater_plant@…\`.`,
  references: [
    'https://github.com/astarte-platform/astarte/commit/fc5d5ee90',
    'https://hexdocs.pm/libcluster/Cluster.Strategy.DNSPoll.html',
    'https://hexdocs.pm/mix/Mix.Tasks.Release.html#module-environment-variables',
  ],
  examples: [
    {
      title: 'The node name changes with each image',
      path: 'config/runtime.exs',
      project: {
        'lib/shop/application.ex': supervisor,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE="$FLY_APP_NAME-$FLY_MACHINE_VERSION@$FLY_PRIVATE_IP"\n',
      },
      bad: `
        import Config

        app = System.get_env("FLY_APP_NAME") || raise "FLY_APP_NAME is missing"

        config :libcluster,
          topologies: [
            fly: [
              strategy: Cluster.Strategy.DNSPoll,
              config: [query: "#{app}.internal", node_basename: app]
              #                                  ^^^^^^^^^^^^^^^^^^
            ]
          ]`,
      suggested: [
        {
          'rel/env.sh.eex': `
          export RELEASE_DISTRIBUTION=name
          export RELEASE_NODE="\${FLY_APP_NAME}@$FLY_PRIVATE_IP"`,
        },
      ],
    },
    {
      title: 'The release name is longer',
      path: 'lib/depot/cluster.ex',
      project: { 'mix.exs': 'defmodule Depot.MixProject do\n  use Mix.Project\n  def project, do: [app: :depot_robots]\nend' },
      bad: `
        defmodule Depot.Cluster do
          def child_spec(_), do: Cluster.Supervisor.child_spec([topologies(), [name: __MODULE__]])

          defp topologies do
            [
              robots: [
                strategy: Cluster.Strategy.Kubernetes,
                config: [kubernetes_node_basename: "depot", kubernetes_selector: "app=robots"]
                #        ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              ]
            ]
          end
        end`,
      good: `
        defmodule Depot.Cluster do
          def child_spec(_), do: Cluster.Supervisor.child_spec([topologies(), [name: __MODULE__]])

          defp topologies do
            [
              robots: [
                strategy: Cluster.Strategy.Kubernetes,
                config: [kubernetes_node_basename: "depot_robots", kubernetes_selector: "app=robots"]
              ]
            ]
          end
        end`,
      suggested: [
        `
          defmodule Depot.Cluster do
            def child_spec(_), do: Cluster.Supervisor.child_spec([topologies(), [name: __MODULE__]])

            defp topologies do
              [
                robots: [
                  strategy: Cluster.Strategy.Kubernetes,
                  config: [kubernetes_node_basename: "depot_robots", kubernetes_selector: "app=robots"]
                ]
              ]
            end
          end`,
      ],
    },
    {
      title: 'The node is named after its domain name',
      path: 'lib/shop/application.ex',
      project: { 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE="shop@$(hostname -f)"\n' },
      bad: `
        defmodule Shop.Application do
          def start(_type, _args) do
            children = [{DNSCluster, query: "nodes.shop.example"}]
            #            ^^^^^^^^^^
            Supervisor.start_link(children, strategy: :one_for_one)
          end
        end`,
      suggested: [
        {
          'rel/env.sh.eex': `
          export RELEASE_DISTRIBUTION=name
          export RELEASE_NODE="shop@$(hostname -i)"`,
        },
      ],
    },
    {
      title: "Another project's nodes, and a name that the release sets",
      path: 'config/runtime.exs',
      project: {
        'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend',
        'lib/shop/application.ex': supervisor,
        'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE=<%= @release.name %>@$POD_IP\n',
      },
      good: `
        import Config

        config :libcluster,
          topologies: [
            workers: [strategy: Cluster.Strategy.Kubernetes.DNS, config: [service: "workers", application_name: "worker"]],
            own: [strategy: Cluster.Strategy.Kubernetes.DNS, config: [service: "shop", application_name: "shop"]],
            same: [strategy: Cluster.Strategy.DNSPoll, config: [query: "shop", node_basename: System.fetch_env!("RELEASE_NAME")]]
          ]`,
    },
    {
      title: 'A name computed by the script',
      path: 'config/runtime.exs',
      project: {
        'lib/shop/application.ex': supervisor,
        'rel/env.sh.eex': `node_name="\${NODE_NAME:=shop}"\nexport RELEASE_NODE=$node_name@$POD_IP\n`,
      },
      good: `
        config :libcluster,
          topologies: [dns: [strategy: Cluster.Strategy.DNSPoll, config: [query: "shop", node_basename: System.get_env("NODE_NAME")]]]`,
    },
  ],
  triggers: { words: ['node_basename', 'kubernetes_node_basename', 'application_name', 'DNSCluster', 'FlyBackend'] },

  check: (file, { project }) => formationFindings('cluster-looks-for-other-names', project, file),
} satisfies Rule;
