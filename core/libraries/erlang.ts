/** Distributed Erlang itself: its limits, and its nodes, processes and messages. */
import type { Functions } from './library';
import { isSize } from './quorum';

/**
 * The largest full mesh that is recommended. Partisan’s authors measured limits between 60 and 200 nodes
 * (https://www.usenix.org/conference/atc19/presentation/meiklejohn), and `:global` caused outages from 60 nodes up (erlang/otp#6214, #6470).
 */
export const fullMeshLimit = 50;

/** Beyond this a full mesh is given up, whatever is tuned: the upper end of what was measured. */
export const fullMeshEnd = 200;

/** How long a node that vanished without closing its connections counts as up: net_ticktime of 60 s and four ticks. */
export const nodeDownSeconds = { from: 45, to: 75 } as const;

/** The links of a full mesh: n(n−1)/2; NaN unless `n` is a size. */
export function meshConnections(n: number): number {
  return isSize(n) ? (n * (n - 1)) / 2 : Number.NaN;
}

export const functions: Functions = [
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
  ['Node', 'lists nodes', 'list', { visible: 'others' }],
  [':erlang', 'lists nodes', 'nodes', { visible: 'others' }],
  ['Node', 'needs a cluster', 'connect disconnect start ping monitor'],
  [':net_kernel', 'needs a cluster', 'start monitor_nodes connect_node'],
  [':net_adm', 'needs a cluster', 'ping ping_list world world_list'],
  [':erlang', 'needs a cluster', 'monitor_node'],
];
