/** Schedules a drill's calls across nodes: they create state, read it continuously, and change it again after each fault. */
import { type DrillHistory, type Label, removalStep, type Timeline } from '../../history/drill';
import { failingCalls } from '../../oracles/drill/no-longer-works';
import { isRole, liveHolders, stateOf } from '../../oracles/drill/state';
import type { Cluster } from '../cluster/cluster';
import type { Member } from '../cluster/member';
import type { ClusterPoller } from '../cluster/watch';
import { DrillCaller } from './caller';
import { PropagationProbe } from './spread';

export const defaultKeyCount = 6;

const readIntervalMs = 700;
/** How long the application gets to fail a process over by itself before a call restarts it. */
const takeoverMs = 2000;
/** How long a registry gets to propagate a new name to the other nodes. */
const registrySyncMs = 3000;

export class Traffic {
  /** Counts the rounds of changes. Passed to the calls as `i`. */
  round = 0;
  readonly #caller: DrillCaller;
  readonly #spread: PropagationProbe;
  readonly #keys: readonly number[];
  /** For each name that a call in `fill` registered and that no distributed supervisor restarts, that call's index. Keyed by `nameKey`. */
  readonly #origins = new Map<string, number>();
  #lastKey: number;
  #isReading = false;
  /** Whether the nodes still listed different names after the last wait. If so, the next wait takes only one look. */
  #registriesDiffer = false;

  constructor(
    private readonly cluster: Cluster,
    private readonly watch: ClusterPoller,
    private readonly history: DrillHistory,
    private readonly timeline: Timeline,
    keys = defaultKeyCount,
  ) {
    this.#caller = new DrillCaller(cluster, history.drill.calls ?? []);
    this.#spread = new PropagationProbe(cluster, this.#caller);
    this.#keys = Array.from({ length: keys }, (_, index) => index + 1);
    this.#lastKey = keys;
  }

  /** Reads on every node, and repeats the changes that fail there. Rejects when the cluster stops. */
  async run(): Promise<never> {
    const busy = new Set<Member>();
    for (;;) {
      for (const member of this.#isReading ? this.#up : []) {
        if (busy.has(member)) continue;
        busy.add(member);
        const free = () => busy.delete(member);
        this.#probe(member).then(free, free);
      }
      await this.cluster.sleep(readIntervalMs);
    }
  }

  /** Stops the background reads until the next `recover`. */
  pause(): void {
    this.#isReading = false;
  }

  /** Whether a call started the holder of this name, and no distributed supervisor is known to restart it. */
  isOnDemand(name: string): boolean {
    return this.#origins.has(name);
  }

