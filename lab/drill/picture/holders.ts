/** Who held each name or role over the life of a cluster. The names of one module share a track. */
import type { DrillEvent, Holder, Label, Look, Pid, Timeline } from '../history';
import { type Change, record, type Value } from './spans';

export interface Track {
  readonly module: string | undefined;
  readonly registry: Holder['registry'];
  readonly names: Name[];
  /** How many holders the names had in the whole cluster. */
  readonly summary: Change[];
  readonly byNode: Map<Label, Change[]>;
}

interface Name {
  readonly name: string;
  readonly track: Track;
  /** The live processes that have held it. */
  readonly known: Set<Pid>;
  holders: ReadonlySet<Pid>;
  /** The last ones to hold it. */
  last: ReadonlySet<Pid>;
}

const leaders: readonly Holder['registry'][] = ['role', 'oban', 'ra'];

export function titleOf({ names, module, registry }: Track): string {
  const name = names[0]?.name ?? '';
  if (names.length > 1) return module ?? name;
  return registry === 'oban' || registry === 'ra' ? `${name} leader` : name;
}

export function tracksOf({ events }: Timeline): readonly Track[] {
  const looks = new Map<Label, Look>();
  const tracks = new Map<string, Track>();
  const names = new Map<string, Name>();
  const finished = new Set<Pid>();
  const processOf = (pid: Pid) => looks.get(nodeOf(pid))?.processes[pid];

  function nameOf({ registry, name, pid }: Holder): Name {
    const key = `${registry} ${name}`;
    const known = names.get(key);
    if (known) return known;
    const module = leaders.includes(registry) ? undefined : processOf(pid)?.module;
    const trackKey = module === undefined ? key : `${registry}/${module}`;
    const track: Track = tracks.get(trackKey) ?? { module, registry, names: [], summary: [], byNode: new Map() };
    const created: Name = { name, track, known: new Set(), holders: new Set(), last: new Set() };
    track.names.push(created);
    tracks.set(trackKey, track);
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
    for (const track of tracks.values()) note(track, event.at, holding, finished);
  }
  return [...tracks.values()];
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

function note(track: Track, at: number, holding: ReadonlySet<Pid>, finished: ReadonlySet<Pid>): void {
  const counts = new Map<Label, Record<'holds' | 'shares' | 'twin', number>>();
  const count = (pid: Pid, kind: 'holds' | 'shares' | 'twin'): void => {
    const own = counts.get(nodeOf(pid)) ?? { holds: 0, shares: 0, twin: 0 };
    own[kind]++;
    counts.set(nodeOf(pid), own);
  };
  for (const { holders, known } of track.names) {
    for (const pid of holders) count(pid, holders.size > 1 ? 'shares' : 'holds');
    for (const pid of known) if (!holding.has(pid)) count(pid, 'twin');
  }
  for (const node of new Set([...track.byNode.keys(), ...counts.keys()])) {
    const changes = track.byNode.get(node) ?? [];
    const own = counts.get(node);
    track.byNode.set(node, changes);
    record(changes, at, own && valueOnNode(track, own));
  }
  const live = track.names.filter(({ holders, last }) => holders.size > 0 || ![...last].every((pid) => finished.has(pid)));
  record(track.summary, at, live.length > 0 ? summaryOf(track, live) : undefined);
}

function valueOnNode(track: Track, { holds, shares, twin }: Record<'holds' | 'shares' | 'twin', number>): Value {
  const kind = shares > 0 ? 'shares' : twin > 0 ? 'twin' : 'holds';
  if (track.names.length === 1) {
    const label = kind === 'twin' ? 'no name: runs on without it' : titleOf(track);
    return {
      kind,
      label,
      detail: { holds: 'holds it', shares: 'holds it, and so does another node', twin: 'runs on without its name' }[kind],
    };
  }
  const all = `${holds + shares} ${holds + shares === 1 ? 'name' : 'names'}`;
  return { kind, label: { holds: all, shares: `${all}: ${shares} also held elsewhere`, twin: `${twin} unnamed: ${all} held` }[kind] };
}

function summaryOf(track: Track, live: readonly Name[]): Value {
  const many = live.filter(({ holders }) => holders.size > 1);
  const none = live.filter(({ holders }) => holders.size === 0).length;
  if (many.length === 0 && none === 0) return { kind: 'one' };
  const kind = none > many.length ? 'none' : 'many';
  if (track.names.length === 1) {
    const holders = [...(many[0]?.holders ?? [])].map(nodeOf).sort();
    return { kind, label: kind === 'none' ? 'no holder' : `${holders.length} at once: ${holders.join(', ')}` };
  }
  const parts = [
    ...(none > 0 ? [`no holder: ${none} of ${live.length} names`] : []),
    ...(many.length > 0 ? [`held twice: ${many.length} of ${live.length} names`] : []),
  ];
  return { kind, label: (kind === 'none' ? parts : parts.reverse()).join('; ') };
}
