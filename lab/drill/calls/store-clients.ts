/** A writer and a reader on every node that is up, which call `put` and `get` on a few keys. */
import { LabError } from '../../error';
import { type DrillOutline, type Label, noReplyAnswer, type Timeline } from '../../history/drill';
import { type Disagreement, disagreementIn } from '../../oracles/drill/consistency/agreement';
import { type StoreCall, storeCallsById } from '../../oracles/drill/consistency/calls';
import { stateOf } from '../../oracles/drill/state';
import { callStore, type StoreAnswer } from '../cluster/agent';
import type { Cluster } from '../cluster/cluster';

type Kind = StoreCall['kind'];

/** Longer than the 5 s default of a call, so that the application's own timeouts fire first. */
const callTimeoutMs = 6000;
const replyTimeoutMs = 60_000;
/** A client makes its next call beside one that has hung this long. A silent side would otherwise give too few samples. */
const overtakeMs = 1000;
/** How long held writers still wait once another node has written. The others write each key in that time. */
const readOnlyMs = 600;

/** Whether the expression has the variable `key`. An atom, a field or a string of that name does not count. */
export const usesKey = (expression: { readonly text: string } | undefined): boolean =>
  /(?<![:."\w])key(?!:\s|["\w])/.test(expression?.text ?? '');

export interface StoreClientOptions {
  readonly drill: DrillOutline;
  readonly intervalMs: number;
  nextValue(): number;
  onInvalidAnswer(error: LabError): void;
}

export class StoreClients {
  readonly #keys: readonly number[];
  /** These are not written from the end of a fault until the nodes are compared: a write would repair a copy that the store itself never repairs. */
  readonly #restingKeys: readonly number[];
  /** A key is read only after a write to it, so that what the store held before does not matter. */
  readonly #written = new Set<number>();
  /** When the last successful call began, by kind and node. */
  readonly #served = new Map<string, number>();
  readonly #clients = new Map<string, { readonly turn: number; busyUntil: number }>();
  readonly #pending = new Set<Promise<unknown>>();
  #held: { readonly nodes: readonly Label[]; readonly since: number; until?: number } | undefined;
  #nextId = 1;
  #isPaused = true;

  constructor(
    private readonly cluster: Cluster,
    private readonly timeline: Timeline,
    private readonly options: StoreClientOptions,
  ) {
    const { expressions, consistency } = options.drill;
    const hasKeys = usesKey(expressions.put);
    this.#keys = hasKeys ? [1, 2, 3, 4] : [1];
    this.#restingKeys = hasKeys ? [3, 4] : consistency === 'eventual' ? [1] : [];
  }

  /** Rejects when the cluster stops. */
  async run(): Promise<never> {
    for (;;) {
      for (const node of this.#isPaused ? [] : this.cluster.up) {
        if (!this.readOnlyNodes.includes(node)) this.#takeTurn('put', node, this.#writableKeys());
        this.#takeTurn('get', node, [...this.#written]);
      }
      await this.cluster.sleep(this.options.intervalMs);
    }
  }

  resume(): void {
    this.#isPaused = false;
  }

  /** Lets these nodes only read, until shortly after another node has written. One hanging write could block all their reads. */
  holdWrites(nodes: readonly Label[]): void {
    this.#held = { nodes, since: this.cluster.now() };
  }

