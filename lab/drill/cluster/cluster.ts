/** One cluster of a drill: starts, stops and cuts its nodes, and records all of that in its timeline. */
import type { NodeGroup } from '../../group';
import { consoleLabel, type EventOf, type Label, type NodeReport, type NodeState } from '../../history/drill';
import type { Link } from '../../history/links';
import type { Version } from '../../history/versions';
import { hasBootStalled } from '../../nodes/boot-stall';
import { discoveryStarted, type LabNode, start, startTimeoutMs } from '../../nodes/node';
import { type NoArgument, request } from '../../nodes/protocol';
import type { LinkState } from '../../nodes/relay';
import { locateHoldup, reportEvent, shiftClock } from './agent';
import { Discovery, joinPeers } from './discovery';
import { applicationMembers, type ExitCause, ignoreNodeExit, isAlive, type Member } from './member';
import { Recorder } from './recorder';
import { checkNoUnknownNodes, explainFailedBoot } from './startup';
import { defaultTickMs, tickMsOn } from './tick-time';
import type { ProjectTraits } from './traits';

const permanentApplications = request<NoArgument, readonly string[]>('Netsplit.Node', 'permanent');

/** Kubernetes' default grace period. */
const stopTimeoutMs = 30_000;
const holdupTimeoutMs = 2500;

export interface ClusterOptions {
  /** The Erlang node name of each label that may be used. */
  readonly names: ReadonlyMap<Label, string>;
  readonly mixEnv: string;
  readonly traits: ProjectTraits;
  readonly signal: AbortSignal;
  /** Runs for each new VM except the console's, before the application starts. */
  prepare(node: LabNode, version?: Version): Promise<void>;
  /** Receives errors from background work that no caller awaits. */
  fail(error: unknown): void;
}

export class Cluster extends Recorder {
  /** In a deploy, the version of the nodes that are loaded next. */
  version: Version | undefined;
  /** The links within a side that `setLinks` keeps silent. */
  silentLinks: readonly Link[] = [];
  #tickMs: number | undefined;
  readonly #members = new Map<Label, Member>();
  readonly #preloaded = new Map<Label, Promise<LabNode>>();
  readonly #discovery = new Discovery(this.#members, this);

  constructor(
    private readonly group: NodeGroup,
    private readonly options: ClusterOptions,
  ) {
    super(options.signal);
  }

  /** All nodes except the console, including terminated ones, sorted by label. */
  get members(): readonly Member[] {
    return applicationMembers(this.#members);
  }

  get up(): readonly Label[] {
    return this.members.filter(({ state }) => state === 'up').map(({ node }) => node.label);
  }

  get hasDatabase(): boolean {
    return this.group.hasDatabase;
  }

  member(label: Label): Member {
    const member = this.#members.get(label);
    if (!member) throw new Error(`The cluster has no node ${label}.`);
    return member;
  }

  /** Boots the VM for a terminated node's restart in the background. It is no member until `load` takes it, and reports its errors. */
  preload(label: Label): void {
    const booting = this.#bootVm(label);
    booting.catch(() => {});
    this.#preloaded.set(label, booting);
  }

  #bootVm(label: Label): Promise<LabNode> {
    return this.group.boot(label, this.nameOf(label), label === consoleLabel, this.version);
  }

