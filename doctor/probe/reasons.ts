/** Explains why two nodes are not connected, from their settings and discovery results. */
import { baseOf, hostOf, isAddress, isIpv6, isLoopback, isShell } from '../log/node-names';
import { certain, likely, listOf, type ProbeClue, possible } from './clue';
import { type Cluster, dialResultOf, listensElsewhere, type Member, reaches, runSameApplication, usesIpv6 } from './cluster';
import { differingSettings, portMismatchClues } from './differences';
import { describeDialResult } from './reach';

/** Explains a missing link between two probed nodes. `b` is the outlier, which the confirming commands target. */
export function whyNotConnected(a: Member, b: Member, cluster: Cluster): readonly ProbeClue[] {
  const obstacles = [
    ...protocolMismatchClues(a, b),
    ...portMismatchClues(a, b),
    ...portMismatchClues(b, a),
    ...obstaclesTo(a, b.node, cluster),
    ...obstaclesTo(b, a.node, cluster),
    ...wrongInterface(a),
    ...wrongInterface(b),
  ];
  if (obstacles.some(({ likelihood }) => likelihood === 'certain')) return obstacles;
  const undialled = obstacles.length > 0 ? [] : whyNotDialled(a, b, cluster);
  const hasOwnCause = ({ setting }: ProbeClue) =>
    setting === 'dist_auto_connect' && undialled.some(({ cause }) => cause === 'auto-connect-off');
  const differences = differingSettings(a, b, cluster).filter((sign) => !hasOwnCause(sign));
  if (obstacles.length > 0) return [...obstacles, ...differences];
  if (undialled.some(({ likelihood }) => likelihood === 'certain')) return undialled;
  const arePortsOpen = reaches(a, b.node) || reaches(b, a.node);
  const ports = arePortsOpen ? ' and an open port' : '';
  const text = `${a.node} and ${b.node} have compatible names and protocols${ports}, and are not connected.`;
  const usesTls = a.distribution.protocol.endsWith('_tls');
  // If a port is open, discovery dials and TLS is off, the handshake is probably failing on the cookie.
  const cookies = arePortsOpen && undialled.length === 0 && !usesTls ? likely : possible;
  return [
    ...differences,
    ...undialled,
    ...(usesTls ? [possible('tls-distribution-mismatch', text, b.node)] : []),
    cookies('cookies-differ', text, b.node),
    ...(arePortsOpen ? [] : [possible('port-blocked', text, b.node)]),
  ];
}

/** Explains a missing link to `name`, which is connected to another node but was not probed. */
export function whyNotConnectedToUnprobed(member: Member, name: string, cluster: Cluster): readonly ProbeClue[] {
  const obstacles = obstaclesTo(member, name, cluster);
  const text = `${name} runs, and ${member.node} is not connected to it.`;
  const guesses = ['cookies-differ', ...(reaches(member, name) ? [] : ['port-blocked'])];
  return obstacles.length > 0 ? obstacles : guesses.map((cause) => possible(cause, text, name));
}

/** Explains why no node is connected to `name`, although `member` expects it. */
export function whyAbsent(member: Member, name: string, cluster: Cluster): readonly ProbeClue[] {
  const obstacles = [...obstaclesTo(member, name, cluster), ...misnamedNodeClues(member, name, cluster)];
  if (obstacles.some(({ likelihood }) => likelihood === 'certain')) return obstacles;
  const signs = [...obstacles, ...(cluesFromDialling(member, name, cluster) ?? cluesFromEpmd(name, cluster))];
  const isRunning = !signs.some(({ cause }) => cause === 'peer-not-running');
  return isRunning && obstacles.every(({ likelihood }) => likelihood === 'possible') ? [...noRetryClues([member]), ...signs] : signs;
}

/** Reports that `member` dials `name`, while the intended node runs as `node`. */
export function whyMisnamed(member: Member, name: string, node: string, cluster: Cluster): readonly ProbeClue[] {
  const cause = hostOf(name) === hostOf(node) ? 'base-name-differs' : 'host-part-differs';
  const isCertain = misnamedNodeClues(member, name, cluster).some((sign) => sign.cause === cause && sign.likelihood === 'certain');
  const sign = (isCertain ? certain : likely)(cause, `Discovery dials ${name}, but that node is named ${node}.`, name);
  return member.node === node ? [sign] : [...obstaclesTo(member, name, cluster), sign];
}

