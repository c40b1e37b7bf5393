/** Who held each name or role over the life of a cluster. The names of one module share a track. */
import type { DrillEvent, Holder, Label, Look, Pid, Timeline } from '../history';
import { brief, record, recordOnNodes, type Track, type Value } from './spans';

interface Group extends Pick<Track, 'summary' | 'byNode'> {
  readonly module: string | undefined;
  readonly registry: Holder['registry'];
  readonly names: Name[];
}

interface Name {
  readonly name: string;
  /** The live processes that have held it. */
  readonly known: Set<Pid>;
  holders: ReadonlySet<Pid>;
  /** The last ones to hold it. */
  last: ReadonlySet<Pid>;
}

const leaders: readonly Holder['registry'][] = ['role', 'oban', 'ra'];

function titleOf({ names, module, registry }: Group): string {
  const name = names[0]?.name ?? '';
  if (names.length > 1) return module ?? name;
  return registry === 'oban' || registry === 'ra' ? `${name} leader` : name;
}

export function holdersOf({ events }: Timeline): readonly Track[] {
  const looks = new Map<Label, Look>();
  const groups = new Map<string, Group>();
  const names = new Map<string, Name>();
  const finished = new Set<Pid>();
  const processOf = (pid: Pid) => looks.get(nodeOf(pid))?.processes[pid];

  function nameOf({ registry, name, pid }: Holder): Name {
    const key = `${registry} ${name}`;
    const known = names.get(key);
    if (known) return known;
    const module = leaders.includes(registry) ? undefined : processOf(pid)?.module;
    const groupKey = module === undefined ? key : `${registry}/${module}`;
    const group: Group = groups.get(groupKey) ?? { module, registry, names: [], summary: [], byNode: new Map() };
    const created: Name = { name, known: new Set(), holders: new Set(), last: new Set() };
    group.names.push(created);
    groups.set(groupKey, group);
    names.set(key, created);
    return created;
  }

  for (const event of events) {
    if (!apply(event, looks, finished)) continue;
    const held = new Map<Name, Set<Pid>>();
    for (const [node, look] of looks) {
      for (const holder of look.names) {
        const isLeader = leaders.includes(holder.registry);
        if (!isLeader && !processOf(holder.pid)) continue;
        const name = nameOf(holder);
        held.set(name, (held.get(name) ?? new Set()).add(isLeader ? node : holder.pid));
      }
    }
    const holding = new Set([...held.values()].flatMap((pids) => [...pids]));
    for (const name of names.values()) {
      name.holders = held.get(name) ?? new Set();
      if (name.holders.size > 0) name.last = name.holders;
      for (const pid of name.holders) name.known.add(pid);
      for (const pid of name.known) if (!processOf(pid)) name.known.delete(pid);
    }
    for (const group of groups.values()) note(group, event.at, holding, finished);
  }
  return [...groups.values()].map((group) => ({
    title: titleOf(group),
    words: [...(group.module ? [group.module] : []), ...group.names.map(({ name }) => name)],
    names: group.names.length,
    summary: group.summary,
    byNode: group.byNode,
  }));
}

/** Returns whether the holders may have changed. A frozen node keeps what it held. */
function apply(event: DrillEvent, looks: Map<Label, Look>, finished: Set<Pid>): boolean {
  if (event.type === 'node') return !['up', 'frozen', 'stopping'].includes(event.state) && looks.delete(event.node);
  if (event.type === 'report' && event.report.kind === 'holder-down' && event.report.reason === ':normal') {
    finished.add(event.report.pid);
    return true;
  }
  if (event.type !== 'look') return false;
  const changed = Object.entries(event.changed);
  for (const [node, look] of changed) looks.set(node, look);
  return changed.length > 0;
}

function nodeOf(pid: Pid): Label {
  return pid.split('/', 1)[0] ?? pid;
}

function note(group: Group, at: number, holding: ReadonlySet<Pid>, finished: ReadonlySet<Pid>): void {
  const counts = new Map<Label, Record<'holds' | 'shares' | 'twin', number>>();
  const count = (pid: Pid, kind: 'holds' | 'shares' | 'twin'): void => {
    const own = counts.get(nodeOf(pid)) ?? { holds: 0, shares: 0, twin: 0 };
    own[kind]++;
    counts.set(nodeOf(pid), own);
  };
  for (const { holders, known } of group.names) {
    for (const pid of holders) count(pid, holders.size > 1 ? 'shares' : 'holds');
    for (const pid of known) if (!holding.has(pid)) count(pid, 'twin');
  }
  recordOnNodes(group.byNode, at, new Map([...counts].map(([node, own]) => [node, valueOnNode(group, node, own)])));
  const live = group.names.filter(({ holders, last }) => holders.size > 0 || ![...last].every((pid) => finished.has(pid)));
  record(group.summary, at, live.length > 0 ? summaryOf(group, live) : undefined);
}

function valueOnNode(group: Group, node: Label, { holds, shares, twin }: Record<'holds' | 'shares' | 'twin', number>): Value {
  const kind = shares > 0 ? 'shares' : twin > 0 ? 'twin' : 'holds';
  const [only, second] = group.names;
  if (only && !second) {
    const title = brief(titleOf(group), 40);
    if (kind === 'holds') return { kind, label: title, detail: 'holds it' };
    if (kind === 'twin') return { kind, label: 'runs on without its name', short: 'unnamed' };
    const others = [...only.holders].map(nodeOf).filter((other) => other !== node);
    const short = others.length > 0 ? `also on ${others.sort().join(', ')}` : 'twice';
    return { kind, label: `${title}, ${short}`, short };
  }
  const count = holds + shares;
  const all = `${count} ${count === 1 ? 'name' : 'names'}`;
  if (kind === 'holds') return { kind, label: all, short: String(count) };
  const short = kind === 'shares' ? `${shares} held twice` : `${twin} unnamed`;
  return { kind, label: `${all}, ${short}`, short };
}

function summaryOf(group: Group, live: readonly Name[]): Value {
  const many = live.filter(({ holders }) => holders.size > 1);
  const none = live.filter(({ holders }) => holders.size === 0).length;
  if (many.length === 0 && none === 0) return { kind: 'one' };
  const kind = none > many.length ? 'none' : 'many';
  if (group.names.length === 1) {
    const holders = [...(many[0]?.holders ?? [])].map(nodeOf).sort();
    const short = `${holders.length} at once`;
    return kind === 'none' ? { kind, label: 'no holder' } : { kind, label: `${short}: ${holders.join(', ')}`, short };
  }
  const parts = [
    ...(none > 0 ? [`${none} of ${live.length} without a holder`] : []),
    ...(many.length > 0 ? [`${many.length} of ${live.length} held twice`] : []),
  ];
  return { kind, label: parts.join(', '), short: `${Math.max(none, many.length)} of ${live.length}` };
}
