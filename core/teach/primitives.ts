/**
 * What becomes of the primitives of distributed Elixir in a partition, as data. What belongs to a library is told in the
 * library's words; the rest stands here. Facts hold for OTP 25 to 28 and the versions that the libraries name.
 */
import { deltaCrdt as deltaCrdtLibrary } from '../libraries/delta-crdt';
import { nodeDownSeconds } from '../libraries/erlang';
import { global } from '../libraries/global';
import { highlander as highlanderLibrary } from '../libraries/highlander';
import { horde, hordeQuorum as hordeQuorumLibrary } from '../libraries/horde';
import { khepri } from '../libraries/khepri';
import type { Library } from '../libraries/library';
import { mnesia, mnesiaMajority as mnesiaMajorityLibrary } from '../libraries/mnesia';
import { pubsub as pubsubLibrary, tracker as trackerLibrary } from '../libraries/phoenix-pubsub';
import { ra } from '../libraries/ra';
import { swarm } from '../libraries/swarm';
import { syn } from '../libraries/syn';

/** What happens while the network is split, and what once it is whole again: a line each, Markdown. */
export interface Partition {
  readonly split: string;
  readonly heal: string;
}

export interface Primitive {
  /** `Module.function`, of any arity. */
  readonly functions: readonly string[];
  readonly partition: Partition;
  /** Rules that look for its mistakes, the closest first. */
  readonly rules: readonly string[];
  /** Where it is documented, for one that no rule is about. */
  readonly reference?: string;
}

/** What a library does in a partition. */
export function partitionOf({ partition: { majority, minority, heal } }: Library): Partition {
  return { split: majority === minority ? majority : `Majority side: ${majority} Minority side: ${minority}`, heal };
}

/** The same, told differently while the split lasts. */
function partitionWith({ partition: { heal } }: Library, split: string): Partition {
  return { split, heal };
}

function functionsOf(module: string, names: string): readonly string[] {
  return names.split(' ').map((name) => `${module}.${name}`);
}

const down = `${nodeDownSeconds.from} to ${nodeDownSeconds.to} s`;
const unknownOutcome = 'Nothing is retried, and the caller cannot know whether the call was executed. Retry only idempotent calls.';
const sent: Partition = {
  split: `Messages to the other side are silently lost, unless the network is back before the node is considered down (${down}).`,
  heal: 'Nothing is sent again. If the message must arrive, request a reply.',
};

/** Names of `:global`: what happens while the network is split. */
export const globalName: Primitive = {
  functions: functionsOf(':global', 'register_name re_register_name unregister_name whereis_name send'),
  partition: partitionOf(global),
  rules: ['global-default-resolver-kills', 'global-singleton-no-takeover'],
};

/** What `:global` does with two processes of one name when the sides meet, by resolver. */
export const globalResolvers: Readonly<Record<string, string>> = {
  random_exit_name: global.partition.heal,
  random_notify_name:
    'One process keeps the name. The other one receives `{:global_name_conflict, name}` and continues until it stops itself.',
  notify_all_name: 'The name is unregistered, and both processes receive `{:global_name_conflict, name, other}`.',
};

export const hordeRegistry: Primitive = {
  functions: functionsOf('Horde.Registry', 'register unregister lookup whereis_name send select'),
  partition: partitionWith(horde, 'Each side registers and looks up names on its own, so one name may have a process on each side.'),
  rules: ['horde-name-conflict-swallowed', 'registry-check-then-act'],
};

export const hordeUniform: Primitive = {
  functions: functionsOf('Horde.DynamicSupervisor', 'start_child terminate_child which_children count_children'),
  partition: partitionOf(horde),
  rules: ['horde-name-conflict-swallowed', 'horde-members-missing'],
};

export const hordeQuorum: Primitive = {
  functions: hordeUniform.functions,
  partition: partitionOf(hordeQuorumLibrary),
  rules: ['horde-quorum-not-enforced', 'horde-quorum-with-auto-members'],
};

export const synName: Primitive = {
  functions: functionsOf(':syn', 'register unregister lookup whereis_name'),
  partition: partitionOf(syn),
  rules: ['syn-wall-clock-conflict'],
};

