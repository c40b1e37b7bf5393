import { branchesAround, definitionOf } from '../../analysis/values/data-flow';
import { evaluate } from '../../analysis/values/evaluation/evaluate';
import { entriesOf, textOf as knownText, lookUp, type Value } from '../../analysis/values/evaluation/value';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import { keywordValue, type Pair } from '../../elixir/ir';
import { compareVersions } from '../../libraries/versions';
import { suggest } from '../../lint/edits/code';
import { appendItem, replace } from '../../lint/fix';
import type { Context, Finding, Fix, Rule } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import { type ProjectFacts, versionOf } from '../../project/project';
import { isUnread, type TopologyExpr, topologiesIn } from '../../project/topologies';
import type { TextEdit } from '../../text/positions';

const interval = 'timeout: 30_000';
const title = 'Reconnect every 30 seconds';

export default {
  id: 'libcluster-never-reconnects',
  summary: 'A libcluster strategy connects once at boot, and never again after a netsplit.',
  category: 'partition-tolerance',
  severity: 'warning',
  fixable: 'unsafe',
  hasSuggestions: true,
  rationale: `
    \`Cluster.Strategy.Epmd\` and \`Cluster.Strategy.ErlangHosts\` connect at startup. They retry only if \`timeout:\` is a number of
    milliseconds, and the default is \`:infinity\`. After a netsplit heals, the two sides stay disconnected until a node is restarted, and
    replicated state never converges. A node that boots while its peers are down also stays disconnected.

    Not reported for development and tests, if all nodes are on one host, if another topology reconnects, or if the project calls
    \`Node.connect/1\` itself. It is information if the configuration can choose another strategy.

    The fix retries every 30 seconds, which costs nothing for nodes that are already connected. \`Epmd\` supports \`timeout:\` since
    libcluster 3.3.3. If the version is unknown, the edit is a suggestion; an older locked version has to be updated first.`,
  references: ['https://hexdocs.pm/libcluster/Cluster.Strategy.Epmd.html', 'https://github.com/bitwalker/libcluster/issues/148'],
  examples: [
    {
      title: 'A fixed list of hosts',
      path: 'config/prod.exs',
      project: {
        'mix.lock': '%{"libcluster": {:hex, :libcluster, "3.5.0", "", [:mix], [], "hexpm", ""}}',
        'lib/shop/application.ex':
          'defmodule Shop.Application do\n  def topologies, do: Application.get_env(:libcluster, :topologies)\nend\n',
      },
      bad: `
        config :libcluster,
          topologies: [
            shop: [
              strategy: Cluster.Strategy.Epmd,
              #         ^^^^^^^^^^^^^^^^^^^^^
              config: [hosts: [:"shop@10.0.0.1", :"shop@10.0.0.2"]]
            ]
          ]`,
      good: `
        config :libcluster,
          topologies: [
            shop: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: [:"shop@10.0.0.1", :"shop@10.0.0.2"], timeout: 30_000]
            ]
          ]`,
    },
    {
      title: 'One key on a line',
      project: { 'mix.lock': '%{"libcluster": {:hex, :libcluster, "3.5.0", "", [:mix], [], "hexpm", ""}}' },
      bad: `
        defmodule Shop.Application do
          def topologies do
            [
              shop: [
                strategy: Cluster.Strategy.Epmd,
                #         ^^^^^^^^^^^^^^^^^^^^^
                config: [
                  hosts: Application.fetch_env!(:shop, :hosts)
                ]
              ]
            ]
          end
        end`,
      good: `
        defmodule Shop.Application do
          def topologies do
            [
              shop: [
                strategy: Cluster.Strategy.Epmd,
                config: [
                  hosts: Application.fetch_env!(:shop, :hosts),
                  timeout: 30_000
                ]
              ]
            ]
          end
        end`,
    },
    {
      title: 'A hosts file',
      path: 'config/runtime.exs',
      bad: `
        config :libcluster,
          topologies: [
            shop: [strategy: Cluster.Strategy.ErlangHosts]
            #                ^^^^^^^^^^^^^^^^^^^^^^^^^^^^
          ]`,
      good: `
        config :libcluster,
          topologies: [
            shop: [strategy: Cluster.Strategy.ErlangHosts, config: [timeout: 30_000]]
          ]`,
    },
    {
      title: 'An unknown libcluster version',
      path: 'config/prod.exs',
      bad: `
        config :libcluster,
          topologies: [
            shop: [
              strategy: Cluster.Strategy.Epmd,
              #         ^^^^^^^^^^^^^^^^^^^^^
              config: [hosts: [:"shop@10.0.0.1", :"shop@10.0.0.2"], timeout: :infinity]
            ]
          ]`,
      suggested: [
        `
        config :libcluster,
          topologies: [
            shop: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: [:"shop@10.0.0.1", :"shop@10.0.0.2"], timeout: 30_000]
            ]
          ]`,
      ],
    },
    {
      title: 'A libcluster that ignores the option',
      project: { 'mix.lock': '%{"libcluster": {:hex, :libcluster, "3.3.0", "", [:mix], [], "hexpm", ""}}' },
      bad: `
        def topologies(hosts) do
          [shop: [strategy: Cluster.Strategy.Epmd, config: [hosts: hosts]]]
          #                 ^^^^^^^^^^^^^^^^^^^^^
        end`,
      suggested: [],
    },
    {
      title: 'With an interval',
      path: 'config/prod.exs',
      good: `
        config :libcluster,
          topologies: [
            shop: [
              strategy: Cluster.Strategy.Epmd,
              config: [hosts: [:"shop@10.0.0.1", :"shop@10.0.0.2"], timeout: 10_000]
            ]
          ]`,
    },
    {
      title: 'In development',
      path: 'config/dev.exs',
      good: `
        config :libcluster,
          topologies: [
            shop: [strategy: Cluster.Strategy.Epmd, config: [hosts: [:"b@10.0.0.2"]]]
          ]`,
    },
    {
      title: 'All on this host',
      path: 'config/config.exs',
      good: `
        config :libcluster,
          topologies: [
            shop: [strategy: Cluster.Strategy.Epmd, config: [hosts: [:"b@127.0.0.1"]]]
          ]`,
    },
    {
      title: 'Another process connects them again',
      path: 'config/runtime.exs',
      project: {
        'lib/shop/connector.ex':
          'defmodule Shop.Connector do\n  def handle_info(:connect, hosts) do\n    Enum.each(hosts, &Node.connect/1)\n    {:noreply, hosts}\n  end\nend',
      },
      good: `
        config :libcluster,
          topologies: [
            shop: [strategy: Cluster.Strategy.Epmd, config: [hosts: [:"shop@10.0.0.1"]]]
          ]`,
    },
    {
      title: 'Another topology reconnects',
      path: 'config/runtime.exs',
      good: `
        config :libcluster,
          topologies: [
            seeds: [strategy: Cluster.Strategy.Epmd, config: [hosts: [:"shop@10.0.0.1"]]],
            dns: [
              strategy: Cluster.Strategy.DNSPoll,
              config: [query: "shop.internal", node_basename: "shop"]
            ]
          ]`,
    },
    {
      title: 'Two nodes on one machine',
      path: 'config/config.exs',
      good: `
        config :libcluster,
          topologies: [shop: [strategy: Cluster.Strategy.Epmd, config: [hosts: [:a@laptop, :b@laptop]]]]`,
    },
  ],
  triggers: { words: ['Epmd', 'ErlangHosts'] },

  *check(file, context) {
    const topologies = topologiesIn(file).filter(
      (topology) => (topology.environment === undefined || topology.environment === 'prod') && !isUnread(file, topology, context.project),
    );
    const once = topologies.filter((topology) => connectsOnce(file, topology));
    if (once.length === 0 || reconnectsOtherwise(file, context)) return;
    const others = topologies.filter((other) => other.strategy && !connectsOnce(file, other));
    const branchesOf = ({ options }: TopologyExpr) =>
      [functionClauseOf(file, options) ?? [], [...branchesAround(file, options)].map(({ within }) => within)].flat();
    const branches = others.map((other) => branchesOf(other));
    for (const topology of once) {
      const around = new Set(branchesOf(topology));
      // Another one is there whenever this one is: no branch decides about it alone.
      const isCovered = branches.some((other) => other.every((branch) => around.has(branch)));
      const elsewhere = context.project && reconnectsElsewhere(context.project, file);
      if (isCovered || elsewhere) continue;
      // Where another strategy can be chosen, this one is mostly for development.
      yield { ...neverAgain(file, topology, context), ...(others.length > 0 && { severity: 'info' as const }) };
    }
  },
} satisfies Rule;

