/** The lab: the compiled project, its scratch databases and its nodes. Start here. */

import { randomBytes } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isFor, option } from '../core/lab/advice';
import { getOrCreate } from '../core/text/collections';
import { limits } from '../core/text/limits';
import type { Database, Snapshot } from './database/database';
import { type ConnectionUsage, type DatabaseCopy, type DatabaseTemplate, type Isolation, isolateDatabases } from './database/isolation';
import { planSeeds, type SeedPlan } from './database/migrations';
import { LabError } from './error';
import { NodeGroup } from './group';
import type { BlockedAccess } from './history/fence';
import { hasBootStalled } from './nodes/boot-stall';
import type { Environment } from './nodes/child';
import { reportClusterSizeDefault, setClusterSize } from './nodes/cluster-size';
import { diskError } from './nodes/explain';
import { bootGracePeriodMs, Fence, type FenceOptions } from './nodes/fence';
import { discoveryStarted, LabNode, prepareVm, setPeersRequest } from './nodes/node';
import { describeFence, type FenceFlags, permissionsOf } from './nodes/permissions';
import { buildPrevious, type PreviousOptions, type PreviousVersion } from './nodes/previous/previous';
import { buildProject, type Compilations, findProjectRoot, mixEnvOf, type Project, resume, startMix } from './nodes/project';
import { event, request } from './nodes/protocol';
import { type Progress, Run } from './nodes/run';
import { findToolchain } from './nodes/toolchain';
import type { Vm } from './nodes/vm';
import { WorkingCopy } from './nodes/working-copy';

export { checkRef } from './nodes/previous/ref';
export type { PreviousVersion };

export interface LabOptions extends FenceFlags, PreviousOptions {
  /** The directory of the Mix project. For a child of an umbrella, pass that of the umbrella. */
  readonly cwd: string;
  readonly env: Environment;
  /** Netsplit's cache directory. */
  readonly cache: string;
  /** Receives a warning that the application will be run, then one line for each slow stage or notice. */
  readonly progress?: Progress | undefined;
  /** Receives frequent progress updates within a stage. */
  readonly status?: ((text: string) => void) | undefined;
  /** Aborting stops all processes and rejects pending promises with the signal's reason. `close` must still be called. */
  readonly signal?: AbortSignal | undefined;
  /** `--database-host`: remote servers on which a scratch database may be created. */
  readonly databaseHosts?: readonly string[] | undefined;
  /** `--node-name`: names for the first nodes, for an application that hard-codes node names. */
  readonly nodeNames?: readonly string[] | undefined;
  /** `--copy`: absolute paths that are copied to the nodes in full, however large. */
  readonly copies?: readonly string[] | undefined;
  /** Receives each blocked access that a flag would allow, once for each flag. */
  readonly onBlocked?: ((access: BlockedAccess) => void) | undefined;
  /** A git ref to run instead of the working tree. */
  readonly at?: string | undefined;
  /** Shared by the labs of one command, so that Mix compiles each unchanged tree once. */
  readonly compilations?: Compilations | undefined;
}

/** Settings that depend on which command opens the lab. */
export interface LabMode {
  /** The default Mix environment, used unless `MIX_ENV` is set. */
  readonly mixEnv: string;
  /** The scratch databases are only templates, of which each `NodeGroup` gets a copy. `Lab.database` is then `undefined`. */
  readonly inGroups: boolean;
  /**
   * Whether the command runs `mixTest`. If so, the Mix VM that checked the build may be reused for the tests, and `openLab` returns before
   * the databases are ready: see `Lab.isolated`.
   */
  readonly runsTests?: boolean;
  /** An extra line to print after the opening warning that the application will be run. */
  readonly notice?: string | undefined;
}

export interface BootOptions {
  /** Runs once on each node, after the code, the configuration and the database guard are loaded, before the application first starts. */
  readonly beforeStart?: (node: LabNode) => Promise<unknown>;
  /** More arguments for `erl`, which override the lab's: `['+S', '1:1']`. */
  readonly erlFlags?: readonly string[];
}