export const swarmName: Primitive = {
  functions: functionsOf('Swarm', 'register_name unregister_name whereis_name whereis_or_register_name send').flatMap((name) => [
    name,
    name.replace('Swarm', ':swarm'),
  ]),
  partition: partitionOf(swarm),
  rules: ['swarm-static-quorum-misconfigured'],
};

export const pubsub: Primitive = {
  functions: functionsOf(
    'Phoenix.PubSub',
    'broadcast broadcast! broadcast_from broadcast_from! direct_broadcast direct_broadcast! subscribe',
  ),
  partition: partitionOf(pubsubLibrary),
  rules: ['pubsub-pool-size-varies'],
};

export const tracker: Primitive = {
  functions: [
    ...functionsOf('Phoenix.Tracker', 'track untrack update list get_by_key'),
    ...functionsOf('Phoenix.Presence', 'list track untrack update get_by_key'),
  ],
  partition: partitionOf(trackerLibrary),
  rules: ['tracker-diff-cluster-broadcast', 'pubsub-pool-size-varies'],
};

export const deltaCrdt: Primitive = {
  functions: functionsOf('DeltaCrdt', 'start_link put get take to_map merge drop delete mutate mutate_async read'),
  partition: partitionOf(deltaCrdtLibrary),
  rules: ['crdt-read-modify-write'],
};

export const highlander: Primitive = {
  functions: ['Highlander.start_link'],
  partition: partitionOf(highlanderLibrary),
  rules: ['global-singleton-no-takeover'],
};

const mnesiaFunctions: readonly string[] = functionsOf(
  ':mnesia',
  'create_table add_table_copy transaction sync_transaction activity write delete delete_object read wread index_read match_object select',
);

/** Mnesia's tables, where a majority is asked for and where it is not. */
export const mnesiaMajority: Primitive = {
  functions: mnesiaFunctions,
  partition: partitionOf(mnesiaMajorityLibrary),
  rules: ['mnesia-no-partition-strategy'],
};

export const mnesiaPlain: Primitive = {
  functions: mnesiaFunctions,
  partition: partitionOf(mnesia),
  rules: ['mnesia-no-partition-strategy'],
};

/** A call to a process of another node that waits for its answer. */
export const remoteCall: Primitive = {
  functions: ['GenServer.call', 'GenServer.stop', ':gen_server.call', ':gen_statem.call'],
  partition: {
    split: `The caller waits for its timeout (5 s by default) or until the node is considered down (${down}), and then exits.`,
    heal: unknownOutcome,
  },
  rules: ['remote-call-exit-unhandled', 'rpc-infinite-timeout'],
};

/** A message to a process of another node. */
export const remoteSend: Primitive = {
  functions: [
    'GenServer.cast',
    ':gen_server.cast',
    ':gen_statem.cast',
    'Kernel.send',
    ':erlang.send',
    'Process.send',
    'Process.send_after',
  ],
  partition: sent,
  rules: [],
  reference: 'https://www.erlang.org/doc/system/distributed.html',
};