function connectsOnce(file: FileFacts, topology: TopologyExpr): boolean {
  const config = topology.config && evaluate(file, topology.config.value);
  if (config ? config.kind !== 'list' || config.open : topology.open) return false;
  const timeout = lookUp(config, 'timeout');
  const endless = timeout === undefined || (timeout.kind === 'atom' && timeout.value === 'infinity');
  switch (topology.strategyName) {
    case 'Cluster.Strategy.Epmd': {
      const hosts = lookUp(config, 'hosts');
      return endless && hosts !== undefined && !areLocal(hosts);
    }
    case 'Cluster.Strategy.ErlangHosts':
      return endless;
    default:
      return false;
  }
}

/** Whether all nodes are on one machine: no network can come between. */
function areLocal(hosts: Value): boolean {
  if (hosts.kind !== 'list' || hosts.open) return false;
  const machines = hosts.items.map((item) => knownText(item)?.split('@')[1] ?? '');
  const isShared = (machine: string): boolean => machines.length > 1 && machine !== '' && machine === machines[0];
  return machines.every(isShared) || machines.every((machine) => /^(?:localhost|127\.|::1)/.test(machine));
}

const connects = ['Node.connect', ':net_kernel.connect_node'];

function reconnectsOtherwise(file: FileFacts, { project }: Context): boolean {
  return (project?.code.gather([/\bNode\b|:net_kernel/, 'connect'], connectsIn) ?? connectsIn(file)).length > 0;
}

