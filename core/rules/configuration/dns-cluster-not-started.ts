import { supervisor } from '../../libraries/libcluster';
import { suggestionOf } from '../../lint/edits/lists';
import type { Rule } from '../../lint/rule';
import { addChildren } from './edits/child';

const mix = `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, deps: [{:phoenix, "~> 1.8"}, {:dns_cluster, "~> 0.2"}]]
  def application, do: [mod: {Shop.Application, []}]
end
`;

const application = (children: string): string => `defmodule Shop.Application do
  use Application

  def start(_type, _args) do
    children = [${children}]
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`;

const configured = `
  import Config

  if config_env() == :prod do
    config :shop, :dns_cluster_query, System.get_env("DNS_CLUSTER_QUERY")
  end`;

export default {
  id: 'dns-cluster-not-started',
  summary: 'A `dns_cluster` query is configured, but `DNSCluster` is never started.',
  category: 'availability',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  rationale: `
    Phoenix generates \`config :shop, :dns_cluster_query, …\` in \`config/runtime.exs\` and \`{DNSCluster, query: …}\` in the application's
    children. With only the configuration, the nodes never connect and no error is reported. Broadcasts, Presence and cluster-wide names
    stay local to each node, so users see each other's actions only if the load balancer sends them to the same node.

    Reported when \`dns_cluster\` is a dependency, the query is configured for production, and no file mentions \`DNSCluster\`. Not reported
    if libcluster connects the nodes.

    Seen in an application whose users stopped seeing each other on a shared map when a second instance was added.`,
  references: ['https://hexdocs.pm/dns_cluster/DNSCluster.html'],
  examples: [
    {
      title: 'Only the query is configured',
      severity: 'info',
      path: 'config/runtime.exs',
      project: { 'mix.exs': mix, 'lib/shop/application.ex': application('{Phoenix.PubSub, name: Shop.PubSub}, ShopWeb.Endpoint') },
      bad: `
        import Config

        if config_env() == :prod do
          config :shop, :dns_cluster_query, System.get_env("DNS_CLUSTER_QUERY")
          #             ^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [
        {
          'lib/shop/application.ex': `
          defmodule Shop.Application do
            use Application

            def start(_type, _args) do
              children = [
                {DNSCluster, query: Application.get_env(:shop, :dns_cluster_query) || :ignore},
                {Phoenix.PubSub, name: Shop.PubSub},
                ShopWeb.Endpoint
              ]

              Supervisor.start_link(children, strategy: :one_for_one)
            end
          end`,
        },
      ],
    },
    {
      title: 'It is started',
      path: 'config/runtime.exs',
      project: {
        'mix.exs': mix,
        'lib/shop/application.ex': application(
          '{DNSCluster, query: Application.get_env(:shop, :dns_cluster_query) || :ignore}, {Phoenix.PubSub, name: Shop.PubSub}',
        ),
      },
      good: configured,
    },
    {
      title: 'Another library connects the nodes',
      path: 'config/runtime.exs',
      project: {
        'mix.exs': mix,
        'lib/shop/application.ex': application('{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies)]}'),
      },
      good: configured,
    },
    {
      title: 'A project module runs the query',
      path: 'config/runtime.exs',
      project: {
        'mix.exs':
          'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, deps: [{:dns_cluster, "~> 0.2"}]]\nend\n',
        'lib/shop/peers.ex': 'defmodule Shop.Peers do\n  def query, do: Application.get_env(:shop, :dns_cluster_query)\nend\n',
      },
      good: 'config :shop, :dns_cluster_query, System.get_env("DNS_CLUSTER_QUERY")',
    },
  ],
  triggers: { words: ['dns_cluster_query'] },

  *check(file, { project }) {
    if (!project?.dependencies.has('dns_cluster')) return;
    const query = project.config.find(
      ({ path, keys, environment }) =>
        path === file.path && keys.at(-1) === 'dns_cluster_query' && (environment === undefined || environment === 'prod'),
    );
    if (!query || project.code.names('DNSCluster') || project.code.names(supervisor)) return;
    // A module of the project's own may read the query.
    const calls = project.code.filesWith(['dns_cluster_query']).flatMap(({ functions }) => functions.flatMap(({ steps }) => steps));
    if (calls.some(({ calls, args }) => calls.startsWith('Application.') && args[1]?.constant === ':dns_cluster_query')) return;
    const [outer] = query.keys.slice(0, -1);
    const read =
      outer === undefined
        ? `Application.get_env(:${query.app}, :dns_cluster_query)`
        : `Application.get_env(:${query.app}, ${/^[A-Z]/.test(outer) ? '' : ':'}${outer})[:dns_cluster_query]`;
    const child = query.keys.length > 2 ? undefined : addChildren(project, query.app, () => [`{DNSCluster, query: ${read} || :ignore}`]);
    yield {
      range: query.keyRange,
      message:
        "`DNSCluster` is never started: this query is unused and the nodes never connect. Add `{DNSCluster, query: …}` to the application's children.",
      suggestions: () => suggestionOf('Start `DNSCluster` with the application', [child]),
    };
  },
} satisfies Rule;
