/** Learns the application's normal behaviour from the control run, and from clusters before their first fault. */
import type { DrillEvent, DrillHistory, Label, MembershipView, NodeReport, Pid, Process } from '../../history/drill';
import type { ClusterState, NameRecord } from './cluster-state';
import { allAnswered, applyEvent, emptyState, incrementalFold, isRole, liveHolders, liveProcesses, nodeOf } from './state';

export type Crash = Extract<NodeReport, { kind: 'crash' }>;

type ChildExit = Extract<NodeReport, { kind: 'child-exit' }>;

export interface Baseline {
  /**
   * The roles and long-lived names that the control node never released voluntarily, excluding those created by the setup or the workload.
   */
  readonly permanent: ReadonlyMap<string, NameRecord>;
  /** The names that any cluster has held. */
  readonly seenInCluster: ReadonlySet<string>;
  /**
   * The names that were released without a fault, as locks and jobs are. `transientModules` has their holders' modules, and those that held
   * a name only briefly on the control node.
   */
  readonly transientNames: ReadonlySet<string>;
  readonly transientModules: ReadonlySet<string>;
  /** Modules of which each node runs its own named processes. */
  readonly perNodeModules: ReadonlySet<string>;
  /**
   * Modules that run unregistered standby processes in a healthy cluster. Undefined if no sequentially booted cluster settled before its
   * setup.
   */
  readonly standbyModules: ReadonlySet<string> | undefined;
  /**
   * The user's modules that never hold a cluster-wide name, and run exactly one process both on a single node and across a whole cluster.
   */
  readonly singletons: ReadonlyMap<string, Process>;
  /**
   * The views that have had more than one member in some cluster, by `viewKey`. For Mnesia, Horde and `:ra`, that means they span nodes.
   */
  readonly sharedViews: ReadonlySet<string>;
  /** Those of `sharedViews` that needed no script for it. */
  readonly sharedWithoutScript: ReadonlySet<string>;
  /** Those of `sharedViews` that needed no setup for it either. */
  readonly sharedAtBoot: ReadonlySet<string>;
  /** The views that every node of a healthy cluster has, by `viewKey`. */
  readonly viewsOnEachNode: ReadonlySet<string>;
  readonly controlCrashes: readonly Crash[];
  readonly controlExits: readonly ChildExit[];
  /** The locations at which processes of the control run were blocked in a call, by `waitKey`. */
  readonly controlWaits: ReadonlySet<string>;
  /** The `always` invariants that were false at some look of the control run. */
  readonly controlBroken: ReadonlySet<string>;
  /** Whether the result of `observe` changes without a fault. */
  readonly observationDrifts: boolean;
}

/** The processes of a module, and how many of them hold a name on each node. */
interface ModuleProcesses {
  readonly process: Process;
  readonly pids: Pid[];
  readonly named: Map<Label, number>;
}

type ProcessesByModule = ReadonlyMap<string, ModuleProcesses>;

interface TimelineBaseline {
  readonly state: ClusterState;
  /** A snapshot from when the cluster first settled, before the setup and any fault. */
  formed: { readonly census: ProcessesByModule; readonly nodes: number; readonly views: readonly string[] } | undefined;
  afterSetup: ProcessesByModule | undefined;
  /** The modules of which a process has exited without a fault. */
  readonly shortLived: Set<string>;
  processes: ReadonlyMap<Pid, Process>;
  readonly sharedViews: Set<string>;
  readonly sharedWithoutScript: Set<string>;
  readonly sharedAtBoot: Set<string>;
  readonly crashes: Crash[];
  readonly exits: ChildExit[];
  readonly waits: Set<string>;
  readonly broken: Set<string>;
  drifts: boolean;
}

export const viewKey = ({ kind, name }: Pick<MembershipView, 'kind' | 'name'>): string => `${kind} ${name}`;
export const waitKey = ({ module, waits }: Process): string => `${module} ${waits?.place?.path}:${waits?.place?.line}`;

const timelineBaselineOf = incrementalFold<TimelineBaseline>(
  () => ({
    state: emptyState(),
    formed: undefined,
    afterSetup: undefined,
    shortLived: new Set(),
    processes: new Map(),
    sharedViews: new Set(),
    sharedWithoutScript: new Set(),
    sharedAtBoot: new Set(),
    crashes: [],
    exits: [],
    waits: new Set(),
    broken: new Set(),
    drifts: false,
  }),
  learnFrom,
);

