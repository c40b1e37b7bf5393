/** Detects processes, schedulers, links and the `:global` lock that are blocked or backlogged in every sample. */

import { certain, likely, type ProbeClue } from './clue';
import type { Cluster } from './cluster';
import type { NodeResponse, ProcessState } from './report';

export const stallClues = (cluster: Cluster): readonly ProbeClue[] => [
  ...cluster.answers.flatMap((answer) => [...stuckProcesses(answer), ...schedulerSaturationClues(answer, cluster), ...heldLock(answer)]),
  // Traffic comes in bursts, so any run counts.
  ...cluster.reports
    .flatMap(({ answers }) => answers.filter(({ node }) => cluster.names.includes(node)))
    .flatMap((answer) => busyLinks(answer, cluster)),
];

const sampleCount = 3;

/** Servers that respond immediately on a healthy node. Others, such as `:user` or Mnesia's, leave messages queued by design. */
const kernelServers: ReadonlySet<string> = new Set([':net_kernel', ':global_name_server', ':auth', ':application_controller', ':inet_db']);

const longMailbox = 10_000;

/** Whether a process was suspended explicitly. The status alone is not enough: a sender is also suspended by a busy link or port. */
const isSuspended = ({ status, at }: ProcessState): boolean =>
  at.startsWith(':sys.suspend_loop/') || (status === 'suspended' && /^:gen_(?:server|statem|event)\.(?:loop|fetch_msg)/.test(at));

function stuckProcesses({ node, processes = [] }: NodeResponse): readonly ProbeClue[] {
  return (processes[0] ?? []).flatMap((first) => {
    const states = processes.flatMap((sample) => sample.find(({ name }) => name === first.name) ?? []);
    const last = states[sampleCount - 1];
    if (!last) return [];
    const waiting = `${last.queue} ${last.queue === 1 ? 'message' : 'messages'} waiting`;
    const sign = (make: typeof certain, cause: string, state: string): readonly ProbeClue[] => [
      { ...make(cause, `${first.name} on ${node} ${state}.`, node), process: first.name },
    ];
    if (states.every(isSuspended)) return sign(certain, 'process-blocked', `is suspended, with ${waiting}`);
    if (last.queue < first.queue) return [];
    const isBlocked = states.every(({ status, at, queue }) => ['waiting', 'suspended'].includes(status) && at === first.at && queue > 0);
    if (isBlocked && kernelServers.has(first.name)) return sign(likely, 'process-blocked', `stays in ${first.at}, with ${waiting}`);
    return first.queue >= longMailbox ? sign(likely, 'mailbox-grows', `has ${waiting}, and is not catching up`) : [];
  });
}

/** The run queue threshold is this times (schedulers + nodes). Nodes count because the probe itself runs a dozen processes for each. */
const longRunQueue = 25;

export function schedulerSaturationClues(
  { node, load = [], unread, distribution }: NodeResponse,
  { names }: Cluster,
): readonly ProbeClue[] {
  const last = load[sampleCount - 1];
  if (!last) return [];
  const queue = `${last.runQueue} processes waiting for ${last.schedulers} ${last.schedulers === 1 ? 'scheduler' : 'schedulers'}`;
  if (load.every(({ runQueue, schedulers }) => runQueue >= longRunQueue * (schedulers + names.length)))
    return [likely('schedulers-saturated', `${node} has ${queue}.`, node)];
  // Reading the clock involves no server process, so a timeout means that no scheduler was free.
  const isStarved = !distribution && unread.some(({ part, timedOut }) => part === 'clock' && timedOut);
  return isStarved ? [likely('schedulers-saturated', `${node} answers only calls of the highest priority, and has ${queue}.`, node)] : [];
}

function busyLinks({ node, load = [] }: NodeResponse, { names }: Cluster): readonly ProbeClue[] {
  return [...(load[sampleCount - 1]?.unsent ?? [])].flatMap(([peer, { bytes }]) => {
    const sent = load.flatMap(({ unsent }) => unsent.get(peer)?.sent ?? []);
    // The queue to a frozen peer fills too, but nothing leaves it.
    const flows = sent.length === sampleCount && sent.every((total, index) => total > (sent[index - 1] ?? -1));
    if (!flows || !names.includes(peer)) return [];
    return [likely('links-overloaded', `${node} sends more to ${peer} than the link takes: ${bytes} bytes wait for the socket.`, node)];
  });
}

function heldLock({ load = [] }: NodeResponse): readonly ProbeClue[] {
  const lock = load[sampleCount - 1]?.lock;
  if (!lock || load.some((sample) => sample.lock?.id !== lock.id)) return [];
  return [
    likely('global-lock-held', `A process on ${lock.holder} held the lock of :global for the whole second of the probe.`, lock.holder),
  ];
}
