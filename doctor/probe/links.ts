/** Which connections are missing or dead: nodes that do not answer, partitions, gaps in the mesh, and expected nodes that are absent. */
import { nonDistributedName } from '../log/node-names';
import { certain, groupBy, likely, listOf, namesOf, type ProbeClue } from './clue';
import { areLinked, type Cluster, linkCountOf, type Member, pairsOf, raNodesOf, sidesOf } from './cluster';
import { whyAbsent, whyAlone, whyMisnamed, whyNotConnected, whyNotConnectedToUnprobed } from './reasons';

export function linkClues(cluster: Cluster): readonly ProbeClue[] {
  const signs = [
    ...notDistributedClues(cluster),
    ...duplicateNameClues(cluster),
    ...unresponsiveNodeClues(cluster),
    ...hiddenNodeClues(cluster),
    ...partitionClues(cluster),
    ...oneSidedLinkClues(cluster),
    ...absentNodeClues(cluster),
  ];
  // If a node is misnamed, drop `peer-not-listed`: discovery does list the node, under the name that it should have.
  const isMisnamed = signs.some(
    ({ cause, likelihood }) => ['base-name-differs', 'host-part-differs'].includes(cause) && likelihood !== 'possible',
  );
  return isMisnamed ? signs.filter(({ cause }) => cause !== 'peer-not-listed') : signs;
}

const notDistributedClues = ({ reports }: Cluster): readonly ProbeClue[] =>
  reports.some(({ node }) => node === nonDistributedName)
    ? [
        certain(
          'node-not-distributed',
          `The probe ran on ${nonDistributedName}. If it was run with eval, which starts a new VM, use rpc instead.`,
        ),
      ]
    : [];

/** Detects two VMs with the same name and overlapping lifetimes, as opposed to one node before and after a restart. */
function duplicateNameClues({ reports, member }: Cluster): readonly ProbeClue[] {
  const lives = reports.flatMap(({ time, answers }) =>
    answers.flatMap(({ node, distribution, clock }) =>
      distribution && clock && member(node) ? [{ node, creation: distribution.creation, from: time - distribution.uptime, to: time }] : [],
    ),
  );
  const roundingSeconds = 2;
  return [...groupBy(lives, ({ node }) => node)]
    .filter(([, all]) =>
      pairsOf(all).some(([a, b]) => a.creation !== b.creation && Math.max(a.from, b.from) + roundingSeconds < Math.min(a.to, b.to)),
    )
    .map(([node]) => certain('nodes-share-a-name', `Two VMs that run at the same time are both named ${node}.`, node));
}

function unresponsiveNodeClues(cluster: Cluster): readonly ProbeClue[] {
  return [...cluster.silent].map(([name, reports]) => {
    const waited = `${name} is connected, but did not answer ${namesOf(reports)} within ${(reports[0]?.timeout ?? 0) / 1000} s.`;
    const elsewhere = cluster.member(name) ? ' It answered in another run, so the link is stalled or the node has recovered.' : '';
    return certain('node-not-responding', waited + elsewhere, name);
  });
}

const isHiddenByFlag = ({ distribution, settings }: Member): boolean => distribution.isHidden || settings?.get('-dist_listen') === 'false';

function hiddenNodeClues({ names, members }: Cluster): readonly ProbeClue[] {
  if (names.length < 2) return [];
  return names.flatMap((name) => {
    const started = members.find(({ node }) => node === name)?.distribution.isHidden;
    if (members.find(({ node }) => node === name)?.settings?.get('-dist_listen') === 'false')
      return [certain('node-hidden', `${name} was started with -dist_listen false, which also makes it hidden.`, name)];
    if (started) return [certain('node-hidden', `${name} was started with -hidden, so no node has it in Node.list().`, name)];
    const viewers = members.filter((member) => !isHiddenByFlag(member) && member.distribution.hidden.includes(name));
    // Global groups hide the nodes of other groups on purpose.
    const unintended = viewers.filter(({ distribution }) => distribution.connectsAll);
    return unintended.length > 0 ? [certain('node-hidden', `${name} has only a hidden connection to ${namesOf(unintended)}.`, name)] : [];
  });
}

