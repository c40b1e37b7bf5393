import { codeAround } from '../../analysis/summaries/project-code';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { lookUp } from '../../analysis/values/evaluation/value';
import type { FileFacts } from '../../elixir/facts';
import { foreignStrategies, inventedStrategies, strategies } from '../../libraries/libcluster';
import { basisOf, forVersion } from '../../lint/coverage';
import { replace } from '../../lint/fix';
import type { Context, Finding, Rule } from '../../lint/rule';
import { isUnreleased } from '../../project/project';
import { isUnread, topologiesIn } from '../../project/topologies';
import { nearest } from '../../text/nearest';
import { withStrategy } from './edits/topology';

export default {
  id: 'libcluster-unknown-strategy',
  summary: 'A topology names a strategy that libcluster does not have.',
  category: 'correctness',
  severity: 'error',
  fixable: 'unsafe',
  hasSuggestions: true,
  rationale: `
    An unknown strategy is not a compile-time error: \`Cluster.Supervisor\` fails when the release boots. This often happens only in
    production, because development uses a different topology.

    Reported for names under \`Cluster.Strategy\` that neither libcluster nor the project defines. Not reported for other names, or if
    \`mix.exs\` or \`mix.lock\` has libcluster as a Git or path dependency, or has another \`libcluster_*\` package that may define the
    module. In a file outside a project, only names that resemble a libcluster strategy are reported.

    The fix substitutes the most likely strategy, if \`config:\` has the keys that it requires.

    Otherwise a suggestion also renames or adds those keys.`,
  references: ['https://hexdocs.pm/libcluster/readme.html#clustering'],
  examples: [
    {
      title: 'The Kubernetes DNS strategies are nested modules',
      path: 'config/runtime.exs',
      bad: `
        config :libcluster,
          topologies: [
            k8s: [
              strategy: Cluster.Strategy.KubernetesDNS,
              #         ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
              config: [service: "shop-headless", application_name: "shop"]
            ]
          ]`,
      good: `
        config :libcluster,
          topologies: [
            k8s: [
              strategy: Cluster.Strategy.Kubernetes.DNS,
              config: [service: "shop-headless", application_name: "shop"]
            ]
          ]`,
    },
    {
      title: 'In a supervisor',
      bad: `
        defmodule Shop.Application do
          use Application

          def start(_type, _args) do
            topologies = [fixed: [strategy: Cluster.Strategy.ErlangHost, config: [timeout: 5_000]]]
            #                               ^^^^^^^^^^^^^^^^^^^^^^^^^^^
            children = [{Cluster.Supervisor, [topologies]}]
            Supervisor.start_link(children, strategy: :one_for_one)
          end
        end`,
      good: `
        defmodule Shop.Application do
          use Application

          def start(_type, _args) do
            topologies = [fixed: [strategy: Cluster.Strategy.ErlangHosts, config: [timeout: 5_000]]]
            children = [{Cluster.Supervisor, [topologies]}]
            Supervisor.start_link(children, strategy: :one_for_one)
          end
        end`,
    },
    {
      title: 'No similar strategy exists',
      severity: 'info',
      path: 'config/prod.exs',
      project: { 'mix.exs': 'defmodule Shop.MixProject do\nend' },
      bad: `
        config :libcluster,
          topologies: [
            cloud: [strategy: Cluster.Strategy.Cloudflare]
            #                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^
          ]`,
      suggested: [],
    },
    {
      title: 'Built-in strategies',
      path: 'config/config.exs',
      good: `
        config :libcluster,
          topologies: [
            dns: [
              strategy: Cluster.Strategy.DNSPoll,
              config: [query: "shop.internal", node_basename: "shop"]
            ],
            lan: [strategy: Elixir.Cluster.Strategy.Gossip]
          ]`,
    },
    {
      title: 'A custom strategy',
      path: 'config/config.exs',
      project: { 'lib/epmd_healthy.ex': 'defmodule Cluster.Strategy.EpmdHealthy do\n  use Cluster.Strategy\nend' },
      good: 'config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.EpmdHealthy]]',
    },
    {
      title: 'A strategy from another package',
      path: 'config/config.exs',
      project: { 'mix.lock': '%{"libcluster_hcloud": {:hex, :libcluster_hcloud, "1.0.0", "", [:mix], [], "hexpm", ""}}' },
      good: 'config :libcluster, topologies: [shop: [strategy: Cluster.Strategy.Hcloud]]',
    },
    {
      title: 'The intended strategy needs different keys',
      path: 'config/runtime.exs',
      bad: `
        config :libcluster,
          topologies: [
            dns: [
              strategy: Cluster.Strategy.DNS,
              #         ^^^^^^^^^^^^^^^^^^^^
              config: [dns_query: "shop.internal"]
            ]
          ]`,
      suggested: [
        `
          config :libcluster,
            topologies: [
              dns: [
                strategy: Cluster.Strategy.DNSPoll,
                config: [query: "shop.internal", node_basename: "my_app"]
              ]
            ]`,
      ],
    },
  ],
  triggers: { words: ['Strategy'] },

  check: (file, context) => forVersion(context.project, 'libcluster', findingsIn(file, context)),
} satisfies Rule;

function* findingsIn(file: FileFacts, context: Context): Iterable<Finding> {
  if (isUnreleased(context.project, 'libcluster')) return;
  for (const topology of topologiesIn(file)) {
    const { strategy, strategyName, config } = topology;
    if (!strategy || strategyName === undefined || !isUnknown(file, context, strategyName)) continue;
    const meant = meantBy(strategyName);
    if (meant === undefined && !context.project) continue;
    const given = config && evaluate(file, config.value);
    const fits =
      meant !== undefined && strategy.value.kind === 'alias' && strategies.get(meant)?.required.every((key) => lookUp(given, key));
    yield {
      ...(isUnread(file, topology, context.project) && { severity: 'info' as const }),
      basis: basisOf(strategyName, strategies.keys(), strategyName === namespace || inventedStrategies.has(strategyName)),
      range: strategy.value.range,
      message: `Unknown libcluster strategy \`${strategyName}\`: \`Cluster.Supervisor\` fails at boot. ${meant === undefined ? 'Use a built-in strategy, or define this module.' : `Use \`${meant}\`.`}`,
      ...(fits
        ? { fix: { title: `Use \`${meant}\``, edits: [replace(strategy.value.range, meant)] } }
        : { suggestions: () => withStrategy(file, topology, meant, context.project) }),
    };
  }
}

const namespace = 'Cluster.Strategy';

function isUnknown(file: FileFacts, context: Context, name: string): boolean {
  if (name !== namespace && !name.startsWith(`${namespace}.`)) return false;
  const { project } = context;
  if (strategies.has(name) || foreignStrategies.has(name) || codeAround(file, project).defines(name)) return false;
  return !project || ![...project.dependencies.keys()].some((dependency) => dependency.startsWith('libcluster_'));
}

function meantBy(name: string): string | undefined {
  const known = inventedStrategies.get(name);
  if (known !== undefined) return known;
  const last = nearest(
    name.slice(namespace.length + 1),
    [...strategies.keys()].map((full) => full.slice(namespace.length + 1)),
  );
  return last === undefined ? undefined : `${namespace}.${last}`;
}
