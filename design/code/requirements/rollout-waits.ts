/** Two requirements on what a deploy waits for before it stops the next node. */
import { joinWithAnd } from '../../../core/text/words';
import { block, recreating, syncSeconds } from '../deployment/layout';
import { probeFor } from '../startup-probe/probe';
import { rpcFaultOf, rpcOf } from './commands';
import { inManifest, podTemplate } from './examples';
import type { Fault, Guide, Requirement, Subject } from './types';

/** Discovery looks for new nodes every five seconds, and the copies sync after that. */
const leastSyncSeconds = 15;

const lostCopy = 'the last copy can stop before a new node has the data';
const lostMajority = 'two members can be away together, and the rest can lack a majority';

/** With `podManagementPolicy: Parallel`, a rollout stops the next pod even if another is down. */
const whileAllReady = 'Deploy only while all members are ready.';

export const timeToSync: Requirement = {
  text: 'A deploy gives each new node time to copy the data.',
  isOfWorkload: true,
  dependsOnVersion: mayNotPause,
  guide(subject) {
    const { needs, platform } = subject;
    const reason = `Otherwise ${lostCopy}.`;
    const examples = [inManifest(subject, block('spec', `minReadySeconds: ${syncSeconds}`))];
    if (mayNotPause(subject))
      return {
        action: `Use \`minReadySeconds: ${syncSeconds}\` on Kubernetes 1.34 or later: 1.33 ignores it beside \`podManagementPolicy: Parallel\`.`,
        advice: `On an older one, remove that policy, unless a \`startupProbe\` waits for other pods. ${recreating('that policy')} If it must stay, replace the pods by hand, with \`updateStrategy: {type: OnDelete}\`.`,
        check: { command: 'kubectl version', expect: 'The server must be 1.34 or later.' },
        reason,
        examples,
      };
    if (platform === 'kubernetes') return { action: `Use a rolling update with \`minReadySeconds: ${syncSeconds}\`.`, reason, examples };
    if (!needs.health) return { action: `Let a deploy pause for ${syncSeconds} seconds after each new node.`, reason };
    const action = `Let a deploy wait for a health check that passes once \`${needs.health.call}\` is true.`;
    return { action, reason, ...(platform === 'fly' && flyCheck(subject, `true = ${needs.health.call}`)) };
  },
  fault(subject) {
    const { strategy, place, minReadySeconds = '0' } = subject.node.container?.rollout ?? {};
    if (strategy === 'Recreate')
      return {
        place,
        reason: '`Recreate` stops all pods before it starts new ones, so no node is left to copy the data from.',
        action: `Once deploys are rolling updates, set \`minReadySeconds: ${syncSeconds}\`.`,
        examples: [],
      };
    return Number(minReadySeconds) < leastSyncSeconds ? doesNotWait(subject, lostCopy) : undefined;
  },
};

export const rolloutWaits: Requirement = {
  text: 'A deploy waits for each restarted member.',
  isForMembers: true,
  guide(subject) {
    const { node, needs, platform } = subject;
    const { release = needs.app, executable } = node;
    const reason = `Otherwise ${lostMajority}.`;
    const call = needs.health?.call;
    if (!call) return { action: 'Stop the next member only once the last one has rejoined.', reason };
    if (platform === 'fly')
      return { action: `Let a deploy wait for a health check that calls \`${call}\`.`, reason, ...flyCheck(subject, call) };
    const rpcFault = rpcFaultOf(subject);
    const after = (advice: string | undefined) => [rpcFault, advice].filter(Boolean).join(' ');
    // Only a release has `rpc`.
    if (platform !== 'kubernetes' || node.startedBy !== 'release')
      return {
        action: `Let a deploy stop the next member only once \`${rpcOf(subject, `'${call}'`)}\` succeeds on the last one.`,
        advice: after('It fails without a majority, so use it in no check that restarts a node.'),
        reason,
      };
    if (isCalled(subject))
      return {
        action: `Use a rolling update, which waits for the \`startupProbe\`. ${whileAllReady}`,
        advice: after(restartAdviceFor(subject)),
        reason,
      };
    return {
      action: `Add a \`startupProbe\` that calls \`${call}\`${executable ? '' : ', with the path that the release has in your image'}. It replaces any that the container has. ${whileAllReady}`,
      advice: after(restartAdviceFor(subject)),
      examples: [inManifest(subject, block('spec', podTemplate(subject, probeFor(needs.module, release, executable))))],
      reason,
    };
  },
  fault(subject) {
    const { container: place } = subject.node;
    if (!isCalled(subject)) return doesNotWait(subject, lostMajority);
    if (place?.pod && subject.node.remarks.some(({ id }) => id === 'fixed-port-shared'))
      return { place, reason: 'The probe cannot reach the node, so a rollout hangs.' };
    const action = place?.pod?.headless && !place.isOpen && restartAdviceFor(subject);
    return action ? { place, reason: 'The probe lacks a setting that it needs.', action, advice: false } : undefined;
  },
};

const isCalled = ({ node, needs: { health } }: Subject): boolean =>
  health !== undefined && (node.container?.rollout.probes ?? []).some((command) => command.includes(health.call.replace('()', '')));

function mayNotPause(subject: Subject): boolean {
  const { pod, rollout } = subject.node.container ?? {};
  return pod?.isParallel === true && rollout?.strategy !== 'OnDelete' && !isCalled(subject);
}

/** No health check calls a function that this change adds, unless a file shows that it does. */
function doesNotWait(subject: Subject, consequence: string): Fault | undefined {
  const { node, needs, platform } = subject;
  const { container: place } = node;
  if (isCalled(subject)) return undefined;
  if (needs.health?.isNew) return { place, need: 'change', reason: `Otherwise ${consequence}.` };
  const { probes = [], minReadySeconds = '0', strategy } = place?.rollout ?? {};
  const isAutomatic = (platform === 'kubernetes' && strategy !== 'OnDelete') || platform === 'fly';
  if (!place || !isAutomatic || place.isOpen || probes.length > 0 || minReadySeconds !== '0') return undefined;
  return { place, reason: `Without a ${platform === 'fly' ? 'health check' : 'probe'}, a deploy does not wait. So ${consequence}.` };
}

/** What Kubernetes needs so that members who wait for each other can all start again. Undefined if the files have it. */
function restartAdviceFor({ node: { container, discovery } }: Subject): string | undefined {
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
  return `First set ${joinWithAnd(missing)}, or the probe keeps every pod unready after a full restart.${recreate}`;
}

/** A check under `[checks]` holds a deploy, and neither restarts a Machine nor takes its requests away. `code` raises until it may pass. */
function flyCheck(subject: Subject, code: string): Pick<Guide, 'advice' | 'examples'> {
  const port = subject.node.container?.port ?? '8080 # Change to the port of your endpoint.';
  const check = `[checks.ready]\n  type = "http"\n  port = ${port}\n  path = "/ready"\n  interval = "10s"\n  timeout = "8s"`;
  return {
    advice: `Serve \`/ready\` with an action that runs \`${code}\`, and then responds with 200.`,
    examples: [inManifest(subject, `${check}\n  headers = { X-Forwarded-Proto = "https" }`)],
  };
}
