/** Two requirements on what a deploy waits for before it stops the next node. */
import { joinWithAnd } from '../../../core/text/words';
import { block, syncSeconds } from '../deployment/layout';
import { probeCallOf, probeFor } from '../startup-probe/probe';
import { startTimes, workloadOf } from './commands';
import { headlessServiceOf, inManifest, podTemplate, recreating } from './examples';
import type { Requirement, Subject, Verdict } from './types';

/** Discovery looks for new nodes every five seconds, and the copies sync after that. */
const leastSyncSeconds = 15;

/** Only in a rolling update does Kubernetes wait for one pod before it stops the next. */
const isRollingUpdate = ({ node }: Subject): boolean => (node.container?.rollout.strategy ?? 'RollingUpdate') === 'RollingUpdate';

export const timeToSync: Requirement = {
  text: 'A deploy gives each new node time to copy the data.',
  judge(subject) {
    const { container } = subject.node;
    const seconds = Number(container?.rollout.minReadySeconds);
    if (container?.rollout.strategy === 'Recreate')
      return {
        status: 'not-met',
        place: container.rollout.place,
        reason: '`Recreate` stops all pods before it starts new ones, so no node is left to copy the data from.',
        advice: `Use a rolling update, with a \`minReadySeconds\` of at least ${syncSeconds}.`,
      };
    if (seconds >= leastSyncSeconds && isRollingUpdate(subject))
      return { status: 'met', place: container, reason: `Kubernetes waits ${seconds} seconds for each new pod.` };
    const onKubernetes = {
      advice: 'Let the rollout pause.',
      examples: [inManifest(subject, block('spec', `minReadySeconds: ${syncSeconds}`))],
    };
    return waitsFor(
      subject,
      'has copied the data',
      'the last copy can stop before that',
      subject.platform === 'kubernetes' && isRollingUpdate(subject) && onKubernetes,
    );
  },
};

export const rolloutWaits: Requirement = {
  text: 'A deploy waits for each restarted member.',
  isForMembers: true,
  judge(subject) {
    const { node, needs } = subject;
    const { container, release = needs.app, executable } = node;
    const call = probeCallOf(needs.module);
    const first = restartAdviceFor(subject);
    if (container?.rollout.probes.some((command) => command.endsWith(` rpc ${call}`))) {
      const reason = `The probe calls \`${call}\`.`;
      if (!first && isRollingUpdate(subject)) return { status: 'met', place: container, reason };
      if (!first)
        return {
          status: 'unknown',
          place: container.rollout.place,
          reason: `${reason} Kubernetes waits for it only in a rolling update.`,
          check: startTimes(subject, 'Each gap between them must be longer than a pod takes to become ready.'),
          advice: 'Delete the next pod only once the last one is ready.',
        };
      const open = { place: container, reason: `${reason} Netsplit did not find every setting that this probe needs.`, advice: first };
      if (container.pod?.headless && !container.isOpen) return { status: 'not-met', ...open };
      const command = `kubectl get service/${headlessServiceOf(subject)} ${workloadOf(subject)} -o yaml`;
      const expect = 'It must show `publishNotReadyAddresses: true`, a port of the Service, and `podManagementPolicy: Parallel`.';
      return { status: 'unknown', check: { command, expect }, ...open };
    }
    // The wizard writes the probe's module only for Kubernetes, and only a release has `rpc`.
    const probe = needs.platform === 'kubernetes' &&
      node.startedBy === 'release' && {
        advice: `Add this probe${executable ? '' : ', with the path that the release has in your image'}.`,
        examples: [inManifest(subject, block('spec', podTemplate(subject, probeFor(needs.module, release, executable))))],
      };
    const verdict = waitsFor(
      subject,
      'has rejoined the others',
      'two members can be away together, and the rest can lack a majority',
      probe,
    );
    return first ? { ...verdict, advice: `${first} ${verdict.advice}` } : verdict;
  },
};

/** What Kubernetes needs so that members who wait for each other can all start again. Undefined if the files have it, or elsewhere. */
function restartAdviceFor({ node: { container, discovery }, platform }: Subject): string | undefined {
  if (platform && platform !== 'kubernetes') return undefined;
  const { headless, isParallel, kind } = container?.pod ?? {};
  const needsPort = !discovery.some(({ dials }) => dials === 'list') || discovery.some(({ dials }) => dials === 'pod');
  const service = `the headless Service${headless ? ` \`${headless.name}\`` : ''}`;
  const missing = [
    ...(headless?.isEarly ? [] : [`\`publishNotReadyAddresses: true\` in ${service}`]),
    ...(headless?.hasPorts || !needsPort ? [] : ['a named port in the Service for `Kubernetes.DNSSRV`']),
    ...(isParallel ? [] : ['`podManagementPolicy: Parallel` in the StatefulSet']),
  ];
  if (missing.length === 0) return undefined;
  const recreate = kind === 'StatefulSet' && !isParallel ? ` ${recreating('that policy')}` : '';
  return `On Kubernetes, first set ${joinWithAnd(missing)}. Otherwise a probe that waits for other members keeps every pod unready after a full restart.${recreate}`;
}

const flyCheck = '[checks.ready]\n  type = "http"\n  port = 8080\n  path = "/ready"\n  interval = "5s"\n  timeout = "2s"';

function waitsFor(subject: Subject, event: string, consequence: string, remedy: Pick<Verdict, 'advice' | 'examples'> | false): Verdict {
  const { node, platform } = subject;
  const { container } = node;
  const { probes = [], minReadySeconds = '0', strategy } = container?.rollout ?? {};
  const general = {
    advice: `Let the deploy wait for a health check that passes only once the node ${event}.`,
    examples: platform === 'fly' && probes.length === 0 ? [inManifest(subject, `# With your own port and path.\n${flyCheck}`)] : [],
  };
  const isAutomatic = (platform === 'kubernetes' && strategy !== 'OnDelete') || platform === 'fly';
  if (container && isAutomatic && !container.isOpen && probes.length === 0 && minReadySeconds === '0')
    return {
      status: 'not-met',
      place: container,
      reason: `Without a ${platform === 'fly' ? 'health check' : 'probe'}, a deploy goes on before the new node ${event}. So ${consequence}.`,
      ...(remedy || general),
    };
  const expect = `A probe or health check must pass only once the node ${event}.`;
  const commands: Partial<Record<NonNullable<Subject['platform']>, string>> = {
    kubernetes: `kubectl describe ${workloadOf(subject)}`,
    fly: 'fly checks list',
  };
  const command = commands[platform ?? 'hosts'];
  return {
    status: 'unknown',
    place: container,
    reason: `Netsplit cannot tell from the files that it reads whether a deploy waits until the new node ${event}. If it does not, ${consequence}.`,
    check: command ? { command, expect } : startTimes(subject, `Each gap between them must be longer than it takes until a node ${event}.`),
    ...(remedy || general),
  };
}