function partitionClues(cluster: Cluster): readonly ProbeClue[] {
  const sides = sidesOf(cluster);
  const sideOf = new Map(sides.flatMap((side) => side.map((name) => [name, side] as const)));
  const signs: ProbeClue[] =
    sides.length < 2 ? [] : sides.map((side) => certain('cluster-partitioned', describeSide(side), sides.at(-1)?.[0]));
  const [only] = cluster.members;
  if (only && cluster.names.length === 1) signs.push(...whyAlone(only));

  for (const [first, second] of pairsOf(cluster.names)) {
    const [a, b] = [cluster.member(first), cluster.member(second)];
    if ((!a && !b) || areLinked(cluster, first, second)) continue;
    if (sideOf.get(first) === sideOf.get(second)) {
      if (!expectsLink(cluster, first, second)) continue;
      signs.push(certain('link-missing', `${first} and ${second} are not connected, although a path joins them.`, a ? second : first));
    }
    if (a && b)
      signs.push(
        ...(linkCountOf(cluster, first) < linkCountOf(cluster, second) ? whyNotConnected(b, a, cluster) : whyNotConnected(a, b, cluster)),
      );
    else if (a) signs.push(...whyNotConnectedToUnprobed(a, second, cluster));
    else if (b) signs.push(...whyNotConnectedToUnprobed(b, first, cluster));
  }
  return signs;
}

const describeSide = (side: readonly string[]): string =>
  side.length === 1 ? `${side[0]} is connected to no other node.` : `${listOf(side)} are connected only among themselves.`;

/** Whether two nodes should be connected: discovery lists one for the other, or neither is hidden and some node has `connect_all` on. */
function expectsLink(cluster: Cluster, first: string, second: string): boolean {
  const ends = [cluster.member(first), cluster.member(second)];
  if (ends[0]?.dials.has(second) || ends[1]?.dials.has(first)) return true;
  return !ends.some((end) => end?.distribution.isHidden) && cluster.members.some(({ distribution }) => distribution.connectsAll);
}

function oneSidedLinkClues({ members }: Cluster): readonly ProbeClue[] {
  return members.flatMap((a) =>
    members
      .filter((b) => a.peers.has(b.node) && !b.peers.has(a.node))
      .map((b) => likely('views-disagree', `${a.node} lists ${b.node} as connected, but ${b.node} does not list ${a.node}.`, b.node)),
  );
}

/**
 * Returns the nodes that are only in the Mnesia schema, which keeps a node until it is removed explicitly. They count as former members,
 * provided that discovery lists the current ones.
 */
export function formerMnesiaNodes({ members, names }: Cluster): ReadonlySet<string> {
  const discovered = new Set(members.flatMap(({ dials }) => [...dials]));
  if (discovered.size === 0) return new Set();
  return new Set(members.flatMap(({ mnesia }) => mnesia?.members ?? []).filter((name) => !discovered.has(name) && !names.includes(name)));
}

function absentNodeClues(cluster: Cluster): readonly ProbeClue[] {
  const present = new Set([...cluster.names, ...cluster.tools]);
  const former = formerMnesiaNodes(cluster);
  const expectations = (member: Member): readonly (readonly [source: string, names: readonly string[]])[] => [
    ...(member.topologies ?? []).map(({ strategy, nodes = [] }) => [strategy, nodes] as const),
    ['the Mnesia schema', member.mnesia?.members.filter((name) => !former.has(name)) ?? []],
    ['a :ra cluster', raNodesOf(member)],
  ];
  const missed = cluster.members.flatMap((member) =>
    expectations(member).flatMap(([source, names]) => names.filter((name) => !present.has(name)).map((name) => ({ member, source, name }))),
  );
  return [...groupBy(missed, ({ name }) => name)].flatMap(([name, all]) => {
    const sources = listOf(new Set(all.map(({ source }) => source)));
    const members = [...new Set(all.map(({ member }) => member))];
    const meant = cluster.misnamed.get(name);
    if (meant !== undefined) return members.flatMap((member) => whyMisnamed(member, name, meant, cluster));
    return [
      certain(
        'expected-node-absent',
        `No probed node is connected to ${name}, which is listed by ${sources} on ${namesOf(members)}.`,
        name,
      ),
      ...members.flatMap((member) => whyAbsent(member, name, cluster)),
    ];
  });
}
