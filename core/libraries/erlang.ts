/** Distributed Erlang and OTP: scaling limits, standard behaviours, and the built-in functions for nodes, processes and messages. */
import type { Hover } from './hover';
import type { Behaviours, LibraryFunctionTable, Replacements } from './library';
import type { PartKind } from './part';
import { isValidClusterSize } from './quorum';

/**
 * The largest full mesh that is recommended. Partisan’s authors measured limits between 60 and 200 nodes
 * (https://www.usenix.org/conference/atc19/presentation/meiklejohn), and `:global` caused outages from 60 nodes up (erlang/otp#6214, #6470).
 */
export const fullMeshLimit = 50;

/** The node count above which no tuning makes a full mesh advisable: the upper end of the measured range. */
export const fullMeshEnd = 200;

/** How long a node that vanished without closing its connections counts as up: net_ticktime of 60 s and four ticks. */
export const nodeDownSeconds = { from: 45, to: 75 } as const;
export const downAfter = `${nodeDownSeconds.from} to ${nodeDownSeconds.to} s`;

/** Returns the number of connections in a full mesh of `n` nodes, or NaN if `n` is not a valid cluster size. */
export function meshConnections(n: number): number {
  return isValidClusterSize(n) ? (n * (n - 1)) / 2 : Number.NaN;
}

export const functions: LibraryFunctionTable = [
  [':crypto', 'draws at random', 'strong_rand_bytes'],
  [':rand', 'draws at random', 'uniform bytes'],
  ['Enum', 'draws at random', 'random'],
  [':erlang', 'decodes', 'binary_to_term', { remotePids: true }],
  ['Kernel', 'sends', 'send'],
  ['Process', 'sends', 'send'],
  ['Process', 'repeats', 'send_after'],
  [':timer', 'repeats', 'send_interval send_after apply_interval'],
  [':erlang', 'repeats', 'send_after start_timer'],
  ['Task', 'another process', 'start start_link async async_stream'],
  ['Task.Supervisor', 'another process', 'start_child async async_nolink async_stream async_stream_nolink'],
  ['Kernel', 'another process', 'spawn spawn_link spawn_monitor'],
  [':timer', 'another process', 'apply_after'],
  ['GenServer', 'calls a server', 'call', { callback: 'handle_call' }],
  ['GenServer', 'calls a server', 'cast', { callback: 'handle_cast' }],
  ['Process', 'another process', 'spawn'],
  ['Supervisor', 'starts child', 'start_child'],
  ['DynamicSupervisor', 'starts child', 'start_child'],
  ['Node', 'lists nodes', 'list', { visible: 'others', selfWith: ['this', 'known'] }],
  [':erlang', 'lists nodes', 'nodes', { visible: 'others', selfWith: ['this', 'known'] }],
  ['Node', 'needs a cluster', 'connect disconnect start ping monitor'],
  [':net_kernel', 'needs a cluster', 'start monitor_nodes connect_node'],
  [':net_adm', 'needs a cluster', 'ping ping_list world world_list'],
  [':erlang', 'needs a cluster', 'monitor_node'],
  ['Application', 'prepares a command', 'load ensure_loaded'],
];

export const hovers: readonly Hover[] = [
  {
    functions: ['Node.monitor', ':erlang.monitor_node'],
    split: `\`{:nodedown, node}\` arrives immediately if the connection closes, or after ${downAfter} if packets are silently lost. The node may still be running on its side.`,
    heal: 'A monitor fires once and does not report the reconnect. Set it again, or use `:net_kernel.monitor_nodes/1`.',
    rules: ['nodedown-not-handled'],
  },
  {
    functions: [':net_kernel.monitor_nodes'],
    split: `\`:nodedown\` arrives immediately if the connection closes, or after ${downAfter} if packets are silently lost. The node may still be running on its side.`,
    heal: '`:nodeup` arrives once node discovery, a call or a message reconnects the nodes.',
    rules: ['monitor-nodes-message-shape', 'node-event-unhandled', 'nodedown-handled-as-nodeup', 'nodedown-not-handled'],
  },
  {
    functions: ['Node.list', ':erlang.nodes'],
    split: `Each side lists only its own nodes. Unreachable nodes are listed until they are considered down (${downAfter}).`,
    heal: 'Nodes are listed again once node discovery, a call or a message reconnects them.',
    rules: ['quorum-from-visible-nodes'],
  },
  {
    functions: ['Node.connect', ':net_kernel.connect_node'],
    split: 'Waits for the unreachable node (7 s by default, see `net_setuptime`) and returns `false`.',
    heal: 'The first successful connection joins both sides: every node connects to the nodes on the other side.',
    rules: ['node-connect-result'],
  },
  {
    functions: ['Node.ping', ':net_adm.ping'],
    split: 'Waits for the node (7 s by default, see `net_setuptime`) and returns `:pang`, whether it is down or only unreachable.',
    heal: 'Returns `:pong` and reconnects the nodes.',
    rules: [],
    reference: 'https://hexdocs.pm/elixir/Node.html#ping/1',
  },
  {
    functions: ['Node.disconnect', ':erlang.disconnect_node'],
    split: 'Causes a partition: since OTP 25, `:global` disconnects further nodes until no node sees both sides.',
    heal: 'Node discovery, or the next call or message, reconnects the nodes.',
    rules: ['node-disconnect-overlap'],
  },
];

export const parts: readonly PartKind[] = [
  {
    id: 'node-events',
    heading: 'Node monitoring',
    purpose: 'nodes',
    partition: {
      majority: 'Receives `:nodedown` for each node on the other side. A partition looks the same as a crash.',
      minority: 'The same.',
      heal: 'Receives `:nodeup` for each node once something connects them again.',
    },
    glance: ['Receives `:nodedown`', 'Receives `:nodedown`', 'Receives `:nodeup` when reconnected'],
    needs: [],
    rules: /^(?:monitor-nodes|nodedown|node-connect)-/,
    found: [{ calls: [':net_kernel.monitor_nodes', 'Node.monitor', ':erlang.monitor_node'] }],
  },
];

export const serverCallbacks = 'init/1 handle_call/3 handle_cast/2 handle_info/2 handle_continue/2 terminate/2 code_change/3';

export const behaviours: Behaviours = {
  GenServer: { callbacks: serverCallbacks, isProcess: true },
  ':gen_server': { callbacks: serverCallbacks, isProcess: true },
  ':gen_statem': { callbacks: 'init/1 callback_mode/0 handle_event/4 terminate/3 code_change/4', isProcess: true, anyOfArity: 3 },
  Supervisor: { callbacks: 'init/1' },
  DynamicSupervisor: { callbacks: 'init/1' },
  Application: { callbacks: 'start/2 stop/1 prep_stop/1 config_change/3 start_phase/3' },
};

export const instead = { ':net_kernel.disconnect_node': 'Call `Node.disconnect/1`' };

export const replacements: Replacements = [[':net_kernel.disconnect_node/1', 'Node.disconnect($1)']];
