/** One cluster of a drill: starts, stops and cuts its nodes, and records all of that in its timeline. */
import { setTimeout as delay } from 'node:timers/promises';
import type { NodeGroup } from '../group';
import { consoleLabel, type DrillEvent, type Label, type NodeState, type Report } from '../history/drill';
import { isPortTaken, missingNodesError, missingVariable, startError, startTimeoutError } from '../nodes/explain';
import { type LabNode, start, startTimeoutMs, strangers } from '../nodes/node';
import { event, type NoArgument, request } from '../nodes/protocol';
import type { LinkState } from '../nodes/relay';
import { AgentError, TimeoutError } from '../nodes/vm';
import { look, reported, shiftClock } from './agent';

const advertise = request<{ members: readonly string[] }, null>('Netsplit.Cluster', 'advertise');
const join = request<NoArgument, null>('Netsplit.Cluster', 'join');
const keepConnected = request<NoArgument, null>('Netsplit.Cluster', 'keep_connected');
const discovers = request<NoArgument, boolean>('Netsplit.Cluster', 'discovers?');
const discoveryStarted = event<null>('discovery_started');
const loadedModules = request<NoArgument, number>('Netsplit.Node', 'loaded_modules');
const permanent = request<NoArgument, readonly string[]>('Netsplit.Node', 'permanent');

/** Kubernetes' default grace period. */
const stopTimeoutMs = 30_000;
/** A boot that has loaded no module for this long waits for something, such as a quorum. */
const stallMs = 2500;
const joinTimeoutMs = 20_000;

type Untimed<Event> = Event extends unknown ? Omit<Event, 'at'> : never;
type Cause = Pick<Extract<DrillEvent, { type: 'node' }>, 'reason' | 'place'>;

/** One life of a node. It is `loaded` until its application starts. */
export interface Member {
  readonly node: LabNode;
  state: NodeState | 'loaded';
  /** Its discovery has started, so the other nodes connect to it. */
  isDiscoverable?: boolean;
  /** The outcome of its boot is recorded. */
  booted?: Promise<void>;
  /** What to tell the user if the application boots nowhere. */
  bootError?: Error;
  exit?: Cause;
}

export interface ClusterOptions {
  /** The Erlang node name of each label that may be used. */
  readonly names: ReadonlyMap<Label, string>;
  readonly mixEnv: string;
  readonly signal: AbortSignal;
  /** Runs in each new VM before the application starts. */
  prepare(node: LabNode): Promise<void>;
  /** Receives errors that happen while nobody waits for them. */
  fail(error: unknown): void;
}

const isAlive = ({ state }: Member) => ['loaded', 'booting', 'up', 'frozen', 'stopping'].includes(state);

export class Cluster {
  readonly events: DrillEvent[] = [];
  readonly #began = performance.now();
  readonly #members = new Map<Label, Member>();
  readonly #closing = new AbortController();
  #advertised: Promise<unknown> = Promise.resolve();
  /** Aborted when the drill stops or the cluster is closed. */
  readonly signal: AbortSignal;

  constructor(
    private readonly group: NodeGroup,
    private readonly options: ClusterOptions,
  ) {
    this.signal = AbortSignal.any([options.signal, this.#closing.signal]);
  }

  now(): number {
    return Math.round(performance.now() - this.#began);
  }

  /** Nothing is recorded once the cluster stops, since its nodes then end for no fault of their own. */
  record(event: Untimed<DrillEvent>): void {
    if (!this.signal.aborted || event.type === 'scenario-end') this.events.push({ at: this.now(), ...event });
  }

  async sleep(ms: number): Promise<void> {
    await delay(ms, undefined, { signal: this.signal }).catch(() => this.signal.throwIfAborted());
  }

  /** Rejects as soon as the cluster stops. */
  race<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const abort = () => reject(this.signal.reason);
      if (this.signal.aborted) abort();
      this.signal.addEventListener('abort', abort, { once: true });
      work.then(resolve, reject).finally(() => this.signal.removeEventListener('abort', abort));
    });
  }