/** Explains why `member` is the only known node. */
export function whyAlone(member: Member): readonly ProbeClue[] {
  if ([...member.dials].some((name) => name !== member.node)) return [];
  return [...idleDiscovery(member), ...noAutoConnect(member)];
}

function protocolMismatchClues(a: Member, b: Member): readonly ProbeClue[] {
  const signs: ProbeClue[] = [];
  const each = (read: (member: Member) => string | undefined) => `${read(a)} on ${a.node}, and ${read(b)} on ${b.node}`;
  const [first, second] = [a.distribution, b.distribution];
  if (first.longNames !== undefined && second.longNames !== undefined && first.longNames !== second.longNames) {
    const [long, short] = first.longNames ? [a, b] : [b, a];
    signs.push(certain('short-name-dials-long', `${short.node} has a short name, and ${long.node} a long one.`, long.node));
  }
  const protocols = `The distribution protocol is ${each(({ distribution }) => distribution.protocol)}.`;
  if (usesIpv6(a) !== usesIpv6(b)) signs.push(certain('address-families-differ', protocols, b.node));
  if (first.protocol.endsWith('_tls') !== second.protocol.endsWith('_tls')) {
    signs.push(certain('tls-distribution-mismatch', protocols, b.node));
  }
  const epmdOf = ({ epmd }: Member) => epmd && (epmd.isUsed ? `on port ${epmd.port}` : 'not used');
  if (a.epmd && b.epmd && epmdOf(a) !== epmdOf(b)) signs.push(certain('peer-not-in-epmd', `epmd is ${each(epmdOf)}.`, b.node));
  if (Math.abs(Number(first.otp) - Number(second.otp)) > 2) {
    signs.push(likely('otp-versions-incompatible', `OTP is ${each(({ distribution }) => distribution.otp)}.`, b.node));
  }
  return signs;
}

/** Returns the settings that prevent a member from dialling `name` or accepting its connection. */
function obstaclesTo({ node, distribution }: Member, name: string, { reports, member }: Cluster): readonly ProbeClue[] {
  const host = hostOf(name);
  if (!host) return [certain('name-without-host', `${node} dials ${name}.`, name)];
  const signs: ProbeClue[] = [];
  if (distribution.longNames === false && host.includes('.')) {
    signs.push(certain('short-name-dials-long', `${node} has a short name, so it cannot connect to ${name}.`, name));
  }
  // If the peer is known to use short names, the mismatch is reported for the peer instead.
  if (distribution.longNames && !host.includes('.') && !isIpv6(host) && member(name)?.distribution.longNames !== false) {
    signs.push(certain('long-name-dials-short', `${node} has a long name, so it cannot connect to ${name}.`, name));
  }
  const peer = member(name);
  const isOtherFamily =
    isAddress(host) && distribution.protocol.startsWith('inet') && isIpv6(host) !== distribution.protocol.startsWith('inet6');
  // If the peer's protocol fits its address, the two protocols differ, which is a cause of its own.
  if (isOtherFamily && (!peer || usesIpv6(peer) !== isIpv6(host))) {
    const cause = isIpv6(host) ? 'ipv6-without-inet6' : 'ipv4-with-inet6';
    signs.push(certain(cause, `${node} uses ${distribution.protocol}, so it cannot connect to ${name}.`, name));
  }
  // An entry may also be a bare host or a bare base name.
  if (distribution.allowed.length > 0 && ![name, host, `@${host}`, baseOf(name)].some((entry) => distribution.allowed.includes(entry))) {
    signs.push(certain('node-not-allowed', `${node} allows only ${listOf(distribution.allowed)}, and not ${name}.`, name));
  }
  if (reports.some((report) => report.node === node && report.otherCookieFor.includes(name))) {
    signs.push(likely('peer-cookie-set', `${node} uses another cookie than its own for ${name}.`, name));
  }
  return signs;
}

function wrongInterface(member: Member): readonly ProbeClue[] {
  const { node, distribution } = member;
  return listensElsewhere(member) ? [likely('listens-on-other-address', `${node} listens only on ${distribution.listensOn}.`, node)] : [];
}

