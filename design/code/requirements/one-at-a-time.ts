import { block } from '../deployment/layout';
import { workloadOf } from './commands';
import { inManifest, inService } from './examples';
import type { Example, Guide, Requirement, Subject } from './types';

const action = 'Replace one node at a time.';

const consequenceFor = ({ needs }: Subject): string =>
  needs.ids.includes('own-disk') ? 'the members can lose their majority' : 'every copy of some data can stop together';

export const oneAtATime: Requirement = {
  text: 'A deploy stops one node at a time.',
  isForMembers: true,
  isOfWorkload: true,
  guide: (subject) => ({ action, reason: `Otherwise ${consequenceFor(subject)}.`, ...guideOnPlatform(subject) }),
  fault(subject) {
    const { node, needs, platform } = subject;
    const { strategy, unavailable, place } = node.container?.rollout ?? {};
    const fails = (fault: string) => ({ place, reason: `${fault}, so ${consequenceFor(subject)}.`, action, advice: false as const });
    if (platform === 'compose' && /^\d+$/.test(unavailable ?? '') && unavailable !== '1')
      return {
        ...fails(`\`parallelism: ${unavailable}\` replaces several containers at once`),
        examples: [inManifest(subject, inService(subject, block('deploy', block('update_config', 'parallelism: 1'))))],
      };
    if (platform === 'fly') {
      if (strategy === 'immediate' || strategy === 'bluegreen')
        return fails(`The strategy \`${strategy}\` stops all old Machines together`);
      if (strategy === 'canary' && needs.ids.includes('own-disk'))
        return { place, reason: 'The strategy `canary` starts an extra Machine, which has no member’s name or volume.' };
      return Number(unavailable) > 1 ? fails(`\`max_unavailable\` lets ${unavailable} Machines stop together`) : undefined;
    }
    // Nobody has `Recreate` by default, so something may keep two pods from running together.
    if (strategy === 'Recreate')
      return {
        ...fails('`Recreate` stops all pods before it starts new ones'),
        action:
          'First remove what keeps old and new pods from running together, such as a `ReadWriteOnce` claim. Then use a rolling update.',
        examples: [],
      };
    const fault = tooManyPods(subject);
    return fault === undefined ? undefined : fails(fault);
  },
};

function guideOnPlatform(subject: Subject): Partial<Guide> {
  const { node, peers, platform } = subject;
  if (platform === 'compose')
    return {
      advice:
        'A plain `docker compose up` replaces all together. Give each node its own service, and run `docker compose up -d --no-deps --wait SERVICE` for one after the other.',
    };
  if (platform === 'ecs') return { advice: 'By default, ECS may stop all old tasks together.' };
  if (platform === 'fly')
    return {
      action: 'Replace one Machine at a time, with `max_unavailable = 1`.',
      advice: 'The limit is for each process group, so deploy the groups one after the other.',
      examples: [inManifest(subject, '[deploy]\n  strategy = "rolling"\n  max_unavailable = 1')],
    };
  if (!node.container?.pod) return {};
  const workloads = new Set(peers.map(({ container }) => `${container?.path}:${container?.line}`)).size;
  return {
    ...(workloads > 1 && { action: 'Apply one workload at a time, and wait for its `kubectl rollout status`.' }),
    check: {
      command: `kubectl get ${workloadOf(subject)} -o jsonpath='{.spec.replicas} {.spec.strategy}{.spec.updateStrategy}'`,
      expect: 'It must be a rolling update whose `maxSurge` and `maxUnavailable` add up to one pod.',
    },
    examples: strategyExamples(subject),
  };
}

function strategyExamples(subject: Subject): readonly Example[] {
  if (subject.node.container?.pod?.kind === 'StatefulSet')
    return [inManifest(subject, block('spec', block('updateStrategy', block('rollingUpdate', 'maxUnavailable: 1'))))];
  const strategy = block('strategy', 'type: RollingUpdate', block('rollingUpdate', 'maxSurge: 1', 'maxUnavailable: 0'));
  // A store's members need a StatefulSet, which has no `strategy`.
  return subject.needs.ids.includes('stable-name') ? [] : [inManifest(subject, block('spec', strategy))];
}

function tooManyPods({ node }: Subject): string | undefined {
  const { pod, rollout, maxReplicas = Number.NaN, isOpen } = node.container ?? {};
  const { strategy = 'RollingUpdate', unavailable, surge } = rollout ?? {};
  if (!/^(?:StatefulSet|Deployment)$/.test(pod?.kind ?? '') || strategy !== 'RollingUpdate' || isOpen) return undefined;
  const pods = (value: string, round: (count: number) => number) =>
    value.endsWith('%') ? round((Number.parseInt(value, 10) * maxReplicas) / 100) : Number(value);
  // A Deployment stops one old pod for each that may be unavailable, and one more for each extra pod that is ready.
  const count =
    pod?.kind === 'StatefulSet'
      ? pods(unavailable ?? '1', Math.ceil)
      : pods(unavailable ?? '25%', Math.floor) + pods(surge ?? '25%', Math.ceil);
  const source = (unavailable ?? surge) === undefined ? 'By the default of Kubernetes, this' : 'This';
  return count > 1 ? `${source} ${pod?.kind} replaces up to ${count} pods at once` : undefined;
}