const connectsIn = (file: FileFacts) => connects.filter((name) => file.calls.has(name) || file.captures.has(name));

function reconnectsElsewhere(project: ProjectFacts, file: FileFacts): boolean {
  return project.topologies.some(
    ({ path, environment, strategy }) =>
      path !== file.path &&
      (environment === undefined || environment === 'prod') &&
      !/\.(?:Epmd|ErlangHosts|LocalEpmd)$/.test(strategy ?? ''),
  );
}

function neverAgain(file: FileFacts, topology: TopologyExpr, { project }: Context): Finding {
  const strategy = topology.strategy as Pair;
  const version = topology.strategyName === 'Cluster.Strategy.Epmd' ? versionOf(project, 'libcluster') : '3.3.3';
  const readsTimeout = version !== undefined && compareVersions(version, '3.3.3') >= 0;
  const fix = !readsTimeout ? undefined : addInterval(file, topology);
  // With an older libcluster the option would only hide the finding.
  const mayRead = readsTimeout || project?.dependencies.get('libcluster')?.locked === undefined;
  const edits = fix || !mayRead ? [] : (addInterval(file, topology)?.edits ?? [replacedInfinity(file, topology)]);
  const advice =
    version === undefined || readsTimeout
      ? 'Set `timeout:` to a retry interval in milliseconds.'
      : 'Use a polling strategy, or libcluster 3.3.3+ with `timeout:`.';
  return {
    range: strategy.value.range,
    message: `No reconnect after a netsplit: this libcluster strategy connects only once, at boot. ${advice}`,
    ...(fix ? { fix } : { suggestions: () => suggest(readsTimeout ? title : `${title} (needs libcluster 3.3.3 or later)`, ...edits) }),
  };
}

function addInterval(file: FileFacts, { config, options }: TopologyExpr): Fix | undefined {
  const list = config ? config.value : options;
  if (list.kind !== 'list' || entriesOf(evaluate(file, list))?.some(({ name }) => name === 'timeout')) return undefined;
  const edit = appendItem(file, list, config ? interval : `config: [${interval}]`);
  return edit && { title, edits: [edit] };
}

function replacedInfinity(file: FileFacts, { config }: TopologyExpr): TextEdit | undefined {
  const timeout = config && keywordValue(definitionOf(file, config.value), 'timeout');
  return timeout && replace(timeout.range, tabStop('30_000'));
}
