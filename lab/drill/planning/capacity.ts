/** How many clusters of a drill run at the same time. */

import type { DatabaseTemplate } from '../../database/isolation';
import { thisMachine } from '../../nodes/machine';

export interface Capacity {
  /** The number of concurrent clusters, not counting the control run. */
  readonly clusters: number;
  /** The maximum pool size of one Repo on one node. */
  readonly poolLimit: number;
}

/** Nodes are mostly idle, so the CPU limits only how many can boot at once. */
const bootingNodesPerCore = 6;
/** What a node of a large application takes. */
export const bytesPerNode = 300e6;
/** What a node of a typical application takes. */
export const freeBytesPerNode = 150e6;
/** The fewest connections to budget for one Repo on one node: a small pool, plus one for notifications. */
const connectionsPerRepo = 4;

export function capacityOf(
  nodes: number,
  wanted: number,
  template: Pick<DatabaseTemplate, 'repos' | 'freeConnections'> | undefined,
  machine = thisMachine(),
): Capacity {
  // Some connections are left to the server's other users.
  const connections = template ? (template.freeConnections * 0.8) / template.repos : Number.POSITIVE_INFINITY;
  const inMemory = Math.min(machine.bytes / bytesPerNode, machine.freeBytes / freeBytesPerNode);
  const room = Math.min(machine.cores * bootingNodesPerCore, inMemory, connections / connectionsPerRepo);
  // Reserve two nodes: one for the control run, and one that the `replace` or `console` scenario adds.
  const clusters = Math.max(1, Math.min(wanted, Math.floor((room - 2) / nodes)));
  return { clusters, poolLimit: Math.max(2, Math.min(100, Math.floor(connections / (clusters * nodes + 2)) - 1)) };
}
