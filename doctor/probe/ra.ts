/** `:ra` clusters without a quorum, with two leaders or none, or with a stopped member. */

import { certain, groupBy, likely, listOf, namesOf, type ProbeClue } from './clue';
import { areLinked, type Cluster } from './cluster';
import type { RaMember, RaServer } from './report';

type Server = RaServer & { readonly node: string };

/** The maximum number of `:ra` servers that the probe reads on one node. */
export const maxProbedRaServers = 50;

const idOf = ({ name, node }: RaMember): string => `${name} ${node}`;

export const raClues = (cluster: Cluster): readonly ProbeClue[] => groupsOf(cluster).flatMap((servers) => raGroupClues(servers, cluster));

/** Groups servers into `:ra` clusters by their member lists and by name, so that same-named servers that formed separately are compared. */
function groupsOf({ members }: Cluster): readonly (readonly Server[])[] {
  const servers = members.flatMap(({ node, ra = [] }) => ra.map((server) => ({ ...server, node })));
  const parents = new Map<string, string>();
  const rootOf = (name: string): string => {
    const parent = parents.get(name);
    return parent === undefined ? name : rootOf(parent);
  };
  for (const { name, members: listed = [] } of servers) {
    for (const other of listed) if (rootOf(other.name) !== rootOf(name)) parents.set(rootOf(other.name), rootOf(name));
  }
  return [...groupBy(servers, ({ name }) => rootOf(name)).values()];
}

function raGroupClues(servers: readonly Server[], cluster: Cluster): readonly ProbeClue[] {
  const name = servers[0]?.name;
  const byId = new Map(servers.map((server) => [idOf(server), server]));
  const isStopped = (member: RaMember) =>
    !byId.has(idOf(member)) && (cluster.member(member.node)?.ra?.length ?? maxProbedRaServers) < maxProbedRaServers;
  const quorums = servers.flatMap((server) => {
    const voters = server.members?.filter((member) => byId.get(idOf(member))?.isVoter !== false) ?? [];
    const isUp = ({ node }: RaMember) => node === server.node || (areLinked(cluster, server.node, node) && !cluster.silent.has(node));
    const reached = voters.filter((member) => isUp(member) && !isStopped(member));
    return voters.length > 0 ? [{ server, voters, reached, isMajority: reached.length * 2 > voters.length }] : [];
  });
  const leaders = servers.filter(({ state }) => state === 'leader');
  const working = quorums.filter(({ server, isMajority }) => isMajority && leaders.includes(server)).map(({ server }) => server);
  const memberships = [...groupBy(servers, ({ members }) => members?.map(idOf).sort().join()).values()];
  const signs: ProbeClue[] = [];

  if (memberships.length > 1) {
    for (const same of memberships) {
      signs.push(likely('ra-members-disagree', `On ${namesOf(same)}, the members of ${name} are ${namesOf(same[0]?.members ?? [])}.`));
    }
  }
  if (leaders.length > 1 && leaders.some(({ members = [] }) => members.length > 1)) {
    const each = leaders.map(({ node, term }) => (term ? `${node} (term ${term})` : node));
    signs.push(certain('ra-two-leaders', `${name} has a leader on each of ${listOf(each)}.`));
  }
  for (const { server, voters, reached, isMajority } of quorums) {
    // A follower needs only its leader.
    if (isMajority || working.some(({ node }) => areLinked(cluster, node, server.node))) continue;
    const needed = (voters.length >> 1) + 1;
    signs.push(
      certain(
        'ra-no-majority',
        `${server.node} reaches ${reached.length} of the ${voters.length} members of ${name}, and a quorum is ${needed}.`,
      ),
    );
  }
  const stopped = servers.flatMap(({ members = [] }) => members.filter(isStopped));
  if (stopped.length > 0) {
    signs.push(
      certain('ra-server-stopped', `No server of ${name} runs on ${namesOf(stopped)}, although it has a member there.`, stopped[0]?.node),
    );
  }
  const couldElect = quorums.some(({ isMajority, reached }) => isMajority && reached.every((member) => byId.has(idOf(member))));
  if (leaders.length === 0 && couldElect && cluster.silent.size === 0) {
    signs.push(
      likely('ra-no-leader', `${name} has a quorum and no leader: ${listOf(servers.map(({ node, state }) => `${state} on ${node}`))}.`),
    );
  }
  return name === undefined ? signs : signs.map((sign) => ({ ...sign, server: name }));
}
