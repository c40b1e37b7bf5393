/** One node of the user's application: boot, peers, start and stop. */
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Command, killGroup } from './child';
import { clusterSizeOf } from './cluster-size';
import { configurationError, nodeNamesError, startError, startTimeoutError } from './explain';
import type { Fence } from './fence';
import { layoutEnvOf } from './layout';
import { watchUncopiedPaths } from './notices';
import { stripTreePrefix } from './paths';
import type { Project } from './project';
import { type Event, event, type NoArgument, type Request, request } from './protocol';
import type { Run } from './run';
import { isUserError, noBusyWaitFlags, TimeoutError, type Vm } from './vm';
import { WorkingCopy } from './working-copy';

interface LoadArguments {
  readonly paths: readonly string[];
  readonly applications: readonly string[];
  readonly root: string;
  readonly config: string;
  readonly projectFile: Project['projectFile'];
  readonly declared: NonNullable<Project['aliases']['projects'][number]['dependencies']>;
  readonly cache: string;
}

const load = request<LoadArguments, null>('Netsplit.Node', 'load');
export const start = request<NoArgument, null>('Netsplit.Node', 'start');
const stop = request<NoArgument, null>('Netsplit.Node', 'stop');
const filesRemoved = request<NoArgument, null>('Netsplit.Node', 'files_removed');
const evaluate = request<{ code: string }, string>('Netsplit.Node', 'eval');
const listeningPort = request<NoArgument, number>('Netsplit.Cluster', 'port');
export const setPeersRequest = request<{ ports: ReadonlyMap<string, number | null> }, null>('Netsplit.Cluster', 'introduce');
const connect = request<NoArgument, null>('Netsplit.Cluster', 'connect');
export const listUnknownNodes = request<NoArgument, readonly string[]>('Netsplit.Cluster', 'strangers');
const listSubprocesses = request<NoArgument, readonly number[]>('Netsplit.Control', 'programs');
export const discoveryStarted = event<null>('discovery_started');

export const startTimeoutMs = 60_000;

/** `+P` is low because `Process.list/0` takes time in proportion to the process limit. */
const emulatorFlags = `+S 2:2 +SDio 2 ${noBusyWaitFlags} +P 32768 +Q 8192 +fnu +Bi -noinput`.split(' ');
const distributionFlags = '-start_epmd false -epmd_module Elixir.Netsplit.Epmd -kernel inet_dist_use_interface {127,0,0,1}'.split(' ');

export interface Identity {
  readonly name: string;
  readonly cookie: string;
  readonly clusterSize: number;
  /** The node names of the initial cluster, for a configuration that lists its members. */
  readonly members?: readonly string[];
}

/**
 * Returns a working copy (`given`, or a new one), the command that starts a VM in it, and a function that loads the application. Without
 * `identity` the VM is not distributed.
 */
export async function prepareVm(
  run: Run,
  project: Project,
  label: string,
  flags: readonly string[],
  identity?: Identity,
  given?: WorkingCopy,
) {
  const copy = given ?? (await WorkingCopy.create(run, project));
  const { layout, toolchain } = project;
  const inCopy = (file: string) => copy.tree + stripTreePrefix(layout.mirror, file);
  const cookieFile = path.join(copy.home, 'cookie');
  if (identity && !existsSync(cookieFile)) writeFileSync(cookieFile, identity.cookie, { mode: 0o400 });
  const naming = identity
    ? [/@.*\./.test(identity.name) ? '-name' : '-sname', identity.name, '-nocookie', '-netsplit_cookie', cookieFile, ...distributionFlags]
    : [];
  const command: Command = {
    program: toolchain.erl,
    args: [
      ...emulatorFlags,
      ...flags,
      ...naming,
      '-boot',
      'no_dot_erlang',
      '-pa',
      toolchain.agent,
      '-s',
      'Elixir.Netsplit.Control',
      'start',
    ],
    cwd: inCopy(project.root),
    trees: [copy.tree, layout.mirror, ...(layout.sibling ? [layout.sibling] : [])],
    env: {
      ...run.env,
      ...layoutEnvOf(layout, copy.tree),
      // Unset these variables: they may hold the node name and cookie of a real cluster.
      ERL_FLAGS: undefined,
      ERL_AFLAGS: undefined,
      ERL_ZFLAGS: undefined,
      ERL_LIBS: [toolchain.libraries, run.env.ERL_LIBS].filter(Boolean).join(path.delimiter),
      ERL_CRASH_DUMP_SECONDS: '0',
      TMPDIR: copy.temporary,
      MIX_ENV: project.mixEnv,
      MIX_BUILD_PATH: project.build,
      PORT: '0',
      CLUSTER_SIZE: clusterSizeOf(run, identity?.clusterSize ?? 1),
      NETSPLIT_NODE: label,
      NETSPLIT_NODES: identity?.members?.join(','),
    },
  };
  const sources: LoadArguments = {
    paths: [project.consolidated, ...project.applications.map(({ ebin }) => inCopy(ebin)), ...project.dependencies],
    applications: project.applications.map(({ name }) => name),
    root: project.compiledIn,
    config: inCopy(project.config),
    projectFile: project.projectFile,
    declared: project.aliases.projects.flatMap(({ dependencies = [] }) => dependencies),
    cache: project.cache,
  };
  /** Loads the code and the configuration, and starts no application. */
  const loadInto = (vm: Vm) => {
    watchUncopiedPaths(run, project.root, vm);
    return vm.call(load, sources).catch((error) => Promise.reject(isUserError(error) ? configurationError(error.withFrames) : error));
  };
  return { copy, command, loadInto };
}

