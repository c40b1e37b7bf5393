/** Judges a design's requirements from doctor's reading of the project. */
import type { FilePlace, ReleaseNode, ReleaseSetup } from '../../../core/libraries/release-setup';
import { isOn, nodesOfApp, unread } from '../deployment/existing';
import type { GeneratedCode } from '../types';
import { probeCommandOf, rpcFaultOf } from './commands';
import { sharesNetwork } from './examples';
import { beforeSecondNode, membersKeepRunning, neverAllStopped } from './keeps-running';
import { memberList } from './member-list';
import { nodesConnect } from './nodes-connect';
import { oldMeetsNew } from './old-meets-new';
import { oneAtATime } from './one-at-a-time';
import { ownDisk } from './own-disk';
import { rolloutWaits, timeToSync } from './rollout-waits';
import { sharedCookie } from './shared-cookie';
import { stableName } from './stable-name';
import type { DeploymentNeeds, Requirement, RequirementId, RequirementResult, Subject } from './types';

const requirements: Readonly<Record<RequirementId, Requirement>> = {
  'stable-name': stableName,
  'own-disk': ownDisk,
  'member-list': memberList,
  'nodes-connect': nodesConnect,
  'shared-cookie': sharedCookie,
  'old-meets-new': oldMeetsNew,
  'one-at-a-time': oneAtATime,
  'time-to-sync': timeToSync,
  'rollout-waits': rolloutWaits,
  'never-all-stopped': neverAllStopped,
  'members-keep-running': membersKeepRunning,
};

/** The requirements whose examples have the nodes’ hosts. */
const namesHosts: readonly RequirementId[] = ['stable-name', 'member-list', 'nodes-connect', 'old-meets-new'];

const statuses: readonly RequirementResult['status'][] = ['not-met', 'unknown', 'met'];
const rankOf = ({ status, need }: RequirementResult): number => (need ? ['boot', 'change'].indexOf(need) : 2 + statuses.indexOf(status));
const worstFirst = (a: RequirementResult, b: RequirementResult): number => rankOf(a) - rankOf(b);
const isStateful = ({ container }: ReleaseNode): boolean => container?.pod?.kind === 'StatefulSet';

/** Gives each requirement the result of its worst node, in the order of the list. Also returns the command that probes a node. */
export function judged(
  needs: DeploymentNeeds,
  setup: ReleaseSetup = unread,
): Pick<GeneratedCode, 'requirements' | 'caution' | 'probe' | 'probeFault' | 'unusedPaths'> {
  const subjects = subjectsOf(needs, setup);
  const members = subjects.flatMap((one) =>
    one.peers.some(isStateful) ? (isStateful(one.node) ? { ...one, peers: one.peers.filter(isStateful) } : []) : one,
  );
  const worstOf = (id: RequirementId) =>
    (requirements[id].isForMembers && needs.members > 0 ? members : subjects).map((one) => resultFor(id, one, setup)).sort(worstFirst)[0];
  return {
    requirements: needs.ids.flatMap((id) => worstOf(id) ?? []).sort(worstFirst),
    caution: subjects.map(beforeSecondNode).find(Boolean),
    probe: subjects[0] && probeCommandOf(subjects[0]),
    probeFault: subjects[0] && rpcFaultOf(subjects[0]),
    unusedPaths: (setup.unusedPaths ?? []).filter((path) => !subjects.some(({ node }) => node.container?.path === path)),
  };
}

function resultFor(id: RequirementId, subject: Subject, setup: ReleaseSetup): RequirementResult {
  const { text: requirement, guide, fault: faultOf, isOfWorkload, dependsOnVersion } = requirements[id];
  const { node, needs, platform } = subject;
  const fault = faultOf(subject);
  const {
    place: found,
    advice,
    check,
    examples = [],
    ...rest
  } = { place: node.container ?? settingOf(id, node), ...guide(subject), ...fault };
  // A place can be a whole container or name, whose other fields are not part of the report.
  const common = { id, requirement, place: found && { path: found.path, line: found.line } };
  const others = setup.paths.filter((path) => !needs.ownPaths.includes(path));
  // An image or a start script of the user's can change what the node does, but not how Kubernetes replaces it.
  const isSealed = isOfWorkload
    ? others.every((path) => path === node.script || setup.imagePaths?.includes(path))
    : others.length === 0 && needs.ownsDiscovery;
  if (!fault && isSealed && !dependsOnVersion?.(subject) && needs.ownPaths.includes(node.container?.path ?? ''))
    return { ...common, status: 'met', reason: 'The generated files see to it.', action: rest.action };
  // An example for a platform or a workload that is not identified could break a deployment that works.
  const isIdentified = node.container || platform === 'hosts' || platform === 'fly';
  return {
    ...common,
    ...(fault ? { status: 'not-met' } : { status: 'unknown', check }),
    ...rest,
    advice: advice ? `${rest.action} ${advice}` : rest.action,
    examples: isIdentified && !(sharesNetwork(subject) && namesHosts.includes(id)) ? examples : [],
  };
}

/** The place that configures what a requirement is about, for a node that has no container. */
function settingOf(id: RequirementId, { cookie, discovery }: ReleaseNode): FilePlace | undefined {
  const { path, line } = discovery[0] ?? {};
  if (id === 'nodes-connect' && path && line) return { path, line };
  return id === 'shared-cookie' ? cookie : undefined;
}

function subjectsOf(needs: DeploymentNeeds, { nodes: read, mentioned = [] }: ReleaseSetup): readonly Subject[] {
  const all = nodesOfApp(read, needs.app, needs.root);
  const choices = [
    all.filter((node) => node.container && isOn(needs.platform, node)),
    all.map((node) => ({ ...node, container: node.loneService })).filter((node) => node.container && isOn(needs.platform, node)),
    all.filter(({ container }) => !container),
  ];
  const nodes = choices.find((some) => some.length > 0) ?? [unreadNode(needs)];
  const environmentOf = ({ container }: ReleaseNode) => `${container?.platform} ${container?.environment}`;
  return nodes.map((node) => ({
    needs,
    node,
    peers: nodes.filter((other) => environmentOf(other) === environmentOf(node)),
    platform: node.container?.platform ?? needs.platform,
    mentioned,
  }));
}

const unreadNode = ({ root }: DeploymentNeeds): ReleaseNode => ({
  script: `${root}rel/env.sh.eex`,
  startedBy: 'release',
  isComplete: false,
  identity: { text: undefined, base: 'unknown', host: 'unknown' },
  variables: [],
  directories: {},
  listed: [],
  remarks: [],
  discovery: [],
});
