/** Detects cycles of blocked calls, and calls stuck on a library's server. Other unanswered calls, such as long polls, are not reported. */
import type { Pid, Process } from '../../history/drill';
import { waitKey } from './baseline';
import type { LookOracle, Problem } from './problem';
import { liveProcesses, nodeOf } from './state';

export const deadlockOracle: LookOracle = ({ baseline, state }) => {
  const processes = liveProcesses(state);
  const holders = new Set([...state.names.values()].flatMap((record) => [...record.holders.keys()]));
  const isLibraryServer = (pid: Pid) => {
    const process = processes.get(pid);
    return process !== undefined && !process.place && !process.waits && !holders.has(pid);
  };
  const problems = new Map<string, Problem>();
  const add = (kind: 'deadlock' | 'stuck', chain: readonly Pid[]) => {
    const waiting = chain.flatMap((pid) => (processes.get(pid)?.waits ? [{ pid, ...(processes.get(pid) as Process) }] : []));
    const key = `${kind} ${waiting.map(({ pid, waits }) => `${pid} ${waits?.id}`).sort()}`;
    const sorted = [...waiting].sort((one, other) => one.module.localeCompare(other.module));
    const blamed = sorted.find(({ waits }) => waits?.place) ?? sorted.find(({ place }) => place) ?? sorted[0];
    const named = (pid: Pid = '') => `${processes.get(pid)?.module} on node ${nodeOf(pid)}`;
    if (!blamed || problems.has(key)) return;
    problems.set(key, {
      kind,
      key,
      subject: blamed.module,
      module: blamed.module,
      place: blamed.waits?.place ?? blamed.place,
      nodes: [...new Set(chain.map(nodeOf))].sort(),
      details: waiting.map(({ pid, waits }) => `${named(pid)} waits for ${named(waits?.on)}`),
    });
  };

  for (const [pid, process] of processes) {
    const callee = process.waits?.on;
    if (callee === undefined) continue;
    const chain = blockedCallChain(pid, processes);
    const last = processes.get(chain.at(-1) ?? '');
    if (last?.waits?.on === pid) add('deadlock', chain);
    // A library's server, such as a registry, normally replies at once. Treat a wait for one as stuck, unless the control waits there too.
    else if (isLibraryServer(callee) && !baseline.controlWaits.has(waitKey(process))) add('stuck', chain);
  }
  return [...problems.values()];
};

/** Follows blocked calls from `start`, and returns each process on the way once. */
function blockedCallChain(start: Pid, processes: ReadonlyMap<Pid, Process>): readonly Pid[] {
  const chain = new Set([start]);
  for (const pid of chain) {
    const callee = processes.get(pid)?.waits?.on;
    if (callee !== undefined && processes.has(callee)) chain.add(callee);
  }
  return [...chain];
}