function learnFrom(learned: TimelineBaseline, event: DrillEvent): void {
  const { state } = learned;
  applyEvent(state, event);
  if (event.type === 'look') {
    for (const view of Object.values(event.changed).flatMap(({ views }) => views))
      if (view.members.length > 1) learned.sharedViews.add(viewKey(view));
    if (!state.hasScriptBegun) for (const key of learned.sharedViews) learned.sharedWithoutScript.add(key);
    if (state.judgedAt.length === 0) for (const key of learned.sharedViews) learned.sharedAtBoot.add(key);
  }
  // Only nodes that were joined report this. A script can cut them before any look has seen them joined.
  if (event.type === 'report' && event.report.kind === 'mnesia-inconsistent')
    for (const view of state.lastLooks.get(event.node)?.views ?? []) if (view.kind === 'mnesia') learned.sharedViews.add(viewKey(view));
  if (state.fault) return;
  if (event.type === 'report' && event.report.kind === 'crash') learned.crashes.push(event.report);
  if (event.type === 'report' && event.report.kind === 'child-exit') learned.exits.push(event.report);
  if (!allAnswered(state)) return;
  if (event.type === 'look') learnFromLook(learned);
  // Do not learn process counts from `boot-together`, where a race may start the same process twice.
  if (event.type === 'judged' && event.settled && state.scenario !== 'boot-together') {
    if (state.setupAt === undefined)
      learned.formed ??= { census: groupProcessesByModule(state), nodes: state.looks.size, views: viewsOnEachNode(state) };
    else learned.afterSetup ??= groupProcessesByModule(state);
  }
}

function learnFromLook(learned: TimelineBaseline): void {
  const { state } = learned;
  const processes = liveProcesses(state);
  if (state.nodes.size === 1 || learned.formed) {
    for (const [pid, { module }] of learned.processes) if (!processes.has(pid)) learned.shortLived.add(module);
  }
  learned.processes = processes;
  // Forget calls that blocked only during startup. Otherwise they would count as normal, and hide a later hang at the same location.
  if (state.judgedAt.length === 0) learned.waits.clear();
  for (const process of processes.values()) if (process.waits) learned.waits.add(waitKey(process));
  for (const { broken, observed } of state.looks.values()) {
    for (const name of broken) learned.broken.add(name);
    if (state.scriptCalls.size === 0 && observed && 'digest' in observed && state.expected && 'digest' in state.expected)
      learned.drifts ||= observed.digest !== state.expected.digest;
  }
}

function viewsOnEachNode({ looks }: ClusterState): readonly string[] {
  const [first = [], ...others] = [...looks.values()].map(({ views }) => views.map(viewKey));
  return first.filter((key) => others.every((keys) => keys.includes(key)));
}

function groupProcessesByModule(state: ClusterState): ProcessesByModule {
  const holders = new Set([...liveHolders(state).values()].flat().map(({ pid }) => pid));
  const census = new Map<string, ModuleProcesses>();
  for (const [label, look] of state.looks) {
    for (const [pid, process] of Object.entries(look.processes)) {
      const entry: ModuleProcesses = census.get(process.module) ?? { process, pids: [], named: new Map() };
      entry.pids.push(pid);
      if (holders.has(pid)) entry.named.set(label, (entry.named.get(label) ?? 0) + 1);
      census.set(process.module, entry);
    }
  }
  return census;
}

/**
 * Whether the module has standbys: some node runs more of its unregistered processes than a node with a name holder does. Unregistered
 * processes that also run on the holder's node are assumed to be helpers.
 */
function hasStandby({ pids, named }: ModuleProcesses): boolean {
  const unnamedOn = (node: Label) => pids.filter((pid) => nodeOf(pid) === node).length - (named.get(node) ?? 0);
  const besideHolder = named.size > 0 ? Math.min(...[...named.keys()].map(unnamedOn)) : 0;
  return [...new Set(pids.map(nodeOf))].some((node) => unnamedOn(node) > besideHolder);
}

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, each) => total + each, 0);

