/** Who has held each cluster-wide name in a cluster, and how those processes exited. */
import type { Holder, Label, Pid, Process } from '../../history/drill';
import type { ClusterState, NameRecord } from './cluster-state';

export function noteNames(state: ClusterState, held: ReadonlyMap<string, readonly Holder[]>, processes: ReadonlyMap<Pid, Process>): void {
  for (const [key, holders] of held) {
    const [first] = holders;
    if (!first) continue;
    const record = state.names.get(key) ?? newRecord(first, state.at);
    record.lastSeenAt = state.at;
    record.last = holders.map(({ pid }) => pid);
    for (const pid of record.last) record.holders.set(pid, processes.get(pid));
    state.names.set(key, record);
  }
  // While nodes join, a conflict takes names away as well.
  if (state.fault || (state.nodes.size > 1 && state.judgedAt.length === 0)) return;

  for (const [key, record] of state.names) {
    if (!held.has(key) && record.last.some((pid) => processes.has(pid) || record.exits.get(pid)?.finished))
      record.releasedWithoutFault = true;
  }
}

function newRecord({ registry, name }: Holder, at: number): NameRecord {
  return { registry, name, firstSeenAt: at, lastSeenAt: at, last: [], holders: new Map(), exits: new Map(), releasedWithoutFault: false };
}

/** A supervisor that gives up shuts its children down at once; the reports of both arrive within this time. */
const shutdownMs = 5000;

export function noteExit(state: ClusterState, node: Label, pid: Pid, reason: string): void {
  const withNode = state.nodes.get(node) !== 'up';
  const forced = withNode || state.at - (state.gaveUpAt.get(node) ?? -Infinity) < shutdownMs;
  for (const record of state.names.values()) {
    if (record.holders.has(pid)) record.exits.set(pid, { reason, withNode, finished: !forced && isVoluntary(record, reason) });
  }
}

/** A distributed supervisor moves or drops a child with `:shutdown`, so there that reason does not show that the work is done. */
function isVoluntary({ registry }: NameRecord, reason: string): boolean {
  if (reason === ':normal') return true;
  if (reason === ':shutdown') return registry === 'global' || registry === 'syn';
  return reason.startsWith('{:shutdown,') && !/conflict|redistribution|nodedown|noconnection/.test(reason);
}