/** Looks for a running node that discovery omits and that shares the host or base name of the absent `name`. */
function misnamedNodeClues(member: Member, name: string, { members }: Cluster): readonly ProbeClue[] {
  if (!member.dials.has(name)) return [];
  const isFromDns = member.topologies?.some(({ query, nodes }) => query !== undefined && nodes?.includes(name));
  // A static host list may omit its own node, so check only the other nodes' lists.
  const listers = (node: string) => (isFromDns ? [member] : members.filter((other) => other.node !== node));
  return members.flatMap((running) => {
    const { node } = running;
    const hasSameHost = hostOf(node) === hostOf(name);
    if (!hasSameHost && baseOf(node) !== baseOf(name)) return [];
    if (running.dials.has(node) && !isFromDns) return [];
    if (listers(node).length === 0 || listers(node).some(({ dials }) => dials.has(node))) return [];
    const text = `Discovery dials ${name}, and does not list the running ${node}.`;
    const sign = isFromDns && runSameApplication(member, running) ? certain : likely;
    if (hasSameHost) return [sign('base-name-differs', text, name)];
    if (isAddress(hostOf(name)) !== isAddress(hostOf(node))) return [sign('host-part-differs', text, name)];
    const isOneAddress = isFromDns && member.dials.size === 1;
    return [possible('host-part-differs', text, name), ...(isOneAddress ? [possible('service-not-headless', text, name)] : [])];
  });
}

/** Infers causes from `member`'s attempt to dial the absent `name`. Returns undefined if it made none. */
function cluesFromDialling(member: Member, name: string, cluster: Cluster): readonly ProbeClue[] | undefined {
  const reach = dialResultOf(member, name);
  if (!reach) return undefined;
  const text = describeDialResult(member, reach);
  const guesses = (...causes: string[]) => causes.map((cause) => possible(cause, text, name));
  if (member.epmd?.dials !== undefined && reach.failed !== 'dns') {
    if (!reach.failed)
      return guesses('cookies-differ', 'base-name-differs', 'peer-frozen', 'host-part-differs', 'tls-distribution-mismatch');
    if (reach.reason !== 'econnrefused') return guesses('port-blocked', 'peer-not-running');
    return [likely('peer-not-running', text, name), ...guesses('distribution-ports-differ', 'listens-on-other-address', 'port-blocked')];
  }
  switch (reach.failed) {
    case 'dns':
      return [(reach.reason === 'nxdomain' ? certain : likely)('host-does-not-resolve', text, name)];
    case 'epmd':
      return guesses('peer-not-running', 'epmd-unreachable', 'peer-not-in-epmd', 'host-part-differs');
    case 'name':
      return notInEpmdClues(name, reach.names, text, cluster);
    case 'port':
      return [likely('port-blocked', text, name), ...guesses('listens-on-other-address')];
    default:
      return guesses(
        'cookies-differ',
        'peer-frozen',
        'host-part-differs',
        'tls-distribution-mismatch',
        'node-not-allowed',
        'descriptors-exhausted',
      );
  }
}

/** Infers whether `name` runs from the epmd listing of another node on the same host. */
function cluesFromEpmd(name: string, cluster: Cluster): readonly ProbeClue[] {
  const { members } = cluster;
  const host = hostOf(name);
  const neighbour = members.find(
    ({ node, epmd }) => epmd?.names && (hostOf(node) === host || (isLoopback(host) && isLoopback(hostOf(node)))),
  );
  const registered = neighbour?.epmd?.names;
  if (!neighbour || !registered) {
    const text = `${name} was not probed, so it is not known whether it runs.`;
    return ['cookies-differ', 'port-blocked', 'peer-not-running', 'base-name-differs'].map((cause) => possible(cause, text, name));
  }
  // Several addresses of one host can share a base name, and then the entry is that of another node.
  if (registered.has(baseOf(name)) && !members.some(({ node }) => node !== name && baseOf(node) === baseOf(name))) {
    const text = `epmd on ${host} lists ${baseOf(name)} at port ${registered.get(baseOf(name))}, so a VM of that name runs there.`;
    return ['cookies-differ', 'peer-frozen', 'host-part-differs', 'port-blocked'].map((cause) => possible(cause, text, name));
  }
  return notInEpmdClues(name, registered, `epmd on the host of ${neighbour.node} has no entry for ${name}.`, cluster);
}

function notInEpmdClues(
  name: string,
  registered: ReadonlyMap<string, number>,
  text: string,
  { members, names, tools }: Cluster,
): readonly ProbeClue[] {
  const known = new Set([...names, ...tools, ...members.flatMap(({ dials }) => [...dials])].map(baseOf));
  const strangers = [...registered.keys()].filter((base) => !known.has(base) && !isShell(base));
  return [
    ...(strangers.length > 0
      ? [likely('base-name-differs', `${text} It lists ${listOf(strangers)}, to which no node is connected.`, name)]
      : []),
    likely('peer-not-running', text, name),
    possible('peer-not-in-epmd', text, name),
  ];
}

