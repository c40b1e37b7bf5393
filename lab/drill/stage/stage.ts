/** The API that scenarios use: a cluster with its workload, the choice of a fault's target node, and waits. */
import { excerpt, LabError } from '../../error';
import type { NodeGroup } from '../../group';
import type { DrillHistory, Holder, Label, Observation, Timeline } from '../../history/drill';
import { allowFlagOf } from '../../history/fence';
import { scriptLabel } from '../../history/script';
import type { Version } from '../../history/versions';
import type { MetAccess } from '../../nodes/fence';
import type { LabNode } from '../../nodes/node';
import { isUserError, TimeoutError } from '../../nodes/vm';
import { isOutageUndecided, outagesOf } from '../../oracles/drill/availability';
import { unmeasuredProblem } from '../../oracles/drill/consistency/problems';
import { isDamaged, type Problem, problemsNow } from '../../oracles/drill/index';
import { failingCalls } from '../../oracles/drill/no-longer-works';
import { isRole, liveHolders, nameKey, stateOf } from '../../oracles/drill/state';
import { StoreClients } from '../calls/store-clients';
import { Traffic } from '../calls/traffic';
import { Workload } from '../calls/workload';
import { bind, setup } from '../cluster/agent';
import { Cluster, type ClusterOptions } from '../cluster/cluster';
import { ObservationDiffer } from '../cluster/comparison';
import { defaultSettleMs, type ProjectTraits } from '../cluster/traits';
import { ClusterPoller } from '../cluster/watch';

/** Thrown when a drill expression does not compile, or fails while a new cluster is being set up. */
export class ExpressionError extends LabError {}

/** Thrown when no `put` or no `get` succeeds on a new cluster. Its scenario is then inconclusive. */
export class UnservedError extends LabError {}

/** The versions that a deploy moves between. They are equal in its control runs. */
export interface Rollout {
  readonly from: Version;
  readonly to: Version;
  /** Called before each node is replaced. Returning false ends the rollout. */
  goesOn(): boolean;
}

export interface StageOptions extends ClusterOptions {
  readonly roll: Rollout | undefined;
  /** The history so far. */
  readonly history: DrillHistory;
  readonly repetition: number;
  readonly keys: number | undefined;
  /** Whether this is the control run, which polls and writes less often. */
  readonly isControl: boolean;
  /** Whether the strict fence also applies to user-written calls, not only to explored ones. */
  readonly isOffline: boolean;
  /** Whether the drill has calls that the user wrote. */
  readonly hasOwnCalls: boolean;
  /** Masks the secrets in a text. */
  hide(text: string): string;
  nextValue(): number;
  onStep(text: string): void;
}

/** A cluster has settled once nothing was wrong for this long, in at least this many looks. */
const settleThreshold = { ms: 1500, looks: 4 };
/** Nodes mostly react to a fault within a second, and the usual pause between looks would be much of that wait. */
const quickLooks = { leastPauseMs: 50, shareOfWait: 0.2, forMs: 1000 };
/** If looks average longer than this, a wait's time limit is extended, up to threefold. */
const slowLookMs = 750;
/**
 * How long a restarted process gets, at least, to restore its state within the settle time. An explicit `settle` is waited out in full
 * instead.
 */
const stateRestoreMs = 6000;
const setupTimeoutMs = 60_000;
const firstSuccessTimeoutMs = 8000;

export class Stage {
  readonly cluster: Cluster;
  readonly watch: ClusterPoller;
  readonly timeline: Timeline;
  readonly history: DrillHistory;
  readonly traits: ProjectTraits;
  /** The labels that the cluster starts with, then the spare ones for `replace`, then the console's. */
  readonly labels: readonly Label[];
  /** Undefined if the drill has no calls. */
  readonly traffic: Traffic | undefined;
  /** Undefined without `put` and `get`. */
  readonly clients: StoreClients | undefined;
  readonly roll: Rollout | undefined;
  /** Problems that already outlasted a wait, by `problemGroupKey`. A deploy continues despite them, and does not wait for them again. */
  readonly #outlasted = new Set<string>();
  readonly #workload: Workload;
  readonly #comparison: ObservationDiffer;
  #variables: string | undefined;
  #isSetUp = false;
  #isAbandoned = false;

