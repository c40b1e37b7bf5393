import { fullMeshLimit } from '../../../core/libraries/erlang';
import type { Kind, Option, OptionOverrides } from '../option';
import { partisan } from '../options/partisan';
import { amountOf, thousandsFormat } from '../questions';

const withTls: Partial<Option> = {
  name: 'Partisan with mutual TLS',
  recipe: 'open',
  why: 'Others can reach your nodes: certificates decide who joins, and you choose which nodes link to which.',
  sentence: () =>
    'Connect the nodes with Partisan over mutual TLS, in a topology of your choice, and keep distributed Erlang off that network.',
  steps: [
    'Issue a certificate for each node from a CA that signs nothing else: any of its certificates admits a node.',
    'Choose the topology with `peer_service_manager`: HyParView{, as generated|}, a full mesh or client-server.',
    'Broadcast with {the generated|your} `send_all/2`, and turn distributed Erlang off or block its ports and epmd.',
  ],
  watch: ['An admitted peer can message any process: TLS authenticates it, but is no sandbox.', ...partisan.watch],
};

const withMultiRaft: Partial<Option> = {
  name: 'Partisan, with Multi-Raft for state',
  why: 'A few links between data centres replace a mesh across the WAN, and each Raft group commits near its users.',
  sentence: () =>
    'Connect the data centres with Partisan, and keep strongly consistent state in many Raft groups, each with a home region.',
  steps: [
    partisan.steps[0],
    'Keep a mesh of distributed Erlang within each data centre: `:ra` does not run over Partisan.',
    'Split that state into Raft groups by key (`netsplit decide --kind state --option raft-groups`), and forward each command to its home region.',
  ],
  watch: ['A group within one data centre is unavailable while that data centre is.', ...partisan.watch],
};

/** Favours Partisan on an open network, across data centres, or above the full-mesh node limit. Penalizes it otherwise. */
const partisanOverrides: OptionOverrides = ({ nodes = 0, network, regions }) => {
  if (network === 'open') return withTls;
  if (regions) return withMultiRaft;
  return nodes > fullMeshLimit
    ? { why: `At ${amountOf('nodes', nodes)}, each keeps about six links instead of ${thousandsFormat.format(nodes - 1)}.` }
    : { against: [5, `With ${amountOf('nodes', nodes)} on a private network, a full mesh is enough, and every library works on it.`] };
};

export const cluster: Kind = {
  text: 'How the nodes find and reach each other',
  detail: 'One mesh, Partisan, or several clusters.',
  keywords: [
    'clustering',
    'topology',
    'libcluster',
    'Partisan',
    'mesh',
    'discovery',
    'Kubernetes',
    'multi-region',
    'data centre',
    'HyParView',
  ],
  requires: ['None', 'The transport holds no state: each component on it needs its own decision.'],
  subject: 'the nodes',
  normal: { alone: false, nodes: 5, regions: false },
  fits: {
    'no-cluster': [10, 'Nodes that are not connected cannot be split from each other.'],
    libcluster: [
      10,
      `Every node reaches every other, and every library works. It needs no tuning up to about ${fullMeshLimit} nodes.`,
      ({ nodes = 0 }) =>
        nodes > fullMeshLimit && {
          name: 'A tuned mesh of distributed Erlang',
          against: [
            4,
            `${amountOf('nodes', nodes)} are above the usual limit of ${fullMeshLimit}. A mesh still serves on a stable network, without \`:global\` or Mnesia, and with tuned buffers.`,
          ],
        },
    ],
    partisan: [9, 'Each node keeps a few links, so hundreds can join.', partisanOverrides],
    'separate-clusters': [
      8,
      'Simpler than Partisan if the work splits by region or purpose, and no process must call into another cluster.',
      ({ regions, network }) => ({
        ...(regions && { least: {} }),
        ...(network !== 'private' && { against: [3, 'Each cluster still needs a private network between its own nodes.'] }),
      }),
    ],
  },
};