/** A node's working copy, the command that starts its VM, and the function that loads the application. */
export type PreparedVm = Awaited<ReturnType<typeof prepareVm>>;

export class LabNode {
  /** Whether the application may be running. True from the beginning of `startApplication`, even if that fails, until it is stopped. */
  #isRunning = false;

  private constructor(
    /** `a`, `b`, … */
    readonly label: string,
    /** The Erlang node name. */
    readonly name: string,
    /** The node's distribution port on 127.0.0.1. */
    readonly port: number,
    readonly vm: Vm,
    private readonly copy: WorkingCopy,
    private readonly mixEnv: string,
  ) {}

  static async boot(
    run: Run,
    project: Project,
    label: string,
    name: string,
    { copy, command, loadInto }: PreparedVm,
    fence: Fence,
  ): Promise<LabNode> {
    const vm = run.startVm(`node ${label}`, command);
    await fence.enclose(project, label, vm, copy);
    await fence.restrict(vm);
    await loadInto(vm);
    return new LabNode(label, name, await vm.call(listeningPort, {}), vm, copy, project.mixEnv);
  }

  call<Argument, Reply>(what: Request<Argument, Reply>, argument: Argument, timeoutMs?: number): Promise<Reply> {
    return this.vm.call(what, argument, timeoutMs);
  }

  on<Data>(what: Event<Data>, listener: (data: Data) => void): () => void {
    return this.vm.on(what, listener);
  }

  /** Evaluates Elixir code and returns the inspected result. */
  eval(code: string): Promise<string> {
    return this.call(evaluate, { code });
  }

  /** Sets the nodes that this one can reach, and drops its connections to others. A peer without a port is known, but down. */
  async introduce(peers: readonly { readonly name: string; readonly port: number | null }[]): Promise<void> {
    await this.call(setPeersRequest, { ports: new Map(peers.map(({ name, port }) => [name, port])) });
  }

  /** Connects to the peers set by `introduce`, and waits for `:global` to sync. */
  async connect(): Promise<void> {
    await this.call(connect, {});
  }

  /** `isAlone` means that no other node runs the application. It only affects the error message. */
  async startApplication(isAlone: boolean): Promise<void> {
    this.#isRunning = true;
    const failure = await this.call(start, {}, startTimeoutMs).catch((error: Error) => error);
    if (failure && !(isUserError(failure) || failure instanceof TimeoutError)) throw failure;
    const names = await this.call(listUnknownNodes, {});
    if (names.length > 0) throw nodeNamesError(names);
    if (isUserError(failure)) throw startError(failure.withFrames, this.vm.output(), this.label, isAlone, this.mixEnv);
    if (failure) throw startTimeoutError(this.vm.output(), this.label, startTimeoutMs);
  }

  /** Stops the application and its dependencies, restores their environment, and removes the files that they created. */
  async stopApplication(): Promise<void> {
    if (!this.#isRunning) return;
    await this.call(stop, {}, startTimeoutMs);
    this.#isRunning = false;
    this.copy.removeNewFiles();
    await this.call(filesRemoved, {});
  }

  /** Ends the VM from outside, and then the programs that it started. `SIGTERM` stops its applications first, as in a release. */
  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.#isRunning = false;
    const groups = await this.call(listSubprocesses, {}, 5000).catch(() => []);
    this.vm.signal(signal);
    await this.vm.exited;
    groups.forEach(killGroup);
  }

  /** Halts the VM. */
  stop(): Promise<void> {
    this.#isRunning = false;
    return this.vm.stop();
  }
}
