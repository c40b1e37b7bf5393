/** Continuously polls the nodes of a cluster, and records the changes. */

import type { Holder, Label, Look } from '../../history/drill';
import { AgentError } from '../../nodes/vm';
import { look } from './agent';
import type { Cluster } from './cluster';
import type { ObservationDiffer } from './comparison';

const lookTimeoutMs = 20_000;

export class ClusterPoller {
  /** Whether looks evaluate `observe` and `eventually`. */
  isObserving = false;
  /** Whether looks wait 3 s instead of 1 s for invariants and library queries. An invariant may first have to time out on silent peers. */
  isPatient = false;
  /** The most recent look, for each node that answered it. */
  latest: ReadonlyMap<Label, Look> = new Map();
  readonly #previous = new Map<Label, { readonly owner: object; readonly look: Look }>();
  #waiting: (() => void)[] = [];
  #isUrgent = false;
  #hurry = () => {};

  constructor(
    private readonly cluster: Cluster,
    private readonly comparison: ObservationDiffer,
    private readonly intervalMs: number,
  ) {}

  /** The polling loop. Rejects when the cluster stops. */
  async run(): Promise<never> {
    for (;;) {
      const waiting = this.#waiting;
      this.#waiting = [];
      this.#isUrgent = false;
      const since = this.cluster.now();
      await this.#look(since);
      for (const resolve of waiting) resolve();
      // Lengthen the pause to the look's duration (up to 1 s), so that polling does not monopolize a busy machine.
      const pause = this.cluster.sleep(this.#isUrgent ? 0 : Math.min(Math.max(this.intervalMs, this.cluster.now() - since), 1000));
      await Promise.race([pause, new Promise<void>((resolve) => (this.#hurry = resolve))]);
    }
  }

  /** Resolves after a look that began later than this call, and before the next one begins. */
  next(): Promise<void> {
    return this.cluster.race(new Promise((resolve) => this.#waiting.push(resolve)));
  }

  /** Like `next`, without the pause between two looks. */
  now(): Promise<void> {
    const looked = this.next();
    this.#isUrgent = true;
    this.#hurry();
    return looked;
  }

  /** The names and roles whose live holder is on this node. */
  heldBy(label: Label): readonly Holder[] {
    const seen = this.latest.get(label);
    return seen?.names.filter(({ pid }) => pid === label || pid in seen.processes) ?? [];
  }

  /** Whether every node that is up has answered, and is connected to the others. */
  get isConnected(): boolean {
    return this.areConnected(this.cluster.up);
  }

  /** Like `isConnected`, among some of the nodes. */
  areConnected(labels: readonly Label[]): boolean {
    const up = this.cluster.up.filter((label) => labels.includes(label));
    return up.every((label) =>
      up.every((peer) => (peer === label ? this.latest.has(label) : this.latest.get(label)?.peers.includes(peer))),
    );
  }

  async #look(since: number): Promise<void> {
    const asked = this.cluster.members.filter(({ state }) => state === 'up');
    const looking = asked.map(({ node }) =>
      node
        .call(look, { observe: this.isObserving, patient: this.isPatient, known: this.comparison.known }, lookTimeoutMs)
        .catch((error) => {
          // Treat a node that exited or timed out as not having answered.
          if (error instanceof AgentError && this.cluster.up.includes(node.label)) throw error;
          return undefined;
        }),
    );
    const looks = this.comparison.compare(await this.cluster.race(Promise.all(looking)));
    const latest = new Map<Label, Look>();
    const changed: Record<Label, Look> = {};
    for (const [index, member] of asked.entries()) {
      const [{ label }, seen] = [member.node, looks[index]];
      if (!seen || member.state !== 'up') continue;
      const previous = this.#previous.get(label);
      const shared = previous?.owner === member ? reuseEqualParts(previous.look, seen) : seen;
      if (shared !== previous?.look) changed[label] = shared;
      this.#previous.set(label, { owner: member, look: shared });
      latest.set(label, shared);
    }
    this.latest = latest;
    if (asked.length > 0) this.cluster.record({ type: 'look', since, answered: [...latest.keys()], changed });
  }
}

/** Returns `next` with its unchanged subtrees replaced by those of `previous`, so that long histories stay small. Mutates `next`. */
function reuseEqualParts<T>(previous: unknown, next: T): T {
  if (typeof previous !== 'object' || typeof next !== 'object' || !previous || !next) return next;
  const [before, after] = [previous as Record<string, unknown>, next as Record<string, unknown>];
  const keys = Object.keys(after);
  for (const key of keys) after[key] = reuseEqualParts(before[key], after[key]);
  const isSame =
    Array.isArray(previous) === Array.isArray(next) &&
    keys.length === Object.keys(before).length &&
    keys.every((key) => after[key] === before[key]);
  return isSame ? (previous as T) : next;
}
