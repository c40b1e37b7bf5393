/** Judges a design's requirements from doctor's reading of the project. */
import type { ReleaseNode, ReleaseSetup } from '../../../core/libraries/release-setup';
import { isOn, nodesOfApp } from '../deployment/existing';
import { membersKeepRunning, neverAllStopped } from './keeps-running';
import { memberList } from './member-list';
import { nodesConnect } from './nodes-connect';
import { oldMeetsNew } from './old-meets-new';
import { oneAtATime } from './one-at-a-time';
import { ownDisk } from './own-disk';
import { rolloutWaits, timeToSync } from './rollout-waits';
import { sharedCookie } from './shared-cookie';
import { stableName } from './stable-name';
import type { DeploymentNeeds, Requirement, RequirementId, RequirementResult, Subject, Verdict } from './types';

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

const statuses: readonly Verdict['status'][] = ['not-met', 'unknown', 'met'];
const worstFirst = (a: Verdict, b: Verdict): number => statuses.indexOf(a.status) - statuses.indexOf(b.status);
const isStateful = ({ container }: ReleaseNode): boolean => container?.pod?.kind === 'StatefulSet';

/** A requirement is met only if it is met for every node. Without `setup`, each is unknown. What is not met comes first. */
export function judged(needs: DeploymentNeeds, setup: ReleaseSetup | undefined): readonly RequirementResult[] {
  const subjects = subjectsOf(needs, nodesOfApp(setup?.nodes ?? [], needs.app, needs.root));
  const members = subjects.flatMap((one) =>
    one.peers.some(isStateful) ? (isStateful(one.node) ? { ...one, peers: one.peers.filter(isStateful) } : []) : one,
  );
  return needs.ids
    .flatMap((id) => {
      const { text, isForMembers, judge } = requirements[id];
      const [worst] = (isForMembers && needs.members > 0 ? members : subjects)
        .map((subject) => verdictFor(subject, judge))
        .sort(worstFirst);
      return worst ? { id, requirement: text, ...worst } : [];
    })
    .sort(worstFirst);
}

/** An example for a platform or a workload that is not identified could break a deployment that works. */
function verdictFor(subject: Subject, judge: Requirement['judge']): Verdict {
  const isIdentified = subject.node.container || subject.platform === 'hosts' || subject.platform === 'fly';
  const { place, ...verdict } = judge(subject);
  // A place can be a whole container or name, whose other fields are not part of the report.
  return { ...verdict, ...(place && { place: { path: place.path, line: place.line } }), ...(!isIdentified && { examples: [] }) };
}

function subjectsOf(needs: DeploymentNeeds, all: readonly ReleaseNode[]): readonly Subject[] {
  const choices = [all.filter((node) => node.container && isOn(needs.platform, node)), all.filter(({ container }) => !container)];
  const nodes = choices.find((some) => some.length > 0) ?? [unreadNode(needs)];
  const environmentOf = ({ container }: ReleaseNode) => `${container?.platform} ${container?.environment}`;
  return nodes.map((node) => ({
    needs,
    node,
    peers: nodes.filter((other) => environmentOf(other) === environmentOf(node)),
    platform: node.container?.platform ?? needs.platform,
  }));
}

const unreadNode = ({ root }: DeploymentNeeds): ReleaseNode => ({
  release: undefined,
  script: `${root}rel/env.sh.eex`,
  scriptIgnoredBy: undefined,
  startedBy: 'release',
  isComplete: false,
  executable: undefined,
  name: undefined,
  identity: { text: undefined, base: 'unknown', host: 'unknown' },
  distribution: undefined,
  ipv6: undefined,
  cookie: undefined,
  cookieSource: undefined,
  variables: [],
  directories: {},
  listed: [],
  remarks: [],
  discovery: [],
  container: undefined,
});
