import type { ReleaseContainer } from '../../../core/libraries/release-setup';
import { block } from '../deployment/layout';
import { startTimes, workloadOf } from './commands';
import { inManifest, inService } from './examples';
import type { Requirement, Subject, Verdict } from './types';

const apart = 'They must differ by at least the time that a node takes to start.';

export const oneAtATime: Requirement = {
  text: 'A deploy stops one node at a time.',
  isForMembers: true,
  judge(subject) {
    const { node, platform } = subject;
    if (platform === 'kubernetes') return onKubernetes(subject, node.container);
    if (platform === 'fly') return onFly(subject);
    const { unavailable = '1', place } = node.container?.rollout ?? {};
    if (platform === 'compose' && /^\d+$/.test(unavailable) && unavailable !== '1')
      return tooMany(
        subject,
        `\`parallelism: ${unavailable}\` replaces several containers at once`,
        inService(subject, block('deploy', block('update_config', 'parallelism: 1'))),
      );
    const check = startTimes(subject, apart);
    if (platform !== 'compose')
      return {
        status: 'unknown',
        reason: 'Netsplit cannot tell from the files that it reads how a deploy replaces the nodes.',
        check,
        advice: 'Stop the next node only once the last one is back.',
      };
    return {
      status: 'unknown',
      place,
      reason:
        'Netsplit cannot tell from the files that it reads how you deploy. A plain `docker compose up` replaces all changed containers together.',
      check,
      advice: 'Give each node its own service, and run `docker compose up -d --no-deps --wait SERVICE` for one after the other.',
    };
  },
};

function tooMany(subject: Subject, fault: string, example: string): Verdict {
  const consequence = subject.needs.ids.includes('own-disk')
    ? 'the members can lose their majority'
    : 'every copy of some data can stop together';
  return {
    status: 'not-met',
    place: subject.node.container?.rollout.place,
    reason: `${fault}, so ${consequence}.`,
    advice: 'Replace one node at a time.',
    examples: [inManifest(subject, example)],
  };
}

/** A count, or a percentage of the replicas. NaN if either is not known. */
const podCount = (value: string, replicas: number | undefined, round: (count: number) => number): number =>
  value.endsWith('%') ? round((Number.parseInt(value, 10) * (replicas ?? Number.NaN)) / 100) : Number(value);

function onKubernetes(subject: Subject, container: ReleaseContainer | undefined): Verdict {
  const { pod, rollout, maxReplicas: most, isOpen } = container ?? {};
  const { strategy = 'RollingUpdate', unavailable, surge, place } = rollout ?? {};
  const isStateful = pod?.kind === 'StatefulSet';
  const example = isStateful
    ? block('spec', block('updateStrategy', block('rollingUpdate', 'maxUnavailable: 1')))
    : block('spec', block('strategy', 'type: RollingUpdate', block('rollingUpdate', 'maxSurge: 1', 'maxUnavailable: 0')));
  // A store's members need a StatefulSet, which has no `strategy`.
  const isToChange = subject.needs.ids.includes('stable-name') && pod?.kind === 'Deployment';
  const fails = (fault: string): Verdict => ({
    ...tooMany(subject, fault, example),
    ...(isToChange && { advice: 'Run the members in a StatefulSet, which replaces one pod at a time.', examples: [] }),
  });
  if (strategy === 'Recreate') return fails('`Recreate` stops all pods before it starts new ones');
  // A Deployment stops one old pod for each that may be unavailable, and one more for each extra pod that is ready.
  const count = isStateful
    ? podCount(unavailable ?? '1', most, Math.ceil)
    : podCount(unavailable ?? '25%', most, Math.floor) + podCount(surge ?? '25%', most, Math.ceil);
  const isKnown = (isStateful || pod?.kind === 'Deployment') && strategy === 'RollingUpdate' && !isOpen;
  const source = (unavailable ?? surge) === undefined ? `By the default of Kubernetes, this ${pod?.kind}` : `This ${pod?.kind}`;
  if (isKnown && count > 1) return fails(`${source} replaces up to ${count} pods at once`);
  const workloads = new Set(subject.peers.map(({ container: one }) => `${one?.path}:${one?.line}`)).size;
  if (isKnown && count <= 1 && workloads > 1)
    return {
      status: 'unknown',
      place,
      reason: `${source} replaces one pod at a time, but ${workloads} workloads run this release. Those that you apply together roll out together.`,
      check: startTimes(subject, apart),
      advice: 'Apply one workload, and wait for `kubectl rollout status` before you apply the next.',
    };
  if (isKnown && count <= 1) return { status: 'met', place, reason: `${source} replaces one pod at a time.` };
  const expect = 'It must be a rolling update whose `maxSurge` and `maxUnavailable` add up to one pod.';
  return {
    status: 'unknown',
    place,
    reason: 'Netsplit cannot tell from the files that it reads how many pods a rollout replaces at once.',
    check: { command: `kubectl get ${workloadOf(subject)} -o jsonpath='{.spec.replicas} {.spec.strategy}{.spec.updateStrategy}'`, expect },
  };
}

function onFly(subject: Subject): Verdict {
  const { strategy = 'rolling', unavailable, place } = subject.node.container?.rollout ?? {};
  const example = '[deploy]\n  strategy = "rolling"\n  max_unavailable = 1';
  if (strategy === 'immediate' || strategy === 'bluegreen')
    return tooMany(subject, `The strategy \`${strategy}\` stops all old Machines together`, example);
  if (strategy === 'canary' && subject.needs.ids.includes('own-disk'))
    return {
      ...tooMany(subject, '', example),
      reason: 'The strategy `canary` starts an extra Machine, which has no member’s name or volume.',
    };
  if (Number(unavailable) > 1) return tooMany(subject, `\`max_unavailable\` lets ${unavailable} Machines stop together`, example);
  if (unavailable === '1') return { status: 'met', place, reason: '`max_unavailable` is 1.' };
  const share = Number(unavailable) || 0.33;
  return {
    status: 'unknown',
    place,
    reason: `${unavailable ? 'A deploy' : 'By the default of Fly.io, a deploy'} replaces ${Math.round(share * 100)}% of the Machines at once, and only Fly.io knows how many there are.`,
    check: { command: 'fly scale show', expect: `The count must be at most ${Math.floor(1 / share)}.` },
    advice: 'Replace one Machine at a time.',
    examples: [inManifest(subject, example)],
  };
}
