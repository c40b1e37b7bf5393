/** Builds the tracks that show which node held each name or role over time. Names held by the same module share a track. */

import { countWithNoun, truncateLine } from '../../../core/text/words';
import type { Label, Look, Pid, Process, Timeline } from '../../history/drill';
import type { Baseline } from '../../oracles/drill/baseline';
import type { ClusterState } from '../../oracles/drill/cluster-state';
import { containsNodeName, subjectOf } from '../../oracles/drill/names';
import type { Problem } from '../../oracles/drill/problem';
import { isRole, liveHolders, liveProcesses, nodeOf, replay } from '../../oracles/drill/state';
import { recordChange, recordOnNodes, type SpanValue, type Track } from './spans';

interface NameGroup extends Pick<Track, 'summary' | 'byNode'> {
  readonly module: string | undefined;
  readonly names: TrackedName[];
}

/** A registered name, a role, or an unregistered module that runs once per cluster. */
interface TrackedName {
  readonly key: string;
  readonly title: string;
  /** The `subject` that oracles use for this name in their problems. */
  readonly subject: string;
  holders: readonly Pid[];
  /** Former holders that keep running without any name. Excludes standbys, and holders of short-lived names such as locks. */
  twins: readonly Pid[];
  /** Whether having no holder is expected, e.g. because the process finished its work. */
  isRetired: boolean;
}

const holderProblemKinds: readonly Problem['kind'][] = [
  'overlap',
  'two-holders',
  'twin',
  'runs-twice',
  'no-holder',
  'no-leader',
  'runs-nowhere',
];

function titleOf({ names, module }: NameGroup): string {
  return (names.length > 1 ? module : names[0]?.title) ?? '';
}

export function holderTracksOf(timeline: Timeline, baseline: Baseline): readonly Track[] {
  // Unlike the oracles, keep the last look of a frozen or slow node, since it still holds its names.
  const looks = new Map<Label, Look>();
  const groups = new Map<string, NameGroup>();
  const names = new Map<string, TrackedName>();

  function add(name: Pick<TrackedName, 'key' | 'title' | 'subject'>, module?: string): void {
    const group: NameGroup = groups.get(module ?? name.key) ?? { module, names: [], summary: [], byNode: new Map() };
    const created = { ...name, holders: [], twins: [], isRetired: false };
    group.names.push(created);
    groups.set(module ?? name.key, group);
    names.set(name.key, created);
  }

  for (const [event, state] of replay(timeline)) {
    if (event.type === 'look' && Object.keys(event.changed).length > 0) {
      for (const [node, look] of Object.entries(event.changed)) if (isRunning(state, node)) looks.set(node, look);
    } else if (event.type !== 'node' || isRunning(state, event.node) || !looks.delete(event.node)) continue;
    const processes = liveProcesses({ ...state, looks });
    const held = new Map<string, readonly Pid[]>();
    for (const [key, holders] of liveHolders({ ...state, looks })) {
      const [first] = holders;
      if (!first) continue;
      held.set(
        key,
        holders.map(({ pid }) => pid),
      );
      const title = isRole(first) && first.registry !== 'role' ? `${first.name} leader` : first.name;
      if (!names.has(key)) add({ key, title, subject: subjectOf(first) }, processes.get(first.pid)?.module);
    }
    for (const [pid, { module }] of processes) {
      if (!baseline.singletons.has(module)) continue;
      held.set(module, [...(held.get(module) ?? []), pid]);
      if (!names.has(module)) add({ key: module, title: module, subject: module });
    }
    const holding = new Set([...held.values()].flat());
    for (const name of names.values()) {
      name.holders = held.get(name.key) ?? [];
      Object.assign(
        name,
        formerHolderStatus(name, state, baseline, (pid) => (holding.has(pid) ? undefined : processes.get(pid))),
      );
    }
    for (const group of groups.values()) recordGroupState(group, event.at);
  }
  return [...groups.values()].map((group) => {
    const isNamed = ({ subject }: Problem) => group.names.some((name) => name.subject === subject);
    return {
      title: titleOf(group),
      isAbout: (problem) => holderProblemKinds.includes(problem.kind) && isNamed(problem),
      isNear: (problem) => (problem.module !== undefined && problem.module === group.module) || isNamed(problem),
      names: group.names.length,
      summary: group.summary,
      byNode: group.byNode,
    };
  });
}

