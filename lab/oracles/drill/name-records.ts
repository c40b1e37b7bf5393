/** Tracks which processes have held each cluster-wide name, and how they exited. */
import type { Holder, Label, Pid, Process } from '../../history/drill';
import type { ClusterState, NameRecord } from './cluster-state';

const minLastingHoldMs = 900;

export function updateNameRecords(
  state: ClusterState,
  held: ReadonlyMap<string, readonly Holder[]>,
  processes: ReadonlyMap<Pid, Process>,
): void {
  for (const [key, holders] of held) {
    const [first] = holders;
    if (!first) continue;
    const record = state.names.get(key) ?? newRecord(first, state.at);
    record.last = holders.map(({ pid }) => pid);
    record.heldSince = new Map(record.last.map((pid) => [pid, record.heldSince.get(pid) ?? state.at]));
    record.isLasting ||= [...record.heldSince.values()].some((since) => state.lookedSince - since >= minLastingHoldMs);
    for (const pid of record.last) {
      record.holders.set(pid, processes.get(pid));
      copyExit(state, record, pid);
    }
    if (holders.length === 1) sampleHolderState(state, record, first.pid, processes.get(first.pid));
    state.names.set(key, record);
  }
  for (const [key, record] of state.names)
    if (record.heldSince.size > 0 && !held.has(key) && !holderMissedLook(state, record)) record.heldSince = new Map();
  // A name can be lost through a fault, or through a name conflict while the cluster forms. So set `releasedWithoutFault` at neither time.
  if (state.fault || (state.nodes.size > 1 && state.judgedAt.length === 0)) return;

  for (const [key, record] of state.names) {
    if (!held.has(key) && record.last.some((pid) => processes.has(pid) || record.exits.get(pid)?.finished))
      record.releasedWithoutFault = true;
  }
}

function sampleHolderState({ at, judgedAt }: ClusterState, { samples }: NameRecord, pid: Pid, process: Process | undefined): void {
  const { module = '', state: fields } = process ?? {};
  const last = samples.at(-1);
  if (!fields || (last?.pid === pid && (last.fields === fields || JSON.stringify(last.fields) === JSON.stringify(fields)))) return;
  if (judgedAt.length === 0) samples.length = 0;
  samples.push({ at, pid, module, fields });
}

/** Whether a holder's node missed the last look, so that the holder's state is unknown. */
function holderMissedLook({ looks }: ClusterState, { last }: NameRecord): boolean {
  return last.some((pid) => !looks.has(pid.split('/', 1)[0] ?? ''));
}

function newRecord({ registry, name }: Holder, at: number): NameRecord {
  const unheld = { last: [], samples: [], holders: new Map(), heldSince: new Map(), exits: new Map() };
  return { registry, name, firstSeenAt: at, ...unheld, isLasting: false, releasedWithoutFault: false };
}

/** An exit within this time after a supervisor on its node exceeded its restart limit never counts as the process finishing its work. */
const forcedExitWindowMs = 5000;

export function recordHolderExit(state: ClusterState, node: Label, pid: Pid, reason: string): void {
  const withNode = state.nodes.get(node) !== 'up';
  const forced = withNode || state.at - (state.gaveUpAt.get(node) ?? -Infinity) < forcedExitWindowMs;
  state.exits.set(pid, { reason, withNode, forced });
  for (const record of state.names.values()) if (record.holders.has(pid)) copyExit(state, record, pid);
}

function copyExit(state: ClusterState, record: NameRecord, pid: Pid): void {
  const exit = state.exits.get(pid);
  if (exit) record.exits.set(pid, { ...exit, finished: !exit.forced && isVoluntary(record, exit.reason) });
}

/**
 * Whether the exit reason suggests that the process finished its work. A plain `:shutdown` counts only for `:global` and syn, because Horde
 * and Swarm also use it to move or drop a child.
 */
function isVoluntary({ registry }: NameRecord, reason: string): boolean {
  if (reason === ':normal') return true;
  if (reason === ':shutdown') return registry === 'global' || registry === 'syn';
  return reason.startsWith('{:shutdown,') && !/conflict|redistribution|nodedown|noconnection/.test(reason);
}
