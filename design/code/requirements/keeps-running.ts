/** Two requirements on how many nodes the platform keeps running. */
import { countWithNoun } from '../../../core/text/words';
import { block } from '../deployment/layout';
import { evaluating } from './commands';
import { inManifest } from './examples';
import type { Fault, Requirement, Subject } from './types';

const countOf = ({ peers }: Subject): number => peers.reduce((sum, peer) => sum + (peer.container?.replicas ?? Number.NaN), 0);

/** What must come before any advice that starts a second node, if the project may rely on having one. */
export function beforeSecondNode(subject: Subject): string | undefined {
  const { needs, platform } = subject;
  const before = 'Before a second node runs, even during a deploy,';
  if (needs.usesSqlite) return `${before} replace or replicate SQLite: nodes cannot share its file, and a file for each splits the data.`;
  if (countOf(subject) > 1 || (needs.hasSeveralNodes && !subject.node.container)) return undefined;
  const claim = platform === 'kubernetes' ? 'a `ReadWriteOnce` claim, ' : '';
  return `${before} check what relies on a single one: local files, ${claim}state in memory, work at boot, consumers and scheduled jobs.`;
}

export const neverAllStopped = keepsRunning('The platform never stops all nodes.', () => 2, 'one stop can lose all the data');

export const membersKeepRunning: Requirement = {
  ...keepsRunning(
    'The platform keeps every member running.',
    ({ needs }) => needs.members,
    'the members can lack a majority, and then accept no writes',
  ),
  isForMembers: true,
};

function keepsRunning(text: string, leastOf: (subject: Subject) => number, consequence: string): Requirement {
  return {
    text,
    isOfWorkload: true,
    guide(subject) {
      const least = leastOf(subject);
      return {
        action: `Keep at least ${countWithNoun(least, 'node')} running, also when idle.`,
        reason: `With fewer, ${consequence}.`,
        check: evaluating(subject, 'length(Node.list()) + 1', `It must print at least ${least}, also when idle.`),
      };
    },
    fault: (subject) => tooFew(subject, leastOf(subject), consequence),
  };
}

function tooFew(subject: Subject, least: number, consequence: string): Fault | undefined {
  const { container } = subject.node;
  const count = countOf(subject);
  if (container?.idleStop && !(count >= least))
    return {
      place: container.idleStop,
      reason: `Fly.io stops idle Machines until ${count ? `only ${count} of them run${count === 1 ? 's' : ''}` : 'none runs'}, so ${consequence}.`,
      examples: [inManifest(subject, 'auto_stop_machines = "off"')],
    };
  // Neither `fly.toml` nor a task definition has a count.
  if (!container || !(count < least) || container.platform === 'fly' || container.platform === 'ecs') return undefined;
  const { autoscalerPlace: place, isKeda, isOpen, maxReplicas = least, pod } = container;
  const [min, max] = isKeda ? ['minReplicaCount', 'maxReplicaCount'] : ['minReplicas', 'maxReplicas'];
  if (place)
    return {
      place,
      reason: `The autoscaler may run fewer than ${least} pods, so ${consequence}.`,
      advice: `${isKeda ? 'Remove any `idleReplicaCount`. ' : ''}Remove any \`replicas\` from the workload, or a deploy can reset the count to it.`,
      examples: [{ path: place.path, text: block('spec', `${min}: ${least}`, maxReplicas < least && `${max}: ${least}`) }],
    };
  if (isOpen) return undefined;
  const few = !pod && count === 1 ? 'This file runs one container, which is one node' : `The files keep only ${count} running`;
  return {
    place: container,
    reason: `${few}, so ${consequence}.`,
    advice: [
      !pod && 'Run each as a service with its own node name, hostname and host ports. Discovery must find them all.',
      pod?.hasSuppliedReplicas && 'Change the value or the overlay that supplies `replicas`.',
    ]
      .filter(Boolean)
      .join(' '),
    examples: pod && !pod.hasSuppliedReplicas ? [inManifest(subject, block('spec', `replicas: ${least}`))] : [],
  };
}
