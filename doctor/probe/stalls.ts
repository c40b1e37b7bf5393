/** Detects processes, schedulers, links and the `:global` lock that are blocked or backlogged in every sample. */
import type { Cluster } from './cluster';
import type { Answer, ProcessState } from './report';
import { certain, likely, type Sign } from './sign';

export const stallSigns = (cluster: Cluster): readonly Sign[] => [
  ...cluster.answers.flatMap((answer) => [...stuckProcesses(answer), ...saturated(answer, cluster), ...heldLock(answer)]),
  // Traffic comes in bursts, so any run counts.
  ...cluster.reports
    .flatMap(({ answers }) => answers.filter(({ node }) => cluster.names.includes(node)))
    .flatMap((answer) => busyLinks(answer, cluster)),
];

const samples = 3;

/** Servers that respond immediately on a healthy node. Others, such as `:user` or Mnesia's, leave messages queued by design. */
const kernelServers: ReadonlySet<string> = new Set([':net_kernel', ':global_name_server', ':auth', ':application_controller', ':inet_db']);

const longMailbox = 10_000;

/** Whether a process was suspended explicitly. The status alone is not enough: a sender is also suspended by a busy link or port. */
const isSuspended = ({ status, at }: ProcessState): boolean =>
  at.startsWith(':sys.suspend_loop/') || (status === 'suspended' && /^:gen_(?:server|statem|event)\.(?:loop|fetch_msg)/.test(at));

function stuckProcesses({ node, processes = [] }: Answer): readonly Sign[] {
  return (processes[0] ?? []).flatMap((first) => {
    const states = processes.flatMap((sample) => sample.find(({ name }) => name === first.name) ?? []);
    const last = states[samples - 1];
    if (!last) return [];
    const waiting = `${last.queue} ${last.queue === 1 ? 'message' : 'messages'} waiting`;
    const sign = (make: typeof certain, cause: string, state: string): readonly Sign[] => [
      { ...make(cause, `${first.name} on ${node} ${state}.`, node), process: first.name },
    ];
    if (states.every(isSuspended)) return sign(certain, 'process-blocked', `is suspended, with ${waiting}`);
    if (last.queue < first.queue) return [];
    const isBlocked = states.every(({ status, at, queue }) => ['waiting', 'suspended'].includes(status) && at === first.at && queue > 0);
    if (isBlocked && kernelServers.has(first.name)) return sign(likely, 'process-blocked', `stays in ${first.at}, with ${waiting}`);
    return first.queue >= longMailbox ? sign(likely, 'mailbox-grows', `has ${waiting}, and is not catching up`) : [];
  });
}

/** The run queue length allowed per scheduler and per node. Nodes count because the probe itself runs a dozen processes for each. */
const longRunQueue = 25;

export function saturated({ node, load = [], unread, distribution }: Answer, { names }: Cluster): readonly Sign[] {
  const last = load[samples - 1];
  if (!last) return [];
  const queue = `${last.runQueue} processes waiting for ${last.schedulers} ${last.schedulers === 1 ? 'scheduler' : 'schedulers'}`;
  if (load.every(({ runQueue, schedulers }) => runQueue >= longRunQueue * (schedulers + names.length)))
    return [likely('schedulers-saturated', `${node} has ${queue}.`, node)];
  // Reading the clock involves no server process, so a timeout means that no scheduler was free.
  const isStarved = !distribution && unread.some(({ part, timedOut }) => part === 'clock' && timedOut);
  return isStarved ? [likely('schedulers-saturated', `${node} answers only calls of the highest priority, and has ${queue}.`, node)] : [];
}

function busyLinks({ node, load = [] }: Answer, { names }: Cluster): readonly Sign[] {
  return [...(load[samples - 1]?.unsent ?? [])].flatMap(([peer, { bytes }]) => {
    const sent = load.flatMap(({ unsent }) => unsent.get(peer)?.sent ?? []);
    // The queue to a frozen peer fills too, but nothing leaves it.
    const flows = sent.length === samples && sent.every((total, index) => total > (sent[index - 1] ?? -1));
    if (!flows || !names.includes(peer)) return [];
    return [likely('links-overloaded', `${node} sends more to ${peer} than the link takes: ${bytes} bytes wait for the socket.`, node)];
  });
}

function heldLock({ load = [] }: Answer): readonly Sign[] {
  const lock = load[samples - 1]?.lock;
  if (!lock || load.some((sample) => sample.lock?.id !== lock.id)) return [];
  return [
    likely('global-lock-held', `A process on ${lock.holder} held the lock of :global for the whole second of the probe.`, lock.holder),
  ];
}
