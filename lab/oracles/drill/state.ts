/** Folds the events of a timeline into the state of its cluster. */
import {
  consoleLabel,
  type DrillEvent,
  type EventOf,
  type Holder,
  type Label,
  type Look,
  type Pid,
  type Process,
  type Timeline,
} from '../../history/drill';
import { scriptStartStep } from '../../history/script';
import { updateCallRecords } from './call-records';
import type { ClusterState } from './cluster-state';
import { recordHolderExit, updateNameRecords } from './name-records';

export function emptyState(): ClusterState {
  return {
    at: 0,
    scenario: undefined,
    nodes: new Map(),
    versions: new Map(),
    links: { state: 'open', sides: [] },
    clocks: new Map(),
    lastLooks: new Map(),
    earlierLooks: new Map(),
    looks: new Map(),
    lookedSince: 0,
    fault: undefined,
    judgedAt: [],
    unsettledAt: 0,
    failedCalls: new Map(),
    calls: new Map(),
    setupAt: undefined,
    expected: undefined,
    hasScriptBegun: false,
    scriptCalls: new Set(),
    writes: [],
    names: new Map(),
    exits: new Map(),
    observedWith: new Map(),
    gaveUpAt: new Map(),
  };
}

/** Changes `state` in place. */
export function applyEvent(state: ClusterState, event: DrillEvent): void {
  state.at = event.at;
  if (isFault(state, event)) state.fault = event;
  if (event === state.fault && state.unsettledAt <= (state.judgedAt.at(-1) ?? 0)) state.unsettledAt = event.at;
  updateCallRecords(state, event);
  switch (event.type) {
    case 'scenario':
      state.scenario = event.scenario;
      break;
    case 'node':
      state.nodes.set(event.node, event.state);
      if (event.version) state.versions.set(event.node, event.version);
      if (event.state !== 'up') state.looks.delete(event.node);
      if (event.state !== 'up' && event.state !== 'frozen') state.failedCalls.delete(event.node);
      break;
    case 'links':
      state.links = event;
      break;
    case 'clock':
      if (event.offsetMs === 0) state.clocks.delete(event.node);
      else state.clocks.set(event.node, event.offsetMs);
      break;
    case 'look':
      applyLook(state, event);
      break;
    case 'report':
      if (event.report.kind === 'holder-down') recordHolderExit(state, event.node, event.report.pid, event.report.reason);
      if (event.report.kind === 'supervisor-gave-up') state.gaveUpAt.set(event.node, event.at);
      break;
    case 'setup':
      state.setupAt = event.at;
      break;
    case 'expected':
      state.expected = event.observed;
      break;
    case 'step':
      state.hasScriptBegun ||= event.text === scriptStartStep;
      break;
    case 'script-call':
      state.scriptCalls.add(event.text);
      break;
    case 'write':
      state.writes.push(event);
      break;
    case 'calls': {
      const others = state.failedCalls.get(event.node)?.filter(({ call }) => !event.outcomes.some((each) => each.call === call)) ?? [];
      state.failedCalls.set(event.node, [...others, ...event.outcomes.filter(({ error }) => error !== undefined)]);
      break;
    }
    case 'judged':
      state.judgedAt.push(event.at);
      for (const [label, now] of state.nodes) if (now === 'up') state.observedWith.set(label, [...state.looks.values()][0]?.observed);
      break;
  }
}

function isFault(state: ClusterState, event: DrillEvent): event is NonNullable<ClusterState['fault']> {
  if (event.type === 'database' || event.type === 'migrated') return true;
  if (event.type === 'links') return event.state !== state.links.state || event.silentLinks?.length !== state.links.silentLinks?.length;
  if (event.type === 'clock') return event.offsetMs !== (state.clocks.get(event.node) ?? 0);
  if (event.type !== 'node') return false;
  if (event.state === 'booting') return event.node === consoleLabel || state.judgedAt.length > 0;
  if (event.state === 'up') return event.node === consoleLabel || state.nodes.get(event.node) === 'frozen';
  return ['frozen', 'stopping', 'stopped', 'killed'].includes(event.state);
}