export interface MixTestOptions {
  /**
   * The arguments of `mix test`, with paths relative to the project root. A function is called after `beforeStart`, and returns `undefined`
   * to run no tests.
   */
  readonly args: readonly string[] | (() => readonly string[] | undefined);
  /** The fence around the VM. By default it gets its own, which notes what it blocks. A strict one is added after `beforeGuard`. */
  readonly fence?: Fence | undefined;
  /** The VM's `TMPDIR`, by default a new directory. */
  readonly temporary?: string;
  /**
   * Runs after the code and the configuration are loaded. It must not connect to a database, since connections are not yet redirected to
   * the scratch databases.
   */
  readonly beforeGuard?: (vm: Vm) => Promise<unknown>;
  /** Runs after the code, the configuration and the database guard are loaded, before the application starts. */
  readonly beforeStart?: (vm: Vm) => Promise<unknown>;
  /** Runs between a test helper and its first test, if `beforeStart` has started `Netsplit.Record.Progress`. */
  readonly afterHelper?: () => Promise<unknown>;
  /** Runs after the last test, while the VM still answers requests. */
  readonly afterTests?: (vm: Vm) => Promise<unknown>;
}

export const maxNodes = limits.drillNodes.most;

export const labelOf = (index: number) => String.fromCharCode(97 + (index % 26)) + (Math.floor(index / 26) || '');

/** Returns the name given for this index, or else `label@host` with the host of the first given name (default 127.0.0.1). */
export const nodeNameOf = (given: readonly string[], index: number, label = labelOf(index)): string =>
  given[index] ?? `${label}@${given[0]?.split('@')[1] ?? '127.0.0.1'}`;

const mixPaused = event<'started' | 'loaded' | 'seeded' | 'tested'>('mix_paused');
const setArguments = request<{ arguments: readonly string[]; seeds: readonly SeedPlan[] }, null>(
  'Mix.Tasks.Netsplit.Test',
  'put_arguments',
);
const isolateNodeRequest = request<{ applications: readonly string[]; root: string; cache: string }, null>('Netsplit.Node', 'isolate');

/** Compiles the project and creates its scratch databases. Call `close` in a `finally`. */
export function openLab(options: LabOptions, use: LabMode = { mixEnv: 'test', inGroups: false }): Promise<Lab> {
  return buildAndOpenLab(options, use).catch((error) => Promise.reject(diskError(error)));
}

async function buildAndOpenLab(options: LabOptions, use: LabMode): Promise<Lab> {
  if (process.platform === 'win32') throw new LabError('the lab does not run on Windows. Run it in WSL.');
  const mixEnv = mixEnvOf(options.env, use.mixEnv);
  const root = findProjectRoot(options.cwd);
  checkNodeNames(options.nodeNames ?? []);
  const whole = (options.copies ?? []).map(resolveCopyPath);
  const permissions = permissionsOf(options);
  options.signal?.throwIfAborted();
  const run = new Run(options.env, path.join(options.cache, 'lab'), options.progress ?? (() => {}), permissions, options.onBlocked);
  options.signal?.addEventListener('abort', () => run.abort(options.signal?.reason), { once: true, signal: run.signal });
  try {
    run.progress(
      `This runs the application in ${root} with MIX_ENV=${mixEnv}. Ecto Repos use a scratch database. ${describeFence(options, mixEnv)}`,
      'notice',
    );
    if (use.notice) run.progress(use.notice, 'notice');
    const present = await buildProject(run, root, mixEnv, await findToolchain(run, root), whole, use.runsTests, options.compilations);
    const project = options.at === undefined ? present : (await buildPrevious(run, present, options.at, options)).project;
    reportClusterSizeDefault(run, project);
    const newDatabases = (of: Project, initial?: Snapshot) => isolateDatabases(run, of, options.databaseHosts ?? [], use.inGroups, initial);
    const lab = new Lab(run, project, newDatabases, options.nodeNames ?? [], options.offline ?? false);
    if (!use.runsTests) await lab.isolated;
    return lab;
  } catch (error) {
    await run.stop(error);
    run.removeDirectory();
    throw run.explain(error);
  }
}

function resolveCopyPath(file: string): string {
  if (!existsSync(file)) throw new LabError(`${file} does not exist, so it cannot be copied to the nodes. Correct the path.`);
  return realpathSync.native(file);
}

function checkNodeNames(names: readonly string[]): void {
  const invalid = names.find((name) => !/^\w[\w-]*@[\w.-]+$/.test(name));
  if (invalid !== undefined) throw new LabError(`\`${invalid}\` is not a node name. Write it as NAME@HOST.`);
  if (new Set(names).size < names.length)
    throw new LabError(`two nodes have the same name. Give each ${isFor('terminal') ? '' : 'name in '}${option('node-name')} once.`);
  if (new Set(names.map((name) => name.includes('.'))).size > 1)
    throw new LabError(
      `nodes with long and short names cannot connect. Use a dot in the host of every ${isFor('terminal') ? '' : 'name in '}${option('node-name')}, or of none.`,
    );
}

