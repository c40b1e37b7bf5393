/** Two requirements on how many nodes the platform keeps running. */
import { block } from '../deployment/layout';
import { evaluating, workloadOf } from './commands';
import { inManifest } from './examples';
import type { Requirement, Subject, Verdict } from './types';

export const neverAllStopped: Requirement = {
  text: 'The platform never stops all nodes.',
  judge: (subject) => keepsRunning(subject, 2, 'one stop can lose all the data'),
};

export const membersKeepRunning: Requirement = {
  text: 'The platform keeps every member running.',
  isForMembers: true,
  judge: (subject) => keepsRunning(subject, subject.needs.members, 'the members can lack a majority, and then accept no writes'),
};

function keepsRunning(subject: Subject, least: number, consequence: string): Verdict {
  const { node, peers, platform } = subject;
  const { container } = node;
  const count = peers.reduce((sum, peer) => sum + (peer.container?.replicas ?? Number.NaN), 0);
  if (container?.idleStop && !(count >= least))
    return {
      status: 'not-met',
      place: container.idleStop,
      reason: `Fly.io stops idle Machines until ${count ? `only ${count} of them run${count === 1 ? 's' : ''}` : 'none runs'}, so ${consequence}.`,
      advice: 'Keep the Machines running.',
      examples: [inManifest(subject, 'auto_stop_machines = "off"')],
    };
  const isForMembers = subject.needs.ids.includes('own-disk');
  if (platform === 'fly' && count >= least && !isForMembers)
    return { status: 'met', place: container?.idleStop ?? container, reason: `\`min_machines_running\` is ${count}.` };
  if (platform === 'fly' && container)
    return {
      status: 'unknown',
      reason: `Netsplit cannot tell from the files that it reads how many Machines there are. With fewer than ${least}, ${consequence}.`,
      check: { command: 'fly scale show', expect: `The count must be at least ${least}.` },
      advice: `Run \`fly scale count ${least}\`.`,
    };
  if (container && count >= least && !container.isOpen)
    return { status: 'met', place: container.autoscalerPlace ?? container, reason: `At least ${count} nodes run.` };
  if (container?.autoscalerPlace && count < least)
    return {
      status: 'not-met',
      place: container.autoscalerPlace,
      reason: `The autoscaler may run fewer than ${least} pods, so ${consequence}.`,
      advice: 'Raise its minimum. With KEDA, set `minReplicaCount` in place of `minReplicas`, and remove any `idleReplicaCount`.',
      examples: [{ path: container.autoscalerPlace.path, text: block('spec', `minReplicas: ${least}`) }],
    };
  if (container && count < least && !container.isOpen && platform !== 'ecs')
    return {
      status: 'not-met',
      place: container,
      reason: `The design needs ${least} running nodes, and the files keep only ${count}. So ${consequence}.`,
      advice: `Run at least ${least}${platform === 'compose' ? ', each as a service with its own node name, hostname and host ports. Discovery must find them all' : ''}.`,
      examples: container.pod ? [inManifest(subject, block('spec', `replicas: ${least}`))] : [],
    };
  const checks: Partial<Record<NonNullable<Subject['platform']>, Verdict['check']>> = {
    kubernetes: { command: `kubectl get ${workloadOf(subject)}`, expect: `It must have at least ${least} pods, also when idle.` },
    fly: { command: 'fly config show', expect: `\`auto_stop_machines\` must be off, or \`min_machines_running\` at least ${least}.` },
  };
  return {
    status: 'unknown',
    reason: `Netsplit cannot tell from the files that it reads how many nodes keep running. With fewer than ${least}, ${consequence}.`,
    check:
      checks[platform ?? 'hosts'] ?? evaluating(subject, 'length(Node.list()) + 1', `It must print at least ${least}, also when idle.`),
  };
}
