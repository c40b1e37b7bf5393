/** The cluster that several runs of the probe describe together: its members, and which of them are connected. */
import { baseOf, hostOf, isAddress, isIpv6, isShell, nonDistributedName } from '../log/node-names';
import { cannotOpenSockets } from './limits';
import type { DialResult, Distribution, NodeResponse, Report, Topology } from './report';

export interface Cluster {
  readonly reports: readonly Report[];
  /** Every node that ran the probe or that a member is connected to, except shells and other tools. Sorted. */
  readonly names: readonly string[];
  /** The members that answered, each with its last answer. */
  readonly members: readonly Member[];
  readonly member: (name: string) => Member | undefined;
  /** Each queried node's response, merged from the latest value of each part across runs. A struggling node may return only some parts. */
  readonly answers: readonly NodeResponse[];
  /** For each member whose answer timed out, the runs that waited for it. */
  readonly silent: ReadonlyMap<string, readonly Report[]>;
  /** Connected nodes that are not members. */
  readonly tools: ReadonlySet<string>;
  /** Maps a name that discovery dials, but that no node has, to the member that it probably refers to. */
  readonly misnamed: ReadonlyMap<string, string>;
}

export interface Member extends NodeResponse {
  readonly distribution: Distribution;
  /** The nodes that it is connected to, visible or hidden. */
  readonly peers: ReadonlySet<string>;
  /** Undefined if discovery was not read. */
  readonly topologies: readonly Topology[] | undefined;
  /** The node names that its discovery returns, possibly including its own. */
  readonly dials: ReadonlySet<string>;
}

/** OTP and Elixir applications that also run on shells and tools, and so do not identify a server. */
const platformApplications = new Set(
  `asn1 compiler crypto eex elixir ex_unit hex iex inets kernel logger mix observer os_mon public_key runtime_tools sasl ssl stdlib
   syntax_tools tools wx`.split(/\s+/),
);

const ownApplications = ({ applications }: NodeResponse): readonly string[] =>
  [...(applications?.keys() ?? [])].filter((name) => !platformApplications.has(name)).sort();

export const usesIpv6 = ({ distribution }: Member): boolean => distribution.protocol.startsWith('inet6');

/**
 * Whether two nodes appear to run the same application: the same release name or, without releases, the same non-platform applications.
 * Ignores versions.
 */
export function runSameApplication(a: Member, b: Member): boolean {
  const [first, second] = [a.distribution.release, b.distribution.release];
  return first !== undefined || second !== undefined ? first === second : ownApplications(a).join() === ownApplications(b).join();
}

export function clusterOf(reports: readonly Report[]): Cluster {
  const answered = new Map<string, Member>();
  const waiting = new Map<string, Report[]>();
  const parts = new Map<string, NodeResponse>();
  for (const report of reports.filter(({ node }) => node !== nonDistributedName)) {
    for (const answer of report.answers) {
      parts.set(answer.node, { ...parts.get(answer.node), ...answer });
      if (answer.distribution) answered.set(answer.node, memberOf(answer, answer.distribution));
      else if (answer.unread.some(({ part, timedOut }) => part === 'distribution' && timedOut)) {
        waiting.set(answer.node, [...(waiting.get(answer.node) ?? []), report]);
      }
    }
  }

  const all = [...answered.values()];
  const probed = new Set(reports.map(({ node }) => node).filter((node) => node !== nonDistributedName));
  const listed = new Set(all.flatMap((member) => [...member.dials, ...replicasOf(member)]));
  const visible = new Set(all.flatMap(({ distribution }) => distribution.visible));
  const servers = all.filter((member) => ownApplications(member).length > 0);

  function isMember(name: string): boolean {
    const node = answered.get(name);
    if (node?.distribution.isShell) return false;
    if (listed.has(name)) return true;
    if (!node?.applications) return probed.has(name) || (visible.has(name) && !isShell(name));
    const hasSibling = servers.some((other) => other !== node && runSameApplication(node, other));
    if (ownApplications(node).length > 0) {
      // FLAME starts copies of the application on purpose, which stay outside of the mesh.
      return probed.has(name) || visible.has(name) || (hasSibling && !node.applications.has('flame'));
    }
    if (isShell(name) && !probed.has(name)) return false;
    if (probed.has(name) && node.distribution.visible.length === 0) return true;
    return visible.has(name) && (servers.length === 0 || hasSibling);
  }

  const connected = new Set([...probed, ...all.flatMap(({ node, peers }) => [node, ...peers])]);
  const names = [...connected].filter(isMember).sort();
  const members = new Map(names.flatMap((name) => answered.get(name) ?? []).map((member) => [member.node, member]));
  return {
    reports,
    names,
    members: [...members.values()],
    member: (name) => members.get(name),
    answers: names.flatMap((name) => parts.get(name) ?? []),
    silent: new Map([...waiting].filter(([name]) => names.includes(name))),
    tools: new Set([...connected].filter((name) => !names.includes(name))),
    misnamed: misnamedAmong([...members.values()], connected),
  };
}