/** What is told by the function that is called alone. */
export const primitives: readonly Primitive[] = [
  globalName,
  hordeRegistry,
  hordeUniform,
  synName,
  swarmName,
  pubsub,
  tracker,
  deltaCrdt,
  mnesiaPlain,
  {
    functions: functionsOf(':global', 'trans set_lock'),
    partition: {
      split: 'Only connected nodes are asked, so both sides get the same lock.',
      heal: 'Nothing is reconciled. Use a fencing token for the resource that the lock protects.',
    },
    rules: ['global-lock-as-cluster-mutex', 'global-lock-shared-requester'],
  },
  {
    functions: ['DeltaCrdt.set_neighbours'],
    partition: partitionOf(deltaCrdtLibrary),
    rules: ['crdt-one-way-neighbours', 'crdt-neighbours-overwrite'],
  },
  {
    functions: functionsOf(
      ':mnesia',
      'dirty_write dirty_read dirty_delete dirty_delete_object dirty_update_counter dirty_index_read dirty_match_object dirty_select async_dirty sync_dirty',
    ),
    partition: partitionWith(
      mnesia,
      'Both sides read and write their own copies, even of tables with `majority: true`, because dirty operations skip the check.',
    ),
    rules: ['mnesia-no-partition-strategy', 'mnesia-dirty-read-modify-write'],
  },
  {
    functions: functionsOf(':ra', 'process_command pipeline_command transfer_leadership trigger_election restart_server start_server'),
    partition: partitionOf(ra),
    rules: ['ra-timeout-as-failure', 'ra-stale-read'],
  },
  {
    functions: functionsOf(':ra', 'consistent_query consistent_aux'),
    partition: partitionWith(
      ra,
      'Majority side: returns the latest state after a round trip to a majority. Minority side: returns `{:timeout, server_id}`.',
    ),
    rules: ['ra-stale-read', 'ra-result-shape'],
  },
  {
    functions: [':ra.leader_query'],
    partition: partitionWith(ra, 'A leader on the minority side that has not yet noticed the partition returns stale data.'),
    rules: ['ra-stale-read', 'ra-result-shape'],
  },
  {
    functions: [':ra.local_query', ':ra_leaderboard.lookup_leader', ':ra_leaderboard.lookup_members'],
    partition: partitionWith(ra, 'Returns this node’s data on both sides. On the minority side, the data is increasingly stale.'),
    rules: ['ra-stale-read'],
  },
  {
    functions: functionsOf(':ra', 'add_member remove_member leave_and_terminate leave_and_delete_server delete_cluster'),
    partition: partitionWith(
      ra,
      'A membership change is a command. The majority side commits it. On the minority side it returns `{:timeout, server_id}` and may still take effect later.',
    ),
    rules: ['ra-timeout-as-failure', 'quorum-even-or-two-node'],
  },
  {
    functions: functionsOf(':ra', 'start_cluster start_or_restart_cluster'),
    partition: {
      split:
        'Forms the cluster only if a majority of the listed members can be reached. Otherwise, it returns `{:error, :cluster_not_formed}`.',
      heal: 'Members that could not be started are listed in `{:ok, started, not_started}` and must be started later.',
    },
    rules: ['ra-start-cluster-signature', 'ra-config-durability'],
  },
  {
    functions: functionsOf(':khepri', 'put create update delete transaction get exists count get_many compare_and_swap'),
    partition: partitionOf(khepri),
    rules: ['ra-timeout-as-failure', 'ra-stale-read'],
  },
  {
    functions: functionsOf(':pg', 'join leave get_members which_groups monitor monitor_scope'),
    partition: {
      split: `Each group contains only the members on this side, once the other nodes are considered down (${down}).`,
      heal: 'The nodes exchange their members again. Until then, they may see different ones.',
    },
    rules: ['pg-misuse'],
  },
  {
    functions: functionsOf(':syn', 'join leave members publish'),
    partition: {
      split: `Each group contains only the members on this side, once the other nodes are considered down (${down}).`,
      heal: 'The nodes exchange their members again. Messages published in the meantime do not reach the other side.',
    },
    rules: [],
    reference: 'https://hexdocs.pm/syn',
  },
  {
    functions: functionsOf(':rpc', 'call block_call pinfo'),
    partition: {
      split: `A call to the other side waits for its timeout, or without one until the node is considered down (${down}). Then it returns \`{:badrpc, reason}\`.`,
      heal: unknownOutcome,
    },
    rules: ['rpc-infinite-timeout', 'rpc-badrpc-unhandled'],
  },
  {
    functions: functionsOf(':erpc', 'call receive_response wait_response'),
    partition: {
      split: `A call to the other side waits for its timeout, or without one until the node is considered down (${down}). Then it raises \`{:erpc, :timeout}\` or \`{:erpc, :noconnection}\`.`,
      heal: unknownOutcome,
    },
    rules: ['rpc-infinite-timeout'],
  },
  {
    functions: [':rpc.multicall', 'GenServer.multi_call', ':gen_server.multi_call'],
    partition: {
      split: `Nodes on the other side are listed in the second element, after the timeout, or without one once they are considered down (${down}).`,
      heal: unknownOutcome,
    },
    rules: ['multicall-failures-ignored', 'rpc-infinite-timeout'],
  },
  {
    functions: [':erpc.multicall'],
    partition: {
      split: `Each node on the other side returns \`{:error, {:erpc, reason}}\`, after the timeout, or without one once it is considered down (${down}).`,
      heal: unknownOutcome,
    },
    rules: ['multicall-failures-ignored', 'rpc-infinite-timeout'],
  },
  {
    functions: [
      ':rpc.cast',
      ':rpc.abcast',
      ':rpc.eval_everywhere',
      ':erpc.cast',
      ':erpc.multicast',
      'GenServer.abcast',
      ':gen_server.abcast',
    ],
    partition: sent,
    rules: ['node-spawn-unmonitored'],
  },
  {
    functions: functionsOf('Node', 'spawn spawn_link'),
    partition: {
      split: 'Always returns a pid, but starts nothing on an unreachable node.',
      heal: 'Nothing is started later. `Node.spawn_monitor` reports it with `{:DOWN, ref, :process, pid, :noconnection}`.',
    },
    rules: ['node-spawn-unmonitored'],
  },
  {
    functions: ['Node.spawn_monitor'],
    partition: {
      split: `Always returns a pid. \`{:DOWN, ref, :process, pid, :noconnection}\` follows immediately or when the node is considered down (${down}).`,
      heal: 'Nothing is restarted. A process that was running may have continued on the other side.',
    },
    rules: ['node-spawn-unmonitored'],
  },
  {
    functions: ['Node.monitor', ':erlang.monitor_node'],
    partition: {
      split: `\`{:nodedown, node}\` arrives immediately if the connection closes, or after ${down} if packets are silently lost. The node may still be running on its side.`,
      heal: 'A monitor fires once and does not report the reconnect. Set it again, or use `:net_kernel.monitor_nodes/1`.',
    },
    rules: ['nodedown-not-handled'],
  },
  {
    functions: [':net_kernel.monitor_nodes'],
    partition: {
      split: `\`:nodedown\` arrives immediately if the connection closes, or after ${down} if packets are silently lost. The node may still be running on its side.`,
      heal: '`:nodeup` arrives once node discovery, a call or a message reconnects the nodes.',
    },
    rules: ['monitor-nodes-message-shape', 'node-event-unhandled', 'nodedown-handled-as-nodeup', 'nodedown-not-handled'],
  },
  {
    functions: ['Node.list', ':erlang.nodes'],
    partition: {
      split: `Each side sees only itself. Unreachable nodes are listed until they are considered down (${down}).`,
      heal: 'Nodes are listed again once node discovery, a call or a message reconnects them.',
    },
    rules: ['quorum-from-visible-nodes'],
  },
  {
    functions: ['Node.connect', ':net_kernel.connect_node'],
    partition: {
      split: 'Waits for the unreachable node (7 s by default, see `net_setuptime`) and returns `false`.',
      heal: 'The first successful connection joins both sides: every node connects to the nodes on the other side.',
    },
    rules: ['node-connect-result'],
  },
  {
    functions: ['Node.ping', ':net_adm.ping'],
    partition: {
      split: 'Waits for the node (7 s by default, see `net_setuptime`) and returns `:pang`, whether it is down or only unreachable.',
      heal: 'Returns `:pong` and reconnects the nodes.',
    },
    rules: [],
    reference: 'https://hexdocs.pm/elixir/Node.html#ping/1',
  },
  {
    functions: ['Node.disconnect', ':erlang.disconnect_node'],
    partition: {
      split: 'Causes a partition: since OTP 25, `:global` disconnects further nodes until no node sees both sides.',
      heal: 'Node discovery, or the next call or message, reconnects the nodes.',
    },
    rules: ['node-disconnect-overlap'],
  },
];

/** Modules whose children `{Module, options}` are told about. */
export const children: Readonly<Record<string, Primitive>> = {
  'Horde.Registry': hordeRegistry,
  'Horde.DynamicSupervisor': hordeUniform,
  'Phoenix.PubSub': pubsub,
  DeltaCrdt: deltaCrdt,
  Highlander: highlander,
};

/** Registries of names in the whole cluster. */
export const registries: Readonly<Record<string, Primitive>> = {
  ':global': globalName,
  'Horde.Registry': hordeRegistry,
  ':syn': synName,
  Swarm: swarmName,
  ':swarm': swarmName,
};