export class Lab {
  readonly #cookie = randomBytes(24).toString('hex');
  readonly #nodes: LabNode[] = [];
  /**
   * Resolves when the scratch databases are migrated. `boot` and `mixTest` wait for this. Other members that need the databases throw until
   * then.
   */
  readonly isolated: Promise<void>;
  /** The fence around the nodes that `boot` starts. */
  readonly fence: Fence;
  #isolation: Isolation | undefined;
  #booted = 0;
  readonly #twins: Lab[] = [];
  readonly #previous = new Map<string, Promise<PreviousVersion>>();
  readonly #formerDatabases = new Map<PreviousVersion, Isolation>();
  readonly #workingCopies: WorkingCopy[] = [];
  /** Resolves when all pending file copies for nodes have finished. */
  #copying: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly run: Run,
    readonly project: Project,
    private readonly newDatabases: (project: Project, initial?: Snapshot) => Promise<Isolation>,
    private readonly nodeNames: readonly string[],
    readonly isOffline: boolean,
  ) {
    this.fence = new Fence(run, { strict: isOffline ? {} : undefined });
    this.isolated = newDatabases(project).then(
      (isolation) => void (this.#isolation = isolation),
      (error) => Promise.reject(diskError(error)),
    );
    this.isolated.catch(() => {});
  }

  private get isolation(): Isolation {
    if (!this.#isolation) throw new Error('The scratch databases are not ready.');
    return this.#isolation;
  }

  /** `undefined` if the project configures no Ecto Repo, or the lab was opened with `inGroups`. */
  get database(): Database | undefined {
    return this.isolation.database;
  }

  /** A temporary directory that `close` removes. */
  get directory(): string {
    return this.run.directory;
  }

  /** Describes an outside store that the user has allowed, or that the application has reached so far. */
  get reachedStore(): string | undefined {
    const { permissions } = this.run;
    const [[host], [program], [folder]] = [permissions.allowed, permissions.programs, permissions.folders];
    return (
      (host && `the allowed host ${host.host}`) ??
      (program && `the allowed program ${program}`) ??
      (folder && `the allowed path ${folder}`) ??
      this.serverReached.reason?.message
    );
  }

  /** See `Run.serverReached`. */
  get serverReached(): AbortSignal {
    return this.run.serverReached.signal;
  }

  /** Creates a directory to use as a VM's `TMPDIR`. */
  temporaryDirectory(): string {
    return this.run.temporaryDirectory();
  }

  /** Notes for the report, such as which of the user's files were not copied to the nodes. */
  get notices(): readonly string[] {
    return this.run.notices;
  }

  /** Prints a note, once, and adds it to `notices`. */
  notice(text: string): void {
    this.run.notice(text);
  }

  /** Creates a fence for `mixTest` or `openGroup`. */
  newFence(options?: FenceOptions): Fence {
    return new Fence(this.run, options);
  }

  /** Adds the blocked accesses to an error that they may have caused. */
  explain(error: unknown): unknown {
    return this.run.explain(error);
  }

  /** Aborted when the lab is interrupted or closed, or has refused a database connection outside `mix test`. */
  get signal(): AbortSignal {
    return this.run.signal;
  }

  /** `undefined` unless the lab was opened with `inGroups` and the project has an Ecto Repo. */
  get template(): DatabaseTemplate | undefined {
    return this.isolation.template;
  }

  /** Returns the connection usage on PostgreSQL. `undefined` with SQLite, without a Repo, or with `inGroups`. */
  async connections(): Promise<ConnectionUsage | undefined> {
    return this.isolation.connections?.();
  }

  /** Runs `text` as a new migration. The application must be stopped. Returns a function that reverts the migration. */
  async addMigration(file: string, text: string): Promise<() => Promise<void>> {
    if (!this.isolation.addMigration) throw new LabError('the project has no Ecto Repo.');
    return this.isolation.addMigration(file, text);
  }

  /** Creates another lab for the same build, with its own cookie, nodes and scratch databases. Closing this lab also closes the twin. */
  twin(): Lab {
    // Give the twin this lab's initial rows. Its own migrations might generate different random ids, which the application may read at
    // startup.
    const twin = new Lab(
      this.run,
      this.project,
      (project) => this.newDatabases(project, this.database?.initial),
      this.nodeNames,
      this.isOffline,
    );
    this.#twins.push(twin);
    return twin;
  }

  /** Compiles the version at a git ref, and creates scratch databases from that version's migrations. Cached by ref. */
  previous(ref: string): Promise<PreviousVersion> {
    return getOrCreate(this.#previous, ref, () => this.#openPrevious(ref).catch((error) => Promise.reject(diskError(error))));
  }

  async #openPrevious(ref: string): Promise<PreviousVersion> {
    const previous = await buildPrevious(this.run, this.project, ref);
    const isolation = await this.newDatabases(previous.project).catch((error) => {
      throw error instanceof LabError && !this.signal.aborted ? new LabError(`at \`${ref}\`, ${error.message}`) : error;
    });
    this.#formerDatabases.set(previous, isolation);
    return previous;
  }

  /** The Erlang node name of the node with this index and label. */
  nameOf(index: number, label: string): string {
    return nodeNameOf(this.nodeNames, index, label);
  }

  /**
   * Opens a group of nodes that share no cookie, file or database with the lab's other nodes. `poolLimit` caps each Repo's pool.
   * Files for the `members` and for `later` extra nodes are copied up front, before the group's relay starts.
   * With `previous`, nodes of both versions can boot, and the databases start with the old version's schema.
   */
  async openGroup(
    poolLimit: number,
    members: readonly string[],
    later = 0,
    previous?: PreviousVersion,
    fence = this.newFence(),
  ): Promise<NodeGroup> {
    const copies = await this.#copies(members.length + later, previous?.project);
    const copyOf = async ({ template, guard }: Isolation, former?: DatabaseCopy): Promise<DatabaseCopy> =>
      template?.copy(poolLimit, former) ?? {
        guard,
        routes: [],
        migrate: async () => undefined,
        lockingSessions: async () => [],
        drop: async () => {},
      };
    const isolation = previous && this.#formerDatabases.get(previous);
    const old = isolation && { project: previous.project, databases: await copyOf(isolation) };
    const present = { project: this.project, databases: await copyOf(this.isolation, old?.databases) };
    return new NodeGroup(this.run, { new: present, ...(old && { old }) }, members, copies, fence);
  }

  async #copies(count: number, project = this.project): Promise<WorkingCopy[]> {
    const copying = Array.from({ length: count }, () => WorkingCopy.create(this.run, project));
    // Track the copies, so that `close` can wait for them before it removes the run's directory.
    this.#copying = Promise.allSettled([this.#copying, ...copying]);
    await this.#copying;
    return Promise.all(copying).catch((error) => Promise.reject(diskError(error)));
  }

  /** Boots more nodes, labelled `a`, `b`, …, without connecting them or starting the application. */
  async boot(count: number, { beforeStart, erlFlags = [] }: BootOptions = {}): Promise<LabNode[]> {
    if (this.#nodes.length + count > maxNodes) throw new LabError(`the lab runs at most ${maxNodes} nodes at a time. Ask for fewer.`);
    const copies = await this.#copies(count);
    this.#workingCopies.push(...copies);
    // Wait for the migrations before booting, so as not to compete with them for CPU while `mix test` may be waiting for them too.
    await this.isolated;
    const clusterSize = this.#booted + count;
    const booting = copies.map(async (copy) => {
      const index = this.#booted++;
      const label = labelOf(index);
      const name = this.nameOf(index, label);
      const installation = await prepareVm(this.run, this.project, label, erlFlags, { name, cookie: this.#cookie, clusterSize }, copy);
      const node = await LabNode.boot(this.run, this.project, label, name, installation, this.fence);
      this.#nodes.push(node);
      void node.vm.exited.then(() => this.#nodes.splice(this.#nodes.indexOf(node), 1));
      await this.isolation.guard(node.vm, 'node');
      await beforeStart?.(node);
      return node;
    });
    return Promise.all(booting).catch((error) => Promise.reject(diskError(error)));
  }

  /** Boots node `b`, for a lab in which the VM of `mix test` is node `a`. Files that the tests write are not copied to `b`. */
  async bootBesideTests(): Promise<LabNode> {
    this.#booted = 1;
    const [node] = await this.boot(1);
    this.#workingCopies.length = 0;
    return node as LabNode;
  }

  /** Connects the VM of `mix test` to `node`. `distribute` starts distribution in the VM and returns its port. */
  async joinTests(vm: Vm, node: LabNode, distribute: (identity: { name: string; cookie: string }) => Promise<number>): Promise<void> {
    const name = this.nameOf(0, 'a');
    await setClusterSize(this.run, vm, 2);
    await node.introduce([{ name, port: await distribute({ name, cookie: this.#cookie }) }]);
    await vm.call(setPeersRequest, { ports: new Map([[node.name, node.port]]) });
    await node.connect();
  }

  /** Makes exactly these nodes one cluster, and disconnects the lab's other nodes. */
  async connect(nodes: readonly LabNode[]): Promise<void> {
    await this.#introduce(nodes, nodes.length);
    for (const node of nodes) await node.connect();
  }

  /** Lets only these nodes reach each other, as part of a cluster of `size` nodes. */
  async #introduce(nodes: readonly LabNode[], size: number): Promise<void> {
    const peersOf = (node: LabNode) =>
      this.#nodes.map((peer) => ({ name: peer.name, port: nodes.includes(node) && nodes.includes(peer) ? peer.port : null }));
    await Promise.all(this.#nodes.map((node) => node.introduce(peersOf(node))));
    await Promise.all(nodes.map(({ vm }) => setClusterSize(this.run, vm, size)));
  }

  /**
   * Starts the application on one node after the other. As in a drill, each joins the earlier ones when it starts its discovery library, or
   * without one, before it boots.
   */
  async start(nodes: readonly LabNode[]): Promise<void> {
    let startsDiscovery = false;
    for (const [index, node] of nodes.entries()) {
      await this.#introduce(nodes.slice(0, index + 1), nodes.length);
      if (!startsDiscovery) await node.connect();
      const stopListening = node.on(discoveryStarted, () => (startsDiscovery = true));
      const booted = node.startApplication(index === 0).finally(stopListening);
      // The boot may be waiting for a peer to connect.
      if (await hasBootStalled(node, booted, this.signal)) await this.connect(nodes);
      await booted;
    }
    await this.connect(nodes);
    await this.closeFence();
  }

  /** Closes the fence: a strict one after a grace period for clients that connect late. Call it after the application's first start. */
  async closeFence(): Promise<void> {
    if (this.fence.isClosed) return;
    if (this.fence.isStrict) await delay(bootGracePeriodMs);
    await this.fence.close();
  }

  /** Stops the application on all nodes and removes the files that it created. With `start` this is a restart. */
  async stop(): Promise<void> {
    for (const node of [...this.#nodes].reverse()) await node.stopApplication();
  }

  /** Halts the nodes, and keeps the scratch databases. */
  async haltNodes(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.stop()));
  }

  /** Runs `mix test` with only the seeds of its alias, in the `Mirror` of the project, against the scratch databases. */
  mixTest(options: MixTestOptions): Promise<{ status: number | null; output: string }> {
    // If the database setup failed, throw its error instead: it explains why Mix failed.
    return this.project.exclusively(() => this.#mixTest(options)).finally(() => this.isolated);
  }

  async #mixTest({
    args,
    fence = this.newFence(),
    temporary = this.temporaryDirectory(),
    beforeGuard,
    beforeStart,
    afterHelper,
    afterTests,
  }: MixTestOptions): Promise<{ status: number | null; output: string }> {
    const { project, run } = this;
    const waiting = await project.takeMix();
    const vm = waiting ?? startMix(run, project, 'mix test', ['netsplit.test']);
    waiting?.call(resume, {}).catch(() => {});
    const prepare = async () => {
      const applications = project.applications.map(({ name }) => name);
      await vm.call(isolateNodeRequest, { applications, root: project.compiledIn, cache: project.cache });
      await beforeGuard?.(vm);
      await fence.restrict(vm);
      await this.isolated;
      await this.isolation.guard(vm, 'mix test');
      await beforeStart?.(vm);
      await this.#copying;
      const chosen = typeof args === 'function' ? args() : args;
      await (chosen ? vm.call(setArguments, { arguments: chosen, seeds: planSeeds(project.aliases) }) : vm.stop());
    };
    const stages = {
      started: () => fence.enclose(project, 'a', vm, { temporary, tree: project.layout.mirror }),
      loaded: prepare,
      seeded: () => afterHelper?.(),
      tested: () => afterTests?.(vm),
    };
    const status = await new Promise<number | null>((resolve, reject) => {
      vm.on(mixPaused, async (stage) => {
        try {
          await stages[stage]();
          // The VM may exit before it replies.
          vm.call(resume, {}).catch(() => {});
        } catch (error) {
          reject(error);
        }
      });
      void vm.exited.then(resolve);
    }).finally(() => vm.stop());
    run.signal.throwIfAborted();
    // Sync the nodes' files with the mirror: a call that is replayed from a test may read a file that the test wrote.
    const updates = this.#workingCopies.map((copy) => copy.update(run, project));
    this.#copying = Promise.allSettled(updates);
    await Promise.all(updates).catch((error) => Promise.reject(diskError(error)));
    return { status, output: vm.output() };
  }

  /** Halts the nodes, drops the scratch databases and removes the temporary directory. */
  async close(): Promise<void> {
    await this.run.stop(new LabError('the lab is closed.'));
    await Promise.allSettled([this, ...this.#twins].flatMap((lab) => [lab.isolated, lab.#copying, ...lab.#previous.values()]));
    this.run.removeDirectory();
  }
}