function isRunning({ nodes }: ClusterState, node: Label): boolean {
  return ['up', 'frozen', 'stopping'].includes(nodes.get(node) ?? '');
}

/**
 * Computes `twins` and `isRetired`. Locks and jobs release their names by design, and standbys run without one, so none of them is a twin.
 * `unnamed` returns a pid's process if it is alive and holds no name.
 */
function formerHolderStatus(
  { key, title }: TrackedName,
  state: ClusterState,
  baseline: Baseline,
  unnamed: (pid: Pid) => Process | undefined,
): Pick<TrackedName, 'twins' | 'isRetired'> {
  const known = state.names.get(key);
  if (!known || baseline.transientNames.has(key) || !(known.isLasting || isRole(known)))
    return { twins: [], isRetired: known !== undefined };
  const twins = [...known.holders.keys()].filter((pid) => {
    const process = unnamed(pid);
    return process !== undefined && !baseline.standbyModules?.has(process.module);
  });
  return { twins, isRetired: containsNodeName(title) || known.last.some((pid) => known.exits.get(pid)?.finished) };
}

function recordGroupState(group: NameGroup, at: number): void {
  const counts = new Map<Label, Record<'holds' | 'shares' | 'twin', number>>();
  const count = (pid: Pid, kind: 'holds' | 'shares' | 'twin'): void => {
    const own = counts.get(nodeOf(pid)) ?? { holds: 0, shares: 0, twin: 0 };
    own[kind]++;
    counts.set(nodeOf(pid), own);
  };
  for (const { holders, twins } of group.names) {
    for (const pid of holders) count(pid, holders.length > 1 ? 'shares' : 'holds');
    for (const pid of twins) count(pid, 'twin');
  }
  recordOnNodes(group.byNode, at, new Map([...counts].map(([node, own]) => [node, valueOnNode(group, node, own)])));
  const live = group.names.filter(({ holders, isRetired }) => holders.length > 0 || !isRetired);
  recordChange(group.summary, at, live.length > 0 ? summaryOf(group, live) : undefined);
}

function valueOnNode(group: NameGroup, node: Label, { holds, shares, twin }: Record<'holds' | 'shares' | 'twin', number>): SpanValue {
  const kind = shares > 0 ? 'shares' : twin > 0 ? 'twin' : 'holds';
  const [only, second] = group.names;
  if (only && !second) {
    const title = truncateLine(titleOf(group), 40);
    if (kind === 'holds') return { kind, label: title, detail: 'holds it' };
    if (kind === 'twin') return { kind, label: 'runs on without its name', short: 'unnamed' };
    const others = only.holders.map(nodeOf).filter((other) => other !== node);
    const short = others.length > 0 ? `also on ${others.sort().join(', ')}` : 'twice';
    return { kind, label: `${title}, ${short}`, short };
  }
  const count = holds + shares;
  const all = countWithNoun(count, 'name');
  if (kind === 'holds') return { kind, label: all, short: String(count) };
  const short = kind === 'shares' ? `${shares} held twice` : `${twin} unnamed`;
  return { kind, label: `${all}, ${short}`, short };
}

function summaryOf(group: NameGroup, live: readonly TrackedName[]): SpanValue {
  const many = live.filter(({ holders }) => holders.length > 1);
  const none = live.filter(({ holders }) => holders.length === 0).length;
  if (many.length === 0 && none === 0) return { kind: 'one' };
  const kind = none > many.length ? 'none' : 'many';
  if (group.names.length === 1) {
    const holders = (many[0]?.holders ?? []).map(nodeOf).sort();
    const short = `${holders.length} at once`;
    return kind === 'none' ? { kind, label: 'no holder' } : { kind, label: `${short}: ${holders.join(', ')}`, short };
  }
  const parts = [
    ...(none > 0 ? [`${none} of ${live.length} without a holder`] : []),
    ...(many.length > 0 ? [`${many.length} of ${live.length} held twice`] : []),
  ];
  return { kind, label: parts.join(', '), short: `${Math.max(none, many.length)} of ${live.length}` };
}
