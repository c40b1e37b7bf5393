import { declaredKinds } from '../../libraries/kinds';
import { pruning } from '../../libraries/libcluster';
import type { Rule } from '../../lint/rule';
import { findParts } from '../../project/parts';
import type { ProjectFacts } from '../../project/project';
import { type TopologyExpr, topologiesIn } from '../../project/topologies';
import type { Place } from '../../text/positions';

export default {
  id: 'libcluster-pruning-discovery',
  summary: 'One bad answer of the name service disconnects the cluster, and every singleton then runs twice.',
  category: 'partition-tolerance',
  severity: 'info',
  strict: true,
  rationale: `
    The DNS strategies of libcluster disconnect every node that the last answer does not name. An answer that is empty, or cut to what fits
    into one packet, is an answer like any other: the cluster falls apart while the network is fine. What must be there once, a \`:global\` name
    or a process of Horde, then runs on every part.

    Reported where such a topology is for production, and the project has names in \`:global\`, Horde or Highlander. Silent with a
    \`disconnect:\` of its own.

    There is no fix. Give \`disconnect:\` a function that keeps the node, \`def keep(_node), do: true\`, and let the ticks of the distribution
    decide who is gone; or make the singleton safe by a quorum or a lock with a fence.`,
  references: ['https://github.com/bitwalker/libcluster/issues/190', 'https://hexdocs.pm/libcluster/Cluster.Strategy.DNSPoll.html'],
  examples: [
    {
      title: 'A leader under a global name',
      path: 'config/runtime.exs',
      project: {
        'lib/shop/leader.ex': `
          defmodule Shop.Leader do
            use GenServer

            def start_link(_), do: GenServer.start_link(__MODULE__, nil, name: {:global, __MODULE__})
            def init(state), do: {:ok, state}
          end`,
      },
      bad: `
        config :libcluster,
          topologies: [
            dns: [
              strategy: Cluster.Strategy.DNSPoll,
              #         ^^^^^^^^^^^^^^^^^^^^^^^^
              config: [query: "shop.internal", node_basename: "shop"]
            ]
          ]`,
    },
    {
      title: 'Nodes are kept',
      path: 'config/runtime.exs',
      project: {
        'lib/shop/leader.ex': `
          defmodule Shop.Leader do
            def start_link(_), do: Agent.start_link(fn -> nil end, name: {:global, __MODULE__})
          end`,
      },
      good: `
        config :libcluster,
          topologies: [
            dns: [
              strategy: Cluster.Strategy.DNSPoll,
              config: [query: "shop.internal", node_basename: "shop"],
              disconnect: {Shop.Cluster, :keep, []}
            ]
          ]`,
    },
    {
      title: 'Nothing is there once only',
      path: 'config/runtime.exs',
      project: { 'lib/shop.ex': 'defmodule Shop do\nend' },
      good: `
        config :libcluster,
          topologies: [
            dns: [
              strategy: Cluster.Strategy.DNSPoll,
              config: [query: "shop.internal", node_basename: "shop"]
            ]
          ]`,
    },
  ],
  triggers: { words: ['DNSPoll', 'DNS', 'DNSSRV'] },

  *check(file, { project }) {
    const strategy = topologiesIn(file).find(isPruning)?.strategy;
    const singleton = strategy && project && singletonOf(project);
    if (!singleton) return;
    yield {
      range: strategy.value.range,
      message:
        'Nodes that one answer of the name service leaves out are disconnected, and what runs once then runs on each side. Give `disconnect:` a function that keeps them.',
      related: [{ message: 'Runs once in the cluster.', ...singleton }],
    };
  },
} satisfies Rule;

function isPruning({ environment, strategyName, disconnect }: TopologyExpr): boolean {
  if (disconnect || environment === 'dev' || environment === 'test') return false;
  return pruning.test(strategyName ?? '');
}

const single = declaredKinds
  .filter(({ consistency }) => consistency === 'one-per-side')
  .map((kind) => ({ ...kind, found: kind.found?.filter((by) => by.child ?? by.registry) ?? [] }));

/** A place where the project starts or names something that is to be there once. */
function singletonOf(project: ProjectFacts): Place | undefined {
  const [part] = single.flatMap((kind) => findParts(kind, { project }));
  return part && { path: part.path, range: part.range };
}