  /** Boots the VMs. No other node can reach them before `start`. */
  async load(labels: readonly Label[]): Promise<void> {
    const { version } = this;
    const loading = labels.map(async (label) => {
      const node = await (this.#preloaded.get(label) ?? this.#bootVm(label));
      this.#preloaded.delete(label);
      const member: Member = { node, version, state: 'loaded' };
      this.#members.set(label, member);
      void node.vm.exited.then((status) => this.#onExit(member, status));
      if (label === consoleLabel) return;
      const fatal = await node.call(permanentApplications, {});
      node.on(reportEvent, (report) => this.#onReport(member, report, fatal));
      node.on(
        discoveryStarted,
        () => void this.#discovery.makeDiscoverable([member]).catch((error) => this.signal.aborted || this.options.fail(error)),
      );
      await this.options.prepare(node, version);
    });
    await this.race(Promise.all(loading));
  }

  /** Starts the application on loaded nodes, all at once. Returns when each has booted, has failed, or waits for something. */
  async start(labels: readonly Label[]): Promise<void> {
    const members = labels.map((label) => this.member(label));
    await this.#admit(members, 'booting');
    await this.race(this.#discovery.connectEarly(members));
    for (const member of members) member.booted = this.#boot(member).catch(this.options.fail);
    await this.race(Promise.all(members.map((member) => this.#untilBootedOrStalled(member))));
    // Fail early: a boot that waits for a node outside the drill would otherwise hang until its timeout.
    await this.checkNames();
  }

  /** Waits for the outcome of every boot. */
  async booted(): Promise<void> {
    await this.race(Promise.all(this.members.map(({ booted }) => booted)));
  }

  /** Boots a new node, or restarts a terminated one with its previous name and files. */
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
    await this.race(joinPeers(member.node));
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
      const place = await member.node.call(locateHoldup, {}, holdupTimeoutMs).catch(() => null);
      if (member.state !== 'stopping') return;
      const reason = `it did not stop within ${stopTimeoutMs / 1000} s of SIGTERM`;
      this.#set(member, 'stop-hung', { reason, ...(place && { place }) });
      member.node.vm.signal('SIGKILL');
    }, stopTimeoutMs);
    await this.race(member.node.end('SIGTERM')).finally(() => clearTimeout(timer));
  }

  /** Gives a terminated node the files of its first boot. */
  async emptyDisk(label: Label): Promise<void> {
    await this.race(this.member(label).node.vm.exited);
    await this.group.resetFiles(label);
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
    await this.race(ignoreNodeExit(member, member.node.call(shiftClock, { offsetMs })));
  }

  /** Runs the new version's migrations, and returns whether they succeeded. */
  async migrate(): Promise<boolean> {
    const error = await this.race(this.group.migrate());
    this.record({ type: 'migrated', ...(error !== undefined && { error }) });
    return error === undefined;
  }

  /** The application's `net_ticktime`: from the last `readTickTime`, or else the release's files, or else OTP's default. */
  get tickMs(): number {
    return this.#tickMs ?? this.options.traits.releaseTickMs ?? defaultTickMs;
  }

  async readTickTime(): Promise<void> {
    const [label] = this.up;
    if (label !== undefined) this.#tickMs = await this.race(tickMsOn(this.member(label).node));
  }

  /** Sets the state of the links between `sides`. The `unaware` nodes see a closed link as silent rather than closed. */
  setLinks(state: LinkState, sides: readonly (readonly Label[])[] = [], unaware?: readonly Label[]): void {
    const { silentLinks } = this;
    this.group.relay.set(state, sides, unaware, silentLinks);
    this.record({
      type: 'links',
      state,
      sides,
      ...(state !== 'open' && { tickMs: this.tickMs }),
      ...(unaware && { unaware }),
      ...(silentLinks.length > 0 && { silentLinks }),
    });
  }

  setDatabase(label: Label, state: EventOf<'database'>['state']): void {
    this.group.databaseLinks.set(label, state);
    this.record({ type: 'database', node: label, state });
  }

  /** The nodes that hold an advisory lock in the database. */
  lockHolders(): Promise<readonly Label[]> {
    return this.race(this.group.lockHolders());
  }

  /** Throws if the application has tried to reach a node that the drill does not have. */
  async checkNames(): Promise<void> {
    const asked = this.members.filter(({ state }) => state === 'up' || state === 'booting');
    await this.race(checkNoUnknownNodes(asked, this.options.names));
  }

  async close(): Promise<void> {
    this.stopRecording();
    await this.group.close();
  }

  nameOf(label: Label): string {
    return this.options.names.get(label) ?? label;
  }

  #set(member: Member, state: NodeState, cause: ExitCause = {}): void {
    member.state = state;
    // Remove the route to a dead node, since another program may reuse its port.
    if (!isAlive(member)) this.group.relay.route(member.node.label, undefined);
    const version = state === 'booting' && member.version;
    this.record({ type: 'node', node: member.node.label, state, ...cause, ...(version && { version }) });
  }

  /**
   * Makes `newcomers` reachable. Running nodes learn each other's ports first, because once a newcomer connects to one node, `:global`
   * connects it to all the others.
   */
  async #admit(newcomers: readonly Member[], state: NodeState): Promise<void> {
    const present = [...this.#members.values()].filter(
      (member) => newcomers.includes(member) || (isAlive(member) && member.state !== 'loaded' && member.state !== 'frozen'),
    );
    const labels = [...this.#members.keys()];
    await this.#discovery.runOnEach(present, (node) => this.group.introduce(node, this.options.names, labels));
    // Refresh the discovery list: the other nodes may still list a restarting node from its previous run.
    await this.#discovery.advertise(newcomers);
    for (const member of newcomers) {
      this.#set(member, state);
      this.group.relay.route(member.node.label, member.node.port);
    }
  }

  async #boot(member: Member): Promise<void> {
    const { node } = member;
    const failure = await node.call(start, {}, startTimeoutMs).catch((error: Error) => error);
    if (this.signal.aborted) return;
    if (!failure) {
      if (member.exit) return this.#end(member, 'exited', member.exit);
      this.#set(member, 'up');
      // Connect the node even if no `discoveryStarted` event came: the application may not start discovery in this Mix environment.
      return this.#discovery.keepConnected(member);
    }
    const { state, cause } = await explainFailedBoot(member, failure, this.options);
    return this.#end(member, state, cause);
  }

  async #untilBootedOrStalled(member: Member): Promise<void> {
    const hasStalled = await hasBootStalled(member.node, member.booted, this.signal);
    if (hasStalled && member.state === 'booting') await this.#discovery.keepConnected(member);
    else await member.booted;
  }

  /** Records the report. If one of the `fatal` (permanent) applications exited, terminates the node, as a release would. */
  #onReport(member: Member, report: NodeReport, fatal: readonly string[]): void {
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

  #end(member: Member, state: NodeState, cause: ExitCause): Promise<void> {
    this.#set(member, state, cause);
    return member.node.end('SIGKILL');
  }
}