/** Whether a name first appeared with the setup. */
export function isFromSetup({ setupAt, judgedAt }: ClusterState, { firstSeenAt }: NameRecord): boolean {
  if (setupAt === undefined) return false;
  const before = judgedAt.filter((at) => at <= setupAt).at(-1) ?? setupAt;
  return firstSeenAt > before && firstSeenAt <= (judgedAt.find((at) => at > setupAt) ?? Infinity);
}

/** Whether a name first appeared once the workload was running, so that a write may have started its holder on demand. */
export function isFromWorkload({ writes }: ClusterState, { firstSeenAt }: NameRecord): boolean {
  return firstSeenAt > (writes[0]?.since ?? Infinity);
}

export function baselineOf(history: DrillHistory): Baseline {
  const control = timelineBaselineOf(history.control);
  const timelines = [...(history.reference ? [history.reference] : []), ...history.clusters];
  const clusters = timelines.map(timelineBaselineOf);
  const all = [control, ...clusters];
  const alone = control.formed?.census ?? groupProcessesByModule(control.state);
  const formed = clusters.flatMap(({ formed }) => (formed && formed.nodes > 1 ? [formed] : []));
  const released = all.flatMap(({ state }) => [...state.names].filter(([, record]) => record.releasedWithoutFault && !isRole(record)));
  // Names that the control held only briefly make their modules transient too: a fault can stall such a holder until it looks permanent.
  const brief = [...control.state.names.values()].filter((record) => !record.isLasting && record.heldSince.size === 0 && !isRole(record));
  const modulesWhere = (holds: (entry: ModuleProcesses, module: string, nodes: number) => boolean) =>
    new Set(formed.flatMap(({ census, nodes }) => [...census].flatMap(([module, entry]) => (holds(entry, module, nodes) ? [module] : []))));
  const runsOnce = (census: ProcessesByModule | undefined, module: string) => !census || census.get(module)?.pids.length === 1;
  const namedModules = new Set(all.flatMap(({ state }) => [...state.names.values()].flatMap(modulesOf)));
  const isSingleton = (module: string) =>
    formed.length > 0 &&
    !namedModules.has(module) &&
    formed.every(({ census }) => runsOnce(census, module)) &&
    all.every(({ shortLived, afterSetup }) => !shortLived.has(module) && runsOnce(afterSetup, module));

  return {
    permanent: new Map(
      [...control.state.names].filter(
        ([, record]) =>
          (record.isLasting || isRole(record)) &&
          !record.releasedWithoutFault &&
          !isFromSetup(control.state, record) &&
          !isFromWorkload(control.state, record),
      ),
    ),
    seenInCluster: new Set(clusters.flatMap(({ state }) => [...state.names.keys()])),
    transientNames: new Set(released.map(([key]) => key)),
    transientModules: new Set([...released.map(([, record]) => record), ...brief].flatMap(modulesOf)),
    perNodeModules: modulesWhere(
      ({ named }, module, nodes) => named.size === nodes && sum(named.values()) >= nodes * sum(alone.get(module)?.named.values() ?? []),
    ),
    standbyModules: formed.length > 0 ? modulesWhere(hasStandby) : undefined,
    singletons: new Map(
      [...alone].flatMap(([module, { process, pids }]) =>
        process.place && pids.length === 1 && isSingleton(module) ? [[module, process]] : [],
      ),
    ),
    sharedViews: new Set(clusters.flatMap(({ sharedViews }) => [...sharedViews])),
    sharedWithoutScript: new Set(clusters.flatMap(({ sharedWithoutScript }) => [...sharedWithoutScript])),
    sharedAtBoot: new Set(clusters.flatMap(({ sharedAtBoot }) => [...sharedAtBoot])),
    viewsOnEachNode: new Set(formed.flatMap(({ views }) => views)),
    controlCrashes: control.crashes,
    controlExits: control.exits,
    controlWaits: control.waits,
    controlBroken: control.broken,
    observationDrifts: all.some(({ drifts }) => drifts),
  };
}

export function modulesOf({ holders }: NameRecord): readonly string[] {
  return [...holders.values()].flatMap((process) => process?.module ?? []);
}