  /** Holds the writes of all nodes, and waits until the calls under way have ended, on the replicas too if those are quick. */
  async drainWrites(): Promise<void> {
    this.holdWrites(this.cluster.up);
    await this.cluster.race(Promise.all(this.#pending));
    await this.cluster.sleep(this.options.intervalMs);
  }

  /** Ends `holdWrites`: at its time if another node has written, or else now. */
  async releaseWrites(): Promise<void> {
    await this.cluster.sleep(Math.max(0, (this.#held?.until ?? 0) - this.cluster.now()));
    this.#held = undefined;
  }

  get readOnlyNodes(): readonly Label[] {
    const { nodes = [], until = Infinity } = this.#held ?? {};
    return this.cluster.now() < until ? nodes : [];
  }

  get isWhole(): boolean {
    return this.cluster.up.length >= this.options.drill.nodes;
  }

  hasServed(kind: Kind, nodes: readonly Label[], since: number): boolean {
    return nodes.some((node) => (this.#served.get(`${kind} ${node}`) ?? -1) >= since);
  }

  /** Whether a read has succeeded since then, and a write too unless all keys rest. */
  isWorking(since: number): boolean {
    const { up } = this.cluster;
    return this.hasServed('get', up, since) && (this.#writableKeys().length === 0 || this.hasServed('put', up, since));
  }

  /** Pauses the clients, and waits for the nodes to agree, under `eventual` also on a late write. Returns whether they did. */
  async compare(wholeSince: number, limitMs: number): Promise<boolean> {
    const { cluster, timeline } = this;
    this.#isPaused = true;
    await cluster.race(Promise.all(this.#pending));
    let round = await this.#readUntilAgreed(limitMs);
    let writesFail = !this.isWorking(wholeSince);
    // After a clock jump, a last-writer-wins store may rightly keep a value with a timestamp from the future.
    const writesLate = this.options.drill.consistency === 'eventual' && !timeline.events.some(({ type }) => type === 'clock');
    if (writesLate && !round.found && !writesFail) {
      // The first try may tie with an earlier write, or lose to one that was still on its way.
      for (let tries = 0; tries < 2; tries++) {
        const written = await cluster.race(Promise.all([...this.#written].map((key) => this.#writeLate(key, limitMs))));
        writesFail = !written.includes(true);
        round = await this.#readUntilAgreed(limitMs);
        if (round.found?.kind !== 'ignored') break;
      }
    }
    cluster.record({ type: 'store-compared', since: round.since, reads: round.reads, ...(writesFail && { writesFail }) });
    return !round.found;
  }

  /** Reads each key on each node, until they agree or `limitMs` has passed. */
  async #readUntilAgreed(limitMs: number): Promise<{ since: number; reads: readonly number[]; found: Disagreement | undefined }> {
    const { cluster, timeline } = this;
    const since = cluster.now();
    for (;;) {
      const isLast = cluster.now() - since >= limitMs;
      const calls = cluster.up.flatMap((node) => [...this.#written].map((key) => this.#call('get', node, key)));
      const reads = await cluster.race(Promise.all(calls));
      const found = disagreementIn(timeline, reads);
      if (!found || isLast) return { since, reads, found };
      await cluster.sleep(2 * this.options.intervalMs);
    }
  }

  /** Tries one node after another, since only a leader may accept writes. Returns whether one acknowledged it. */
  async #writeLate(key: number, limitMs: number): Promise<boolean> {
    const { cluster, timeline } = this;
    const end = cluster.now() + limitMs;
    for (let tries = 0; tries < cluster.up.length || cluster.now() < end; tries++) {
      const node = cluster.up[(key - 1 + tries) % cluster.up.length];
      if (node === undefined) break;
      const id = await this.#call('put', node, key, true);
      if (storeCallsById(timeline).get(id)?.isOk) return true;
      await cluster.sleep(this.options.intervalMs);
    }
    return false;
  }

  #writableKeys(): readonly number[] {
    const { links, clocks, nodes, fault, judgedAt, scenario } = stateOf(this.timeline);
    const running = [...nodes.values()].filter((state) => state === 'up' || state === 'booting').length;
    const isInFault = links.state !== 'open' || clocks.size > 0 || running < this.options.drill.nodes;
    const isRecovering = !isInFault && fault !== undefined && fault.at > (judgedAt.at(-1) ?? 0);
    // After `kill-all`, a write to the only key would hide its loss, if the store is slow to answer or returns an error for it.
    const resting = scenario === 'kill-all' && this.#keys.length === 1 ? this.#keys : this.#restingKeys;
    return this.#keys.filter((key) => !(isRecovering && resting.includes(key) && this.#written.has(key)));
  }

  #takeTurn(kind: Kind, node: Label, keys: readonly number[]): void {
    const now = this.cluster.now();
    const { turn = this.cluster.up.indexOf(node), busyUntil = 0 } = this.#clients.get(`${kind} ${node}`) ?? {};
    // A reader stays on a key for three turns, so that it does not keep in step with a writer.
    const key = keys[(kind === 'put' ? turn : Math.floor(turn / 3)) % keys.length];
    if (key === undefined || now < busyUntil) return;
    const client = { turn: turn + 1, busyUntil: now + overtakeMs };
    this.#clients.set(`${kind} ${node}`, client);
    void this.#start(kind, node, key).then(() => {
      client.busyUntil = 0;
    });
  }

  async #start(kind: Kind, node: Label, key: number): Promise<void> {
    const call = this.#call(kind, node, key);
    this.#pending.add(call);
    await call;
    this.#pending.delete(call);
  }

  /** Reads a new write on the nodes that only read. Their own readers may be waiting for another key. */
  #readOnHeldNodes(key: number, writtenSince: number): void {
    if (!this.#held || writtenSince <= this.#held.since) return;
    this.#held.until ??= this.cluster.now() + readOnlyMs;
    for (const node of this.readOnlyNodes) if (this.cluster.up.includes(node)) void this.#start('get', node, key);
  }

  /** Returns the call's id. */
  async #call(kind: Kind, node: Label, key: number, isLate = false): Promise<number> {
    const { cluster, options } = this;
    const [id, since] = [this.#nextId++, cluster.now()];
    const call = { key, ...(kind === 'put' && { value: options.nextValue() }) };
    cluster.record({ type: 'store-call', id, node, ...call, ...(isLate && { isLate }) });
    const { invalid, ...outcome } = await cluster
      .member(node)
      .node.call(callStore, { ...call, timeoutMs: callTimeoutMs }, replyTimeoutMs)
      .catch((): StoreAnswer => ({ failure: noReplyAnswer }));
    cluster.record({ type: 'store-reply', id, ...outcome });
    if (invalid) {
      const { place } = options.drill;
      const advice = 'Make it return the integer, nil, or either in {:ok, _}, and {:error, _} if the read fails.';
      const where = place ? `${place.path}:${place.line}: ` : '';
      options.onInvalidAnswer(new LabError(`${where}\`get\` returned ${outcome.failure} on node ${node}. ${advice}`));
    }
    if (outcome.failure !== undefined) return id;
    this.#served.set(`${kind} ${node}`, Math.max(since, this.#served.get(`${kind} ${node}`) ?? 0));
    if (kind === 'put') {
      this.#written.add(key);
      this.#readOnHeldNodes(key, since);
    }
    return id;
  }
}