  constructor(
    private readonly group: NodeGroup,
    private readonly options: StageOptions,
  ) {
    const prepare = async (node: LabNode, version: Version | undefined) => {
      await options.prepare(node, version);
      if (this.#variables !== undefined) await node.call(bind, { variables: this.#variables });
    };
    this.history = options.history;
    this.traits = options.traits;
    this.labels = [...options.names.keys()];
    this.cluster = new Cluster(group, { ...options, prepare });
    group.fence.onMet = (node, access) => this.#onFence(node, access);
    this.roll = options.roll;
    this.cluster.version = options.roll?.from;
    this.timeline = { repetition: options.repetition, events: this.cluster.events };
    this.#comparison = new ObservationDiffer(options.names, options.hide);
    this.watch = new ClusterPoller(this.cluster, this.#comparison, options.isControl ? 400 : 300);
    this.#workload = new Workload(this.cluster, options.nextValue, options.isControl ? 500 : 150);
    this.traffic = this.history.drill.calls && new Traffic(this.cluster, this.watch, this.history, this.timeline, options.keys);
    const { drill } = this.history;
    this.clients =
      drill.consistency &&
      new StoreClients(this.cluster, this.timeline, {
        drill,
        intervalMs: options.isControl ? 500 : 150,
        nextValue: options.nextValue,
        onInvalidAnswer: (error) => options.isControl || options.fail(new LabError(options.hide(error.message))),
      });
    const loops = [
      this.watch.run(),
      this.clients?.run(),
      this.traffic?.run(),
      ...(this.history.drill.expressions.write ? [this.#workload.run()] : []),
    ];
    for (const loop of loops) loop?.catch((error) => this.cluster.signal.aborted || options.fail(error));
  }

  /** Records a blocked access once per target and scenario, however often a client retries. */
  #onFence(node: Label, { isBoot, ...access }: MetAccess): void {
    const { isOffline, hasOwnCalls } = this.options;
    const blocksCalls = (hasOwnCalls && allowFlagOf(access) !== undefined) || (isOffline && !isBoot);
    const { events } = this.cluster;
    const since = events.slice(events.map(({ type }) => type).lastIndexOf('scenario') + 1);
    if (!since.some((event) => event.type === 'fence' && event.target === access.target && event.blocksCalls === blocksCalls))
      this.cluster.record({ type: 'fence', node, ...access, blocksCalls });
  }

  /** Whether the cluster is unfit for further faults, which would only show the consequences of an earlier one. */
  get isDamaged(): boolean {
    return this.#isAbandoned || isDamaged(this.history, this.timeline);
  }

  /**
   * Whether writes kept failing after the cluster had settled. The next scenario then gets a new cluster, but this one continues, since the
   * control run may yet show that the errors are by design.
   */
  get isUnavailable(): boolean {
    return outagesOf(this.history, this.timeline).some(({ isFailure, period }) => isFailure && period.kind === 'recovered');
  }

  /**
   * The longest wait for a takeover: the user's `settle` if set, or else the default settle time, even if a library needs longer to settle.
   */
  get takeoverMs(): number {
    return this.history.settle === this.traits.settle ? defaultSettleMs : this.history.settle.ms;
  }

  /** Prevents further scenarios from running on this cluster. */
  abandon(): void {
    this.#isAbandoned = true;
  }

  step(text: string): void {
    this.cluster.record({ type: 'step', text });
    this.options.onStep(text);
  }

  /** Returns a callback to poll during a wait. It emits one progress message if the wait drags on. */
  #waitingFor(what: string, limitMs: number): () => void {
    let due = this.cluster.now() + Math.min(2000, limitMs / 2);
    return () => {
      if (this.cluster.now() < due) return;
      due = Infinity;
      this.options.onStep(`waiting up to ${Math.ceil(limitMs / 1000)} s for ${what}`);
    };
  }

  /**
   * Returns the roles (`at_most_one` claims, Oban and `:ra` leaders) and registered names held on this node, excluding short-lived names.
   */
  heldBy(label: Label): readonly Holder[] {
    const { names } = stateOf(this.timeline);
    return this.watch.heldBy(label).filter((holder) => isRole(holder) || names.get(nameKey(holder))?.isLasting);
  }

  /**
   * Returns the nodes that are up, most important first. Importance is a weighted sum of, from heaviest to lightest: `at_most_one` roles,
   * `:ra` leaders, registered names, Oban leaders and the user's processes.
   */
  byImportance(labels = this.cluster.up): readonly Label[] {
    const weightOf = (label: Label) => {
      const held = this.heldBy(label).map(({ registry }) => ({ role: 1e9, ra: 1e7, oban: 900 })[registry as string] ?? 1000);
      const own = Object.values(this.watch.latest.get(label)?.processes ?? {}).filter(({ place }) => place).length;
      return held.reduce((sum, weight) => sum + weight, Math.min(own, 800));
    };
    return labels.filter((label) => this.cluster.up.includes(label)).sort((a, b) => weightOf(b) - weightOf(a));
  }

  /** Sleeps for `ms`, then waits for a fresh look. */
  async hold(ms: number): Promise<void> {
    await this.cluster.sleep(ms);
    await this.watch.now();
  }

  /** Waits until `isDone` is true after a look. Returns false on timeout. If that is `expected` soon, the first looks come quicker. */
  async until(isDone: () => boolean, limitMs: number, expected?: 'soon'): Promise<boolean> {
    const since = this.cluster.now();
    const elapsedMs = () => this.cluster.now() - since;
    await this.watch.now();
    // These looks are not counted, so that a busy machine still gets its longer limit.
    while (expected && !isDone() && elapsedMs() < Math.min(quickLooks.forMs, limitMs))
      await this.hold(Math.max(quickLooks.leastPauseMs, quickLooks.shareOfWait * elapsedMs()));
    for (let looks = 1; !isDone(); looks++) {
      if (hasTimedOut(elapsedMs(), looks, limitMs)) return false;
      await this.watch.next();
    }
    return true;
  }

  /**
   * Waits up to `takeoverMs` until every `at_most_one` role seen so far has a holder. Faults are aimed at the holder, so the latest look
   * must show one.
   */
  async untilRolesAreHeld(): Promise<void> {
    const roles = [...stateOf(this.timeline).names].filter(([, { registry }]) => registry === 'role');
    const areHeld = () => roles.every(([key]) => liveHolders(stateOf(this.timeline)).has(key));
    if (!areHeld()) await this.until(areHeld, this.takeoverMs);
  }

  /**
   * Waits until the nodes in `labels` hold everything in `held`, except names that only a call would start again. In a drill that writes,
   * one of them must also acknowledge a write. A timeout is not a failure, since not every application fails over.
   */
  async untilTakenOver(held: readonly Holder[], labels: readonly Label[], limitMs: number): Promise<void> {
    const since = this.cluster.now();
    const tell = this.#waitingFor('another node to take over', limitMs);
    const isWritable = (label: Label) =>
      (!this.history.drill.expressions.write || (this.#workload.acknowledged.get(label) ?? 0) >= since) &&
      (this.clients?.hasServed('put', [label], since) ?? true);
    const isTakenOver = () => {
      tell();
      const now = new Set(labels.flatMap((label) => this.watch.heldBy(label)).map(nameKey));
      return (
        (held.every((holder) => now.has(nameKey(holder)) || this.traffic?.isOnDemand(nameKey(holder))) && labels.some(isWritable)) ||
        !labels.some((label) => this.cluster.up.includes(label))
      );
    };
    await this.until(isTakenOver, limitMs, 'soon');
  }

  /** Waits for the connected cluster to settle, and records a `judged` event for the oracles. */
  async settle(): Promise<void> {
    const isWriting = this.#isSetUp && this.history.drill.expressions.write !== undefined;
    if (isWriting) {
      // Keep writing for a while, since writes made during recovery are at risk.
      await this.hold(1000);
      await this.#whileCallsFail();
      await this.#workload.pause();
    }
    const traffic = this.#isSetUp ? this.traffic : undefined;
    await traffic?.recover();
    const clients = this.#isSetUp ? this.clients : undefined;
    if (clients) await this.#compareKeys(clients);
    await this.#judge();
    clients?.resume();
    // The next fault should meet fresh writes, and calls in flight.
    if (clients && !isWriting) await this.hold(400);
    // Make the `change` calls only after the verdict, since they could recreate lost state. The control skips them here, so that it shows
    // which state changes by itself.
    if (traffic && !this.options.isControl && !this.isDamaged) {
      if (!this.roll) await traffic.compare();
      await traffic.change();
      if (failingCalls(this.history, this.timeline).length > 0) await this.#judge();
    }
    if (!isWriting || this.isDamaged) return;
    this.#workload.resume();
    await this.hold(400);
    await this.#whileCallsFail();
  }

  /**
   * Makes the `remove` calls after the last scenario of a chain. If they ran before a fault, they could delete state that it would have
   * lost.
   */
  async finish(): Promise<void> {
    if (this.#isSetUp && !this.isDamaged && (await this.traffic?.remove())) await this.#judge();
  }

  /** Lets the clients run through the recovery. Compares only a whole cluster, since a node that is down may have a write. */
  async #compareKeys(clients: StoreClients): Promise<void> {
    const since = this.cluster.now();
    await this.hold(1000);
    await this.until(() => clients.isWorking(since), this.takeoverMs);
    if (!clients.isWhole) return;
    await this.until(() => this.watch.isConnected && clients.isWorking(since), this.history.settle.ms);
    if (!(await clients.compare(since, this.history.settle.ms))) this.abandon();
  }

  async #startClients(clients: StoreClients): Promise<void> {
    clients.resume();
    if (await this.until(() => clients.isWorking(0) || this.isDamaged, Math.max(firstSuccessTimeoutMs, this.takeoverMs))) return;
    const reason = unmeasuredProblem(this.history, this.timeline, stateOf(this.timeline).scenario ?? 'boot');
    if (reason) throw new UnservedError(reason.subject);
  }

  async #judge(): Promise<void> {
    this.watch.isObserving = this.#isSetUp;
    const since = this.cluster.now();
    const settled = await this.#untilQuiet(since);
    if (this.roll && !settled)
      for (const problem of problemsNow(this.history, this.timeline)) this.#outlasted.add(problemGroupKey(problem));
    this.cluster.record({ type: 'judged', since, settled });
    this.watch.isObserving = false;
  }

  /** Writes back to back on the first node until the timeline has `count` writes, or `limitMs` has passed. */
  async writeUpTo(count: number, limitMs: number): Promise<void> {
    const [member] = this.cluster.members;
    const end = this.cluster.now() + limitMs;
    while (member?.state === 'up' && stateOf(this.timeline).writes.length < count && this.cluster.now() < end)
      await this.#workload.writeOn(member);
  }

  /** Lets the workload run until failing writes can be classified as a brief handover or an outage. */
  async #whileCallsFail(): Promise<void> {
    const limitMs = 3 * Math.max(this.history.settle.ms, defaultSettleMs);
    for (const since = this.cluster.now(); this.cluster.now() - since < limitMs; await this.watch.next()) {
      // Wait for the writes in flight, since a hanging write is recorded as failed only when it times out.
      await this.#workload.answered();
      if (!isOutageUndecided(this.history, this.timeline)) return;
    }
  }

  /** Waits for processes that the application starts after booting, then settles the new cluster. */
  async settleAfterBoot(): Promise<void> {
    await this.cluster.sleep(Math.max(500, this.traits.warmUpMs));
    await this.cluster.checkNames();
    await this.settle();
  }

  /** Like `settleAfterBoot`, for a node that joins a running cluster. */
  async settleAfterJoin(): Promise<void> {
    await this.cluster.sleep(this.traits.warmUpMs);
    await this.settle();
  }

  /** Runs `setup`, checks that the other expressions work, and starts the workload. */
  async setUp(): Promise<void> {
    const { expressions, invariants } = this.history.drill;
    const [first] = this.cluster.up;
    if (first === undefined) return;
    if (this.options.isOffline) await this.#closeFence();
    if (expressions.setup) await this.#runSetup(first);
    await this.#closeFence();
    if (this.traffic) {
      this.step('the calls start and change processes');
      await this.traffic.fill();
    }
    if (expressions.setup || this.traffic) this.cluster.record({ type: 'setup', node: first });
    this.#isSetUp = true;
    if (expressions.write) await this.#startWorkload();
    if (this.clients) await this.#startClients(this.clients);
    if (expressions.observe) await this.#checkObserve();
    if (expressions.setup || this.traffic || this.clients || expressions.observe || invariants.some(({ kind }) => kind === 'eventually'))
      await this.settle();
    const [observed] = this.#observations();
    // Record no expected value if writes or `change` calls keep modifying the setup's state.
    if (
      !observed ||
      expressions.write ||
      expressions.put ||
      this.history.drill.calls?.some(({ role }) => role === 'change') ||
      this.isDamaged
    )
      return;
    this.cluster.record({ type: 'expected', observed });
    if ('digest' in observed) this.#comparison.expected = observed.digest;
    // The control keeps observing, to show whether the value changes without a fault.
    this.watch.isObserving = this.options.isControl;
  }

  async #closeFence(): Promise<void> {
    await this.cluster.race(this.group.fence.close());
  }