  /**
   * Creates the initial state by making the `start`, `read` and `change` calls for each key. Reads precede changes, so that a process
   * started by a read is sampled in its initial state.
   */
  async fill(): Promise<void> {
    const { names } = stateOf(this.timeline);
    this.round = 1;
    for (const role of ['start', 'read', 'change'] as const) {
      for (const call of this.#caller.withRole(role)) {
        const known = new Set(names.keys());
        await this.#onEachKey(call, 1, role === 'read');
        await this.watch.now();
        const added = [...stateOf(this.timeline).names].filter(([name]) => !known.has(name));
        for (const [name, { holders }] of added) if (![...holders.values()].some((each) => each?.failsOver)) this.#origins.set(name, call);
        if (added.length > 0 || role === 'start') await this.#untilRegistered();
      }
    }
    await this.change();
    // `recover` restarts a lost process by repeating the call that started it. Repeat such `change` calls now, while nothing is lost, so
    // that the oracles do not mistake their normal effect for a state reset.
    for (const call of this.#caller.withRole('change'))
      if ([...this.#origins.values()].includes(call)) await this.#onEachKey(call, 1, true);
    await this.watch.now();
    this.#caller.forgetPids(this.#lastKey);
  }

  /** After a fault, reads on every node. A process that is still missing is started as it was the first time, as a client would do. */
  async recover(): Promise<void> {
    const missing = () => [...this.#origins].filter(([name]) => !liveHolders(stateOf(this.timeline)).has(name));
    this.#isReading = true;
    await this.#until(() => this.watch.isConnected, registrySyncMs);
    await this.#readAll();
    await this.#until(() => missing().length === 0, takeoverMs);
    if (missing().length === 0) return;
    for (const call of new Set(missing().map(([, origin]) => origin))) await this.#onEachKey(call, 1, true);
    await this.#untilRegistered();
    // Stop tracking names that did not return: their call presumably registers a different name each time.
    for (const [name] of missing()) this.#origins.delete(name);
    await this.#readAll();
  }

  /** Makes another round of `change` calls. Each round rotates which node makes the calls for a key. */
  async change(): Promise<void> {
    const round = ++this.round;
    for (const call of this.#caller.withRole('change')) await this.#onEachKey(call, round);
    // Record the effect of the changes on the reads before the next fault.
    if (this.#isReading) await this.#readAll();
    await this.watch.now();
  }

  /** Records the reads whose results differ between nodes but are stable on each node over two attempts. */
  compare(): Promise<void> {
    return this.#spread.compare(this.#keys);
  }

  /**
   * Makes the `change` calls for a fresh key on the first node of `order`, records which nodes see each change, and makes the `remove`
   * calls. Then does the same on the last node.
   */
  async exchange(order: readonly Label[]): Promise<void> {
    const up = order.map((label) => this.cluster.member(label)).filter(({ state }) => state === 'up');
    for (const member of new Set([...up.slice(0, 1), ...up.slice(-1)])) {
      await this.#spread.follow(member, await this.#startKey(member), ++this.round);
      for (const call of this.#caller.withRole('remove')) await this.#removeOn(member, call);
    }
  }

  /** Makes each `remove` call once, rotating through the nodes. Returns whether the drill has any. */
  async remove(): Promise<boolean> {
    const [removals, up] = [this.#caller.withRole('remove'), this.#up];
    if (removals.length > 0) this.cluster.record({ type: 'step', text: removalStep });
    for (const [index, call] of removals.entries()) {
      const member = up[index % up.length];
      if (member) await this.#removeOn(member, call);
    }
    return removals.length > 0;
  }

  /** Populates a fresh key and removes it, so that the other keys keep their state. */
  async #removeOn(member: Member, removal: number): Promise<void> {
    const key = await this.#startKey(member);
    for (const call of this.#caller.withRole('change')) await this.#caller.make(member, [{ call, key }], 1, true);
    await this.#untilRegistered();
    await this.#caller.make(member, [{ call: removal, key }], 1);
  }

  async #startKey(member: Member): Promise<number> {
    const key = ++this.#lastKey;
    for (const call of this.#caller.withRole('start')) await this.#caller.make(member, [{ call, key }], 1);
    await this.#untilRegistered();
    return key;
  }

  get #up(): readonly Member[] {
    return this.cluster.members.filter(({ state }) => state === 'up');
  }

  #readAll(): Promise<unknown> {
    return Promise.all(this.#up.map((member) => this.#probe(member)));
  }

  async #probe(member: Member): Promise<void> {
    const changes = this.#caller.withRole('change');
    const failing = failingCalls(this.history, this.timeline).filter(
      ({ node, call }) => node === member.node.label && changes.includes(call),
    );
    await this.#caller.make(member, [...this.#caller.forKeys(this.#caller.withRole('read'), this.#keys), ...failing], this.round);
  }

  /** Makes the call for each key, one node at a time. Concurrent calls are left to `netsplit race`. */
  async #onEachKey(call: number, i: number, unjudged = false): Promise<void> {
    const up = this.#up;
    for (const [index, member] of up.entries()) {
      const keys = this.#keys.filter((key) => (key + i - 2) % up.length === index);
      await this.#caller.make(member, this.#caller.forKeys([call], keys), i, unjudged);
    }
  }

  async #untilRegistered(): Promise<void> {
    const names = () => [...this.watch.latest.values()].map((look) => look.names.flatMap((each) => (isRole(each) ? [] : each.name)).join());
    const agree = () => new Set(names()).size <= 1;
    await this.#until(() => this.#registriesDiffer || agree(), registrySyncMs);
    this.#registriesDiffer = !agree();
  }

  async #until(isDone: () => boolean, limitMs: number): Promise<void> {
    const end = this.cluster.now() + limitMs;
    await this.watch.now();
    while (!isDone() && this.cluster.now() < end) await this.watch.next();
  }
}
