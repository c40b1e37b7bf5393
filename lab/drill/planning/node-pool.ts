/** Shares the machine among drills that run at the same time. Their clusters start in the order in which they asked. */
import { type MachineNow, thisMachine } from '../../nodes/machine';
import { bytesPerNode, freeBytesPerNode } from './capacity';
import type { Timetable } from './estimate';

/** This many booting VMs keep a core busy. Another cluster beside them would only delay the ones that asked first. */
const busyNodesPerCore = 2;
/** A node that has booted mostly waits, and takes about a hundredth of a core. */
const runningNodesPerCore = 24;
/** One thread of the CLI polls every node and relays all their traffic, however many cores there are. */
const maxRunningNodes = 72;

interface Claim {
  readonly nodes: number;
  state: 'waiting' | 'booting' | 'running';
  start(): void;
}

/** Beside a cluster runs a control, a console or the VM of a script. */
const withHelper = (nodes: number): number => nodes + 1;

export class NodePool {
  /** The timetables of the drills that now use the pool, since the time left for one depends on all. */
  readonly timetables = new Set<Timetable>();
  readonly #claims = new Set<Claim>();
  readonly #size: number;

  constructor(private readonly machine: () => MachineNow = thisMachine) {
    const { cores, freeBytes } = machine();
    this.#size = Math.min(maxRunningNodes, cores * runningNodesPerCore, freeBytes / freeBytesPerNode);
  }

  /** The most clusters of this size that run at once. */
  clustersOf(nodes: number): number {
    return Math.max(1, Math.floor(this.#size / withHelper(nodes)));
  }

  /**
   * Runs `work` when there is room for a cluster of `nodes`, or else when no other runs. `work` calls `onLoaded` once its VMs have booted,
   * which lets the next ones boot. An abort ends the wait.
   */
  async run(nodes: number, signal: AbortSignal, work: (onLoaded: () => void) => Promise<void>): Promise<void> {
    signal.throwIfAborted();
    const claim: Claim = { nodes: withHelper(nodes), state: 'waiting', start() {} };
    const turn = new Promise<void>((resolve) => (claim.start = () => resolve()));
    signal.addEventListener('abort', claim.start);
    this.#claims.add(claim);
    try {
      this.#admit();
      await turn;
      signal.throwIfAborted();
      await work(() => {
        claim.state = 'running';
        this.#admit();
      });
    } finally {
      signal.removeEventListener('abort', claim.start);
      this.#claims.delete(claim);
      this.#admit();
    }
  }

  #admit(): void {
    for (const claim of this.#claims) {
      if (claim.state !== 'waiting') continue;
      if (!this.#hasRoomFor(claim.nodes)) return;
      claim.state = 'booting';
      claim.start();
    }
  }

  #hasRoomFor(nodes: number): boolean {
    const count = (state: Claim['state']) => [...this.#claims].reduce((sum, each) => sum + (each.state === state ? each.nodes : 0), 0);
    const [booting, running] = [count('booting'), count('running')];
    if (booting + running === 0) return true;
    if (booting + running + nodes > this.#size) return false;
    // Measure again: the running nodes may be larger than assumed, and other programs take memory too.
    const { cores, freeBytes } = this.machine();
    return booting <= cores * busyNodesPerCore && (booting + nodes) * bytesPerNode <= freeBytes;
  }
}