function applyLook(state: ClusterState, { since, answered, changed }: EventOf<'look'>): void {
  for (const [label, look] of state.lastLooks) if (answered.includes(label)) state.earlierLooks.set(label, look);
  for (const [label, look] of Object.entries(changed)) state.lastLooks.set(label, look);
  state.lookedSince = since;
  state.looks.clear();
  for (const label of upNodes(state)) {
    const look = state.lastLooks.get(label);
    if (look && answered.includes(label)) state.looks.set(label, look);
  }
  updateNameRecords(state, liveHolders(state), liveProcesses(state));
}

/** Yields each event with the state after it. The same state object is mutated throughout. */
export function* replay({ events }: Timeline): Generator<readonly [DrillEvent, ClusterState]> {
  const state = emptyState();
  for (const event of events) {
    applyEvent(state, event);
    yield [event, state];
  }
}

/** Returns a fold over a timeline that, when the timeline has grown since the last call, reads only the new events. */
export function incrementalFold<T>(create: () => T, step: (folded: T, event: DrillEvent) => void): (timeline: Timeline) => T {
  const cache = new WeakMap<DrillEvent, { folded: T; read: number; last: DrillEvent | undefined }>();
  return ({ events }) => {
    const [first] = events;
    if (!first) return create();
    const cached = cache.get(first);
    const { folded, read } = cached && events[cached.read - 1] === cached.last ? cached : { folded: create(), read: 0 };
    for (const event of events.slice(read)) step(folded, event);
    cache.set(first, { folded, read: events.length, last: events.at(-1) });
    return folded;
  };
}

/** Returns the state after the last event. The object is cached, and a later call mutates it if the timeline has grown. */
export const stateOf = incrementalFold(emptyState, applyEvent);

/** Returns the nodes in state `up`, except the console, sorted. */
export function upNodes(state: ClusterState): readonly Label[] {
  return [...state.nodes].flatMap(([label, now]) => (now === 'up' && label !== consoleLabel ? [label] : [])).sort();
}

/** Whether every running node answered the last look. Only then does absence from all looks prove that something is gone. */
export function allAnswered(state: ClusterState): boolean {
  return state.looks.size > 0 && state.looks.size === upNodes(state).length;
}

export function nodeOf(pid: Pid): Label {
  return pid.split('/', 1)[0] ?? pid;
}

export function nameKey({ registry, name }: Pick<Holder, 'registry' | 'name'>): string {
  return `${registry} ${name}`;
}

/** Whether this is a role or leadership, which only its holder's node lists, rather than a registered name. */
export function isRole({ registry }: Pick<Holder, 'registry'>): boolean {
  return registry === 'role' || registry === 'oban' || registry === 'ra';
}

interface LiveIndex {
  readonly looks: readonly Look[];
  readonly processes: ReadonlyMap<Pid, Process>;
  readonly holders: ReadonlyMap<string, readonly Holder[]>;
}

/** Caches the live processes and holders, since most looks are unchanged and a cluster may have thousands of names. */
const liveIndexCache = new WeakMap<ClusterState, LiveIndex>();

function liveIndexOf(state: ClusterState): LiveIndex {
  const looks = [...state.looks.values()];
  const last = liveIndexCache.get(state);
  if (last?.looks.length === looks.length && looks.every((look, index) => look === last.looks[index])) return last;
  const processes = new Map(looks.flatMap((look) => Object.entries(look.processes)));
  const holders = new Map<string, Holder[]>();
  for (const holder of looks.flatMap((look) => look.names)) {
    if (!isRole(holder) && !processes.has(holder.pid)) continue;
    const known = holders.get(nameKey(holder)) ?? [];
    if (!known.some(({ pid }) => pid === holder.pid)) holders.set(nameKey(holder), [...known, holder]);
  }
  const live = { looks, processes, holders };
  liveIndexCache.set(state, live);
  return live;
}

export function liveProcesses(state: ClusterState): ReadonlyMap<Pid, Process> {
  return liveIndexOf(state).processes;
}

/** The different live holders of each name at the last look, by `nameKey`. */
export function liveHolders(state: ClusterState): ReadonlyMap<string, readonly Holder[]> {
  return liveIndexOf(state).holders;
}