  async #runSetup(label: Label): Promise<void> {
    this.step(`the setup runs on ${label}`);
    const variables = await this.cluster.race(this.cluster.member(label).node.call(setup, {}, setupTimeoutMs)).catch((error) => {
      if (error instanceof TimeoutError)
        throw new ExpressionError(`the setup did not return within ${setupTimeoutMs / 1000} s. Make it return.`);
      throw isUserError(error) ? new ExpressionError(`the setup fails. Correct it.${excerpt(error.message)}`) : error;
    });
    await this.#bindAll(variables);
  }

  /** Boots a VM with the code, the configuration and the setup's variables. It starts no application, and connects to no node. */
  async bootScriptHost(): Promise<LabNode> {
    const { cluster } = this;
    const host = await cluster.race(this.group.boot(scriptLabel, `netsplit-steps-${cluster.nameOf('a')}`));
    await cluster.race(this.options.prepare(host, undefined));
    // Bind even if the drill has no setup: that loads the same compiled module on all VMs, which they need to run the script's closures.
    if (this.#variables === undefined) await this.#bindAll(await cluster.race(host.call(setup, {})));
    else await cluster.race(host.call(bind, { variables: this.#variables }));
    return host;
  }

  async #bindAll(variables: string): Promise<void> {
    this.#variables = variables;
    await this.cluster.race(Promise.allSettled(this.cluster.up.map((each) => this.cluster.member(each).node.call(bind, { variables }))));
  }

  async #startWorkload(): Promise<void> {
    const workload = this.#workload;
    workload.resume();
    if (await this.until(() => workload.acknowledged.size > 0 || this.isDamaged, firstSuccessTimeoutMs)) return;
    throw new ExpressionError(
      `no write is acknowledged, even without a fault. Correct \`write\`, or make it return :ok.${excerpt(workload.lastAnswer ?? '')}`,
    );
  }

  async #checkObserve(): Promise<void> {
    await this.#workload.pause();
    this.watch.isObserving = true;
    const works = await this.until(
      () => this.#observations().some((observed) => !('error' in observed)) || this.isDamaged,
      firstSuccessTimeoutMs,
    );
    this.watch.isObserving = false;
    this.#workload.resume();
    if (works) return;
    const [reason = ''] = this.#observations().flatMap((observed) => ('error' in observed ? [observed.error] : []));
    throw new ExpressionError(`\`observe\` fails on every node, even without a fault. Correct it.${excerpt(reason)}`);
  }

  #observations(): readonly Observation[] {
    return [...this.watch.latest.values()].flatMap(({ observed }) => observed ?? []);
  }

  async #untilQuiet(since: number): Promise<boolean> {
    let clean = { since, looks: 0 };
    let takenOverAt = Infinity;
    const tell = this.#waitingFor('the cluster to recover', this.history.settle.ms);
    // The control ignores `eventually` invariants, which need not hold on a single node.
    const isAwaited = (problem: Problem) =>
      (!this.options.isControl || !problem.key.startsWith('eventually ')) && !this.#outlasted.has(problemGroupKey(problem));
    for (let looks = 1; this.cluster.up.length > 0; looks++) {
      await (looks === 1 ? this.watch.now() : this.watch.next());
      const now = this.cluster.now();
      const problems = problemsNow(this.history, this.timeline).filter(isAwaited);
      const isTakenOver = problems.length > 0 && problems.every(({ kind }) => kind === 'state-reset');
      takenOverAt = isTakenOver ? Math.min(takenOverAt, now) : Infinity;
      // If only state resets remain, a new process has taken over, and the wait may end early. A problem is reported only if it spans the
      // second half of the wait, so wait at least twice as long as the takeover took.
      const restoredBy =
        this.history.settle === this.traits.settle ? Math.max(2 * (takenOverAt - since), takenOverAt - since + stateRestoreMs) : Infinity;
      if (this.watch.isConnected && problems.length === 0) {
        if (++clean.looks >= settleThreshold.looks && now - clean.since >= settleThreshold.ms) return true;
      } else if (hasTimedOut(now - since, looks, Math.min(restoredBy, this.history.settle.ms))) return false;
      else {
        clean = { since: now, looks: 0 };
        tell();
      }
    }
    return false;
  }
}

const problemGroupKey = ({ kind, module, subject }: Problem): string => `${kind} ${module ?? subject}`;

/** Whether a wait has timed out. The limit stretches if looks are slow, since the application is then slow too. */
function hasTimedOut(elapsedMs: number, looks: number, limitMs: number): boolean {
  return elapsedMs >= limitMs && looks >= settleThreshold.looks && (looks >= limitMs / slowLookMs || elapsedMs >= 3 * limitMs);
}