function whyNotDialled(a: Member, b: Member, { members }: Cluster): readonly ProbeClue[] {
  const unmeshed = members.some(({ distribution }) => distribution.connectsAll)
    ? [a, b].filter(({ distribution }) => !distribution.connectsAll)
    : [];
  const signs = [
    ...[a, b].flatMap(suspendedDiscovery),
    ...unmeshed.map(({ node }) => likely('connect-all-off', `${node} does not connect to the peers of its peers.`, node)),
    // Discovery connects explicitly, so `dist_auto_connect` does not affect it.
    ...(keepsDialling(a, b) || keepsDialling(b, a) ? [] : [a, b].flatMap(noAutoConnect)),
  ];
  if (a.dials.has(b.node) || b.dials.has(a.node)) return [...signs, ...noRetryClues([a, b])];
  const isKnown = ({ topologies, discovery }: Member) => discovery?.complete && topologies?.every(({ nodes }) => nodes !== undefined);
  const idle = [a, b].flatMap(idleDiscovery);
  if (idle.length > 0 || !isKnown(a) || !isKnown(b)) return [...signs, ...idle];
  if (a.dials.size + b.dials.size === 0) {
    return [...signs, possible('discovery-off', `Neither libcluster nor dns_cluster runs on ${a.node} or ${b.node}.`)];
  }
  return [...signs, likely('peer-not-listed', `The discovery of neither ${a.node} nor ${b.node} lists the other.`, b.node)];
}

const suspendedDiscovery = ({ node, topologies = [] }: Member): readonly ProbeClue[] =>
  topologies
    .filter(({ isSuspended }) => isSuspended)
    .map(({ strategy }) => likely('discovery-off', `The process of ${strategy} on ${node} is suspended, so it dials nobody.`, node));

const keepsDialling = ({ topologies = [] }: Member, { node }: Member): boolean =>
  topologies.some(({ nodes, retries }) => retries && nodes?.includes(node));

const noAutoConnect = ({ node, distribution: { autoConnect } }: Member): readonly ProbeClue[] =>
  autoConnect === 'never' || autoConnect === 'once'
    ? [likely('auto-connect-off', `dist_auto_connect is ${autoConnect} on ${node}.`, node)]
    : [];

function noRetryClues(members: readonly Member[]): readonly ProbeClue[] {
  const topologies = members.flatMap(({ topologies = [] }) => topologies);
  if (topologies.length === 0 || topologies.some(({ retries }) => retries)) return [];
  return members
    .filter(({ dials }) => dials.size > 0)
    .map(({ node }) => likely('strategy-connects-once', `The topology of ${node} has no timeout, so it dialled its hosts only at boot.`));
}

/** Detects discovery that is off, stuck, or finds no peers. */
function idleDiscovery({ node, topologies, discovery, applications, peers, unread }: Member): readonly ProbeClue[] {
  if (!topologies) {
    const isStuck = unread.length === 1 && unread[0]?.timedOut;
    return isStuck ? [possible('dns-server-fails', `${node} answers, but reading its discovery, which asks DNS, timed out.`)] : [];
  }
  const library = ['libcluster', 'dns_cluster'].find((name) => applications?.has(name));
  if (topologies.length === 0) {
    return library && discovery?.complete ? [likely('discovery-off', `${node} has ${library}, but runs no topology or query.`)] : [];
  }
  return topologies.flatMap(({ strategy, query, nodes }) => {
    if (nodes === undefined) {
      const hasPeers = [...peers].some((peer) => !isShell(peer));
      const cause = strategy === 'Cluster.Strategy.Gossip' ? 'gossip-gets-no-packets' : 'discovery-finds-nobody';
      return hasPeers ? [] : [possible(cause, `${strategy} has connected ${node} to no other node.`)];
    }
    if (nodes.some((name) => name !== node)) return [];
    const answer = nodes.length === 0 ? 'no node' : 'only the node itself';
    return [likely('discovery-finds-nobody', `On ${node}, ${strategy} gives ${answer}${query === undefined ? '' : ` for ${query}`}.`)];
  });
}