/** Pairs each dialled but absent name with an unlisted running node of the same host or base name, if the pairing is unambiguous. */
function misnamedAmong(members: readonly Member[], connected: ReadonlySet<string>): ReadonlyMap<string, string> {
  const meant = new Map<string, string>();
  const hasOwnBase = (node: string) => members.filter((other) => baseOf(other.node) === baseOf(node)).length === 1;
  for (const { node: lister, dials, topologies } of members) {
    const absent = [...dials].filter((name) => !connected.has(name));
    // A static host list may omit its own node, whereas a DNS query should return it.
    const listsItself = topologies?.some(({ query }) => query !== undefined);
    const unlisted = members.map(({ node }) => node).filter((node) => !dials.has(node) && (node !== lister || listsItself));
    const fits = (name: string, node: string) =>
      hostOf(name) === hostOf(node) ||
      (baseOf(name) === baseOf(node) && ((members.length > 1 && hasOwnBase(node)) || isAddress(hostOf(name)) !== isAddress(hostOf(node))));
    for (const name of absent) {
      const [node, another] = unlisted.filter((candidate) => fits(name, candidate));
      if (node !== undefined && another === undefined && absent.filter((other) => fits(other, node)).length === 1) meant.set(name, node);
    }
  }
  return meant;
}

export const dialResultOf = ({ reach }: Member, name: string): DialResult | undefined => reach?.find(({ peer }) => peer === name);

export function reaches(member: Member | undefined, name: string): boolean {
  const reach = member && dialResultOf(member, name);
  return reach !== undefined && reach.failed === undefined;
}

export function listensElsewhere({ node, distribution: { listensOn } }: Member): boolean {
  const host = hostOf(node);
  return listensOn !== undefined && !['0.0.0.0', '::', host].includes(listensOn) && isAddress(host);
}

function memberOf(answer: NodeResponse, distribution: Distribution): Member {
  const topologies = answer.discovery?.topologies.map((topology) =>
    inOwnAddressFamily(topology, distribution.protocol.startsWith('inet6')),
  );
  const { epmd, reach, ...withoutSockets } = answer;
  return {
    ...(cannotOpenSockets(answer) ? { ...withoutSockets, ...(epmd?.names && { epmd }) } : answer),
    distribution,
    peers: new Set([...distribution.visible, ...distribution.hidden]),
    topologies,
    dials: new Set(topologies?.flatMap(({ nodes }) => nodes ?? [])),
  };
}

/**
 * Keeps only the DNS results in the node's address family, if there are any. With both A and AAAA records DNS lists each node twice, and
 * only one of the two names exists.
 */
function inOwnAddressFamily(topology: Topology, ipv6: boolean): Topology {
  const usable = topology.nodes?.filter((name) => isIpv6(hostOf(name)) === ipv6);
  return topology.query !== undefined && usable?.length ? { ...topology, nodes: usable } : topology;
}

export const raNodesOf = ({ ra = [] }: NodeResponse): readonly string[] =>
  ra.flatMap(({ members = [] }) => members.map(({ node }) => node));

const replicasOf = (member: Member): readonly string[] =>
  [...(member.mnesia?.members ?? []), ...raNodesOf(member)].filter((node) => node !== member.node);

/** Whether either node reports a connection to the other. */
export const areLinked = (cluster: Cluster, a: string, b: string): boolean =>
  cluster.member(a)?.peers.has(b) === true || cluster.member(b)?.peers.has(a) === true;

/** Counts the members that a node is connected to. A name in `misnamed` is first resolved to the actual node. */
export function linkCountOf(cluster: Cluster, name: string): number {
  const node = cluster.misnamed.get(name) ?? name;
  return cluster.names.filter((other) => areLinked(cluster, node, other)).length;
}

/** Returns the cluster's connected components, largest first. */
export function sidesOf(cluster: Cluster): readonly (readonly string[])[] {
  const remaining = new Set(cluster.names);
  const sides: string[][] = [];
  for (const first of remaining) {
    const side = [first];
    remaining.delete(first);
    for (const node of side) {
      for (const other of remaining) if (areLinked(cluster, node, other) && remaining.delete(other)) side.push(other);
    }
    sides.push(side.sort());
  }
  return sides.sort((a, b) => b.length - a.length);
}

export const pairsOf = <Item>(items: readonly Item[]): readonly (readonly [Item, Item])[] =>
  items.flatMap((a, index) => items.slice(index + 1).map((b) => [a, b] as const));