  /** The nodes with the application, in the order of their labels. */
  get members(): readonly Member[] {
    return [...this.#members.values()]
      .filter(({ node }) => node.label !== consoleLabel)
      .sort((a, b) => a.node.label.localeCompare(b.node.label));
  }

  get up(): readonly Label[] {
    return this.members.filter(({ state }) => state === 'up').map(({ node }) => node.label);
  }

  member(label: Label): Member {
    const member = this.#members.get(label);
    if (!member) throw new Error(`The cluster has no node ${label}.`);
    return member;
  }

  /** Boots the VMs. No other node can reach them before `start`. */
  async load(labels: readonly Label[]): Promise<void> {
    const loading = labels.map(async (label) => {
      const node = await this.group.boot(label, this.#nameOf(label), label === consoleLabel);
      const member: Member = { node, state: 'loaded' };
      this.#members.set(label, member);
      void node.vm.exited.then((status) => this.#onExit(member, status));
      if (label === consoleLabel) return;
      const fatal = await node.call(permanent, {});
      node.on(reported, (report) => this.#onReport(member, report, fatal));
      node.on(discoveryStarted, () => void this.#reveal([member]).catch((error) => this.signal.aborted || this.options.fail(error)));
      await this.options.prepare(node);
    });
    await this.race(Promise.all(loading));
  }

  /** Starts the application on loaded nodes, all at once. Returns when each has booted, has failed, or waits for something. */
  async start(labels: readonly Label[]): Promise<void> {
    const members = labels.map((label) => this.member(label));
    await this.#admit(members, 'booting');
    await this.race(this.#connectEarly(members));
    for (const member of members) member.booted = this.#boot(member).catch(this.options.fail);
    await this.race(Promise.all(members.map((member) => this.#untilBootedOrStalled(member))));
    // A boot that waits for a node which the drill lacks would otherwise run into its timeout.
    await this.checkNames();
  }

  /** Waits for the outcome of every boot. */
  async booted(): Promise<void> {
    await this.race(Promise.all(this.members.map(({ booted }) => booted)));
  }

  /** Boots a new node, or one that has ended with its old name and files. */
  async boot(label: Label): Promise<void> {
    await this.load([label]);
    await this.start([label]);
    await this.booted();
  }

  /** Connects a node without the application's code, and returns its label. */
  async openConsole(): Promise<Label> {
    await this.load([consoleLabel]);
    const member = this.member(consoleLabel);
    await this.#admit([member], 'up');
    await this.race(member.node.call(join, {}, joinTimeoutMs).catch(() => {}));
    return consoleLabel;
  }

  async kill(label: Label): Promise<void> {
    const member = this.member(label);
    if (!isAlive(member)) return;
    this.#set(member, 'killed');
    await this.race(member.node.end('SIGKILL'));
  }

  async stop(label: Label): Promise<void> {
    const member = this.member(label);
    if (!isAlive(member)) return;
    this.#set(member, 'stopping');
    const timer = setTimeout(async () => {
      const seen = await member.node.call(look, { observe: false }, stallMs).catch(() => undefined);
      if (member.state !== 'stopping') return;
      // A supervisor stops its children in the reverse order of their start, so the newest process that is left holds up the others.
      const left = Object.entries(seen?.processes ?? {}).sort(([a], [b]) => b.localeCompare(a, 'en', { numeric: true }));
      const [place] = left.flatMap(([, process]) => process.waits?.place ?? process.place ?? []);
      const reason = `it did not stop within ${stopTimeoutMs / 1000} s of SIGTERM`;
      this.#set(member, 'stop-hung', { reason, ...(place && { place }) });
      member.node.vm.signal('SIGKILL');
    }, stopTimeoutMs);
    await this.race(member.node.end('SIGTERM')).finally(() => clearTimeout(timer));
  }

  setFrozen(label: Label, isFrozen: boolean): void {
    const member = this.member(label);
    if (member.state !== (isFrozen ? 'up' : 'frozen')) return;
    member.node.vm.signal(isFrozen ? 'SIGSTOP' : 'SIGCONT');
    this.#set(member, isFrozen ? 'frozen' : 'up');
  }

  async shiftClock(label: Label, offsetMs: number): Promise<void> {
    const member = this.member(label);
    if (member.state !== 'up') return;
    this.record({ type: 'clock', node: label, offsetMs });
    await this.race(this.#unlessEnded(member, member.node.call(shiftClock, { offsetMs })));
  }

  setLinks(state: LinkState, sides: readonly (readonly Label[])[] = []): void {
    this.group.relay.set(state, sides);
    this.record({ type: 'links', state, sides });
  }

  /** Throws if the application has tried to reach a node that the drill does not have. */
  async checkNames(): Promise<void> {
    const asked = this.members.filter(({ state }) => state === 'up' || state === 'booting');
    const names = await this.race(Promise.all(asked.map(({ node }) => node.call(strangers, {}, joinTimeoutMs).catch(() => []))));
    if (names.flat().length > 0) throw this.#missingNodes(names.flat());
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error('The cluster is closed.'));
    await this.group.close();
  }

  #missingNodes(names: readonly string[]): Error {
    const own = [...this.options.names].flatMap(([label, name]) => (label === consoleLabel ? [] : [name]));
    return missingNodesError([...new Set(names)].sort(), own);
  }

  #nameOf(label: Label): string {
    return this.options.names.get(label) ?? label;
  }

  #set(member: Member, state: NodeState, cause: Cause = {}): void {
    member.state = state;
    // Another program may get its port.
    if (!isAlive(member)) this.group.relay.route(member.node.label, undefined);
    this.record({ type: 'node', node: member.node.label, state, ...cause });
  }

  /** Every node learns the ports first: `:global` connects a node to all peers of the one that it meets. */
  async #admit(newcomers: readonly Member[], state: NodeState): Promise<void> {
    const present = [...this.#members.values()].filter(
      (member) => newcomers.includes(member) || (isAlive(member) && member.state !== 'loaded'),
    );
    const labels = [...this.#members.keys()];
    await this.#tell(present, (node) => this.group.introduce(node, this.options.names, labels));
    // The others still look for the previous life of a node that restarts.
    await this.#advertise(newcomers);
    for (const member of newcomers) {
      this.#set(member, state);
      this.group.relay.route(member.node.label, member.node.port);
    }
  }

  #tell(members: readonly Member[], work: (node: LabNode) => Promise<unknown>): Promise<unknown> {
    return this.race(Promise.all(members.map((member) => this.#unlessEnded(member, work(member.node)))));
  }

  /** Tells the running nodes and `newcomers` what discovery finds. One list follows the other, so that no node keeps an older one. */
  #advertise(newcomers: readonly Member[] = []): Promise<unknown> {
    const send = () => {
      const running = [...this.#members.values()].filter(({ state }) => state === 'booting' || state === 'up');
      const members = this.members.filter((member) => member.isDiscoverable && isAlive(member)).map(({ node }) => node.name);
      return this.#tell([...running, ...newcomers], (node) => node.call(advertise, { members }));
    };
    this.#advertised = this.#advertised.then(send, send);
    return this.#advertised;
  }

  async #reveal(members: readonly Member[]): Promise<void> {
    if (members.every(({ isDiscoverable }) => isDiscoverable)) return;
    for (const member of members) member.isDiscoverable = true;
    await this.#advertise();
  }

  async #keepConnected(member: Member): Promise<void> {
    await this.#reveal([member]);
    await this.#unlessEnded(member, member.node.call(keepConnected, {}));
  }

  /** With a discovery library the node connects where the application starts that. */
  async #connectEarly(members: readonly Member[]): Promise<void> {
    if (await members[0]?.node.call(discovers, {})) return;
    await this.#reveal(members);
    const connecting = members.map(async ({ node }) => {
      await node.call(join, {}, joinTimeoutMs).catch(() => {});
      await node.call(keepConnected, {});
    });
    await Promise.all(connecting);
  }

  async #boot(member: Member): Promise<void> {
    const { node } = member;
    const failure = await node.call(start, {}, startTimeoutMs).catch((error: Error) => error);
    if (this.signal.aborted) return;
    if (!failure) {
      if (member.exit) return this.#end(member, 'exited', member.exit);
      this.#set(member, 'up');
      // The application may leave out its discovery child in this Mix environment.
      return this.#keepConnected(member);
    }
    const log = node.vm.output();
    const isHung = failure instanceof TimeoutError;
    const names = await node.call(strangers, {}, joinTimeoutMs).catch(() => []);
    if (names.length > 0) throw this.#missingNodes(names);
    const isInput = isPortTaken(failure.message) || missingVariable(failure.message) !== undefined;
    member.bootError = isHung
      ? startTimeoutError(log, node.label, startTimeoutMs)
      : startError(failure.message, log, node.label, !isInput, this.options.mixEnv);
    if (isInput) throw member.bootError;
    if (isHung) {
      const seen = await node.call(look, { observe: false }, joinTimeoutMs).catch(() => undefined);
      const place = Object.values(seen?.processes ?? {})
        .reverse()
        .find(({ waits }) => waits?.place)?.waits?.place;
      return this.#end(member, 'boot-hung', { reason: `it did not start within ${startTimeoutMs / 1000} s`, ...(place && { place }) });
    }
    return this.#end(member, 'boot-failed', member.exit ?? { reason: failure instanceof AgentError ? failure.message : 'its VM ended' });
  }

  async #untilBootedOrStalled(member: Member): Promise<void> {
    const stepMs = 250;
    let [modules, unchanged] = [0, 0];
    while (member.state === 'booting' && unchanged < stallMs / stepMs) {
      await Promise.race([member.booted, delay(stepMs)]);
      this.signal.throwIfAborted();
      const now = await member.node.call(loadedModules, {}, joinTimeoutMs).catch(() => modules);
      [modules, unchanged] = [now, now === modules ? unchanged + 1 : 0];
    }
    if (member.state === 'booting') await this.#keepConnected(member);
    else await member.booted;
  }

  /** In a release, the exit of an application ends its node. */
  #onReport(member: Member, report: Report, fatal: readonly string[]): void {
    if (!isAlive(member)) return;
    this.record({ type: 'report', node: member.node.label, report });
    if (report.kind !== 'application-exit' || !fatal.includes(report.application.replace(/^:/, ''))) return;
    member.exit ??= { reason: report.reason, ...(report.place && { place: report.place }) };
    if (member.state === 'up') this.#end(member, 'exited', member.exit).catch(this.options.fail);
  }

  #onExit(member: Member, status: number | null): void {
    if (this.signal.aborted) return;
    if (member.state === 'stopping') this.#set(member, 'stopped');
    else if (member.state === 'up' || member.state === 'frozen')
      this.#set(member, 'exited', { reason: `its VM ended${status === null ? ' on a signal' : ` with status ${status}`}` });
  }

  #end(member: Member, state: NodeState, cause: Cause): Promise<void> {
    this.#set(member, state, cause);
    return member.node.end('SIGKILL');
  }

  /** A node may exit at any time, which the timeline records. */
  async #unlessEnded(member: Member, call: Promise<unknown>): Promise<void> {
    await call.catch((error) => (error instanceof AgentError && isAlive(member) ? Promise.reject(error) : undefined));
  }
}
