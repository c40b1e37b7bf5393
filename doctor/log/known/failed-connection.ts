/** Log lines that report a failed connection without a reason. The cause is inferred from the rest of the log. */
import {
  clusterIp,
  connectedLine,
  disconnectedLine,
  epmdNames,
  gossipHeartbeatLine,
  gossipStrategyLine,
  ownNames,
  peerOf,
  sigtermLine,
  unnamedNode,
} from '../context';
import {
  certain,
  findLater,
  type KnownLine,
  type Log,
  type LogMatch,
  likely,
  possible,
  type Suspicion,
  suspicionsOf,
  withDistinguishingValue,
  withRemainingCauses,
} from '../log-line';
import { baseOf, hostOf, isAddress, isIpv4, isIpv6, isLoopback, isShell, nonDistributedName } from '../node-names';
import { connectionsFromPeer, hasConnectedSince, laterConnection } from '../over';
import { mayBeLogOf, sourcesOf } from '../sources';
import { elapsed } from '../time';
import { diallingDisallowed, disallowedNode, wrongCookie } from './handshake';
import { tickTimeout } from './lost-connection';
import { illegalHost, noConnectionId } from './names';
import { whyPeerIsDown } from './node-down';
import { tlsCauses } from './tls';

/** The number of failed connection attempts that is normal while a peer starts or stops. */
const maxFailuresDuringRollout = 3;

const notPartOfNetwork: KnownLine = {
  origin: 'libcluster: lib/strategy',
  causes: ['node-not-distributed'],
  forms: ['unable to connect to <peer>: not part of network', 'Node.connect(<peer>) :ignored'],
};

export const unableToConnect: KnownLine = {
  origin: 'libcluster: lib/strategy',
  causes: ['base-name-differs', 'cookies-differ', 'port-blocked', 'host-part-differs', 'peer-not-running'],
  forms: [
    '[libcluster:<word>] unable to connect to <peer>',
    'unable to connect to <node>',
    'Node.connect(<node>) false',
    'Node.connect <node> false',
    'Node.ping(<node>) :pang',
    'Node.ping <node> :pang',
    'net_adm:ping(<erlang>). pang',
    'net_adm.ping(<node>) :pang',
  ],
  repeats: true,
  isOver: hasConnectedSince,
  suggests(seen, log) {
    const peer = peerOf(seen) ?? '';
    if (log.all(notPartOfNetwork).some((other) => other.source === seen.source)) return [];
    if (peer === nonDistributedName) return [withDistinguishingValue(peer, likely('gossip-hears-stranger'))];
    const host = hostOf(peer);
    if (!host) return [withDistinguishingValue(peer, certain('name-without-host'))];
    const dialled = { seen, peer, host };
    const explained = causesFromOtherLines(dialled, log);
    if (explained.length > 0) return explained;
    const later = laterConnection(seen, log);
    if (later) return [{ ...likely('peer-not-running', later), isResolved: true }];
    const down = whyPeerIsDown(seen, log, seen.count > maxFailuresDuringRollout);
    if (down.length > 0) return down;
    const byGlobal = log.all(meshNotCompleted).find((other) => other.source === seen.source && peerOf(other) === peer);
    if (byGlobal && seen.count <= maxFailuresDuringRollout) return suspicionsOf(meshNotCompleted, byGlobal, log);
    return [...causesFromNodeNames(dialled, log), ...usualCauses(dialled, log)];
  },
  leavesOpen(_seen, log) {
    if (log.present) return undefined;
    return log.bySource.size > 1
      ? 'None of these logs says why the connection fails. Run the script of `netsplit doctor --probe` on both nodes: it compares their settings and tests their ports.'
      : 'A failed connection is logged without a reason. Add the log of the peer, which alone shows a wrong cookie, and the result of `node()` on both nodes.';
  },
};

/**
 * `:global` dials only the peers of its peers, so the peer does run under this name. A later connection opened by the peer does not prove
 * that the fault is resolved.
 */
const meshNotCompleted: KnownLine = {
  origin: 'OTP: global.erl',
  causes: ['node-cannot-be-dialled', 'epmd-unreachable', 'port-blocked', 'listens-on-other-address', 'peer-not-in-epmd'],
  forms: ["global' at <self> failed to connect to <peer>", 'global: <self> failed to connect to <peer>'],
  isOver: (seen, log) => log.present?.reaches(seen.values.self ?? '', peerOf(seen) ?? '') === true && hasConnectedSince(seen, log),
  suggests(seen, log) {
    const peer = peerOf(seen) ?? '';
    const shell = [seen.values.self, peer].find(isShell);
    if (shell) return [withDistinguishingValue(shell, likely('shell-not-hidden'))];
    const explained = causesFromOtherLines({ seen, peer, host: hostOf(peer) ?? '' }, log);
    if (explained.length > 0) return explained;
    const peers = sourcesOf(peer, seen.source, log);
    const stop = log
      .all(sigtermLine)
      .find(({ source, lastTime }) => peers.includes(source) && Math.abs(elapsed(lastTime, seen.lastTime)) < 30);
    if (stop) return [{ ...likely('peer-not-running', stop), isResolved: true }];
    const reasons = [
      'epmd-unreachable',
      'port-blocked',
      'listens-on-other-address',
      'peer-not-in-epmd',
      ...(peers.length > 0 ? [] : ['cookies-differ']),
    ];
    // A single occurrence may just mean that the peer stopped at that moment.
    if (peers.length === 0 && !log.present && seen.count === 1)
      return withRemainingCauses(['node-cannot-be-dialled', 'peer-not-running', ...reasons]);
    return [likely('node-cannot-be-dialled'), ...reasons.map((cause) => possible(cause))];
  },
};

interface FailedDial {
  readonly seen: LogMatch;
  readonly peer: string;
  readonly host: string;
}

const dialledNames = (log: Log): ReadonlySet<string> => new Set(log.all(unableToConnect).map((seen) => peerOf(seen) ?? ''));

/** Finds other log lines that give the reason for this failed connection, and returns the top cause of each. */
function causesFromOtherLines({ seen, peer, host }: FailedDial, log: Log): readonly Suspicion[] {
  const causesOf = (line: KnownLine, matches: (other: LogMatch) => boolean): readonly Suspicion[] => {
    const other = log.all(line).find(matches);
    const [first] = (other && suspicionsOf(line, other, log)) ?? [];
    return other && first ? [{ ...first, with: [other, ...first.with] }] : [];
  };
  const onHost = ({ values }: LogMatch) => values.host === host;
  const isPeer = (other: LogMatch) => peerOf(other) === peer;
  const dialled = dialledNames(log);
  // A rejection line names the dialling node. Relate it to this failure if it names our peer, or a non-shell node that no failed dial
  // targets: with discovery on one side only, that may be this node.
  const isRejection = (other: LogMatch) => isPeer(other) || (!isShell(peerOf(other)) && !dialled.has(peerOf(other) ?? ''));
  const service = log.all(clusterIp).find(onHost);
  return [
    ...causesOf(illegalHost, onHost),
    ...causesOf(wrongCookie, isRejection),
    ...causesOf(disallowedNode, isRejection),
    ...causesOf(diallingDisallowed, isPeer),
    ...causesOf(epmdSilent, onHost),
    ...causesOf(epmdEmpty, onHost),
    ...causesOf(portClosed, onHost),
    ...causesOf(hostUnknown, onHost),
    ...causesOf(tickTimeout, isPeer),
    ...causesOf(noConnectionId, (other) => baseOf(peerOf(other)) === baseOf(peer) && hostOf(peerOf(other)) !== undefined),
    ...tlsCauses(seen, log),
    ...(service ? [certain('service-not-headless', service)] : []),
  ];
}

/** Infers causes by comparing the dialled name with the other node names in the log. */
function causesFromNodeNames({ seen, peer, host }: FailedDial, log: Log): readonly Suspicion[] {
  const hints: Suspicion[] = [];
  const registered = log.all(epmdNames).find(({ values }) => values.host === host && values.name !== undefined);
  if (registered && registered.values.name !== baseOf(peer)) hints.push(certain('base-name-differs', registered));
  const own = ownNames(log);
  if (!own.some(({ name }) => name === peer)) {
    const onHost = isLoopback(host) ? undefined : own.find(({ name }) => hostOf(name) === host);
    const [gossiping] = [...log.all(gossipStrategyLine), ...log.all(gossipHeartbeatLine)];
    const stranger = own.length > 0 && own.every(({ name }) => baseOf(name) !== baseOf(peer));
    const namesake = own.find(({ name }) => baseOf(name) === baseOf(peer));
    if (gossiping && !namesake) hints.push((stranger ? likely : possible)('gossip-hears-stranger', gossiping, own[0]?.seen));
    else if (onHost) hints.push(likely('base-name-differs', onHost.seen));
    else if (stranger) hints.push(possible('base-name-differs', own[0]?.seen));
    const misnamed = own.find(({ name }) => baseOf(name) === baseOf(peer) && !isSameHostKind(hostOf(name), host));
    if (misnamed) hints.push(likely(isShortHost(hostOf(misnamed.name)) ? 'short-name-dials-long' : 'host-part-differs', misnamed.seen));
  }
  if (/^\d+$/.test(host)) hints.push(withDistinguishingValue(peer, likely('host-is-a-number')));
  if (isIpv6(host)) hints.push(withDistinguishingValue(peer, likely('ipv6-without-inet6')));
  const gone =
    log.all(disconnectedLine).find((other) => peerOf(other) === peer) ?? log.all(sigtermLine).find(({ source }) => source !== seen.source);
  if (gone && seen.count <= maxFailuresDuringRollout) hints.push(likely('peer-not-running', gone));
  return hints;
}

const isShortHost = (host = ''): boolean => !host.includes('.') && !isIpv6(host);

const isSameHostKind = (a: string | undefined, b: string): boolean =>
  isAddress(a) === isAddress(b) && isShortHost(a) === isShortHost(b) && isLoopback(a) === isLoopback(b);

/** The default ranges of Service addresses in kubeadm, EKS, k3s and GKE. */
const kubernetesServiceIpPattern = /^(?:10\.(?:9[6-9]|10\d|11[01]|43)|172\.20|34\.118)\./;

/** `SERVICE.NAMESPACE.svc`, with or without the cluster's domain. The name of a pod has one more label in front. */
const kubernetesServiceNamePattern = /^[\w-]+\.[\w-]+\.svc(?:\.|$)/;

function usualCauses({ seen, peer, host }: FailedDial, log: Log): readonly Suspicion[] {
  // An earlier successful connection proves that the name and cookie were correct.
  const earlier =
    log.all(connectedLine).find((other) => other.source === seen.source && other.sequence < seen.sequence && peerOf(other) === peer) ??
    connectionsFromPeer(seen, log).find(({ time }) => elapsed(time, seen.lastTime) > 0);
  if (earlier)
    return ['peer-not-running', 'port-blocked', 'peer-frozen', 'peer-not-in-epmd', 'descriptors-exhausted'].map((cause) => possible(cause));
  // If the peer's log is included, a wrong cookie is less likely: the peer would have logged it.
  const hasSeveralNodes =
    log.all(unableToConnect).some(({ source }) => source !== seen.source) || sourcesOf(peer, seen.source, log).length > 0;
  const isKubernetes = /k8s|kube/i.test(seen.values.word ?? '');
  const mayBeService = isIpv4(host) && !isLoopback(host) && dialledNames(log).size === 1;
  const isAlwaysOne = mayBeService && (kubernetesServiceIpPattern.test(host) ? isKubernetes || seen.count > 1 : seen.count > 2);
  const isServiceName = kubernetesServiceNamePattern.test(host);
  const headless = possible('service-not-headless');
  // If the peer also dials this node by its actual name, the names are not the problem.
  const peers = new Set(sourcesOf(peer, seen.source, log));
  const dialsBack = log.all(unableToConnect).some((other) => peers.has(other.source) && mayBeLogOf(seen.source, peerOf(other), log));
  const isNameKnown =
    dialsBack ||
    ownNames(log).some(({ name }) => name === peer) ||
    log.all(epmdNames).some(({ values }) => values.host === host && values.name === baseOf(peer));
  return [
    ...(isServiceName || (isAlwaysOne && (isKubernetes || kubernetesServiceIpPattern.test(host))) ? [headless] : []),
    ...(isNameKnown ? [] : [possible('base-name-differs')]),
    ...(hasSeveralNodes ? [] : [possible('cookies-differ')]),
    possible('port-blocked'),
    ...(isAddress(host) ? [] : [possible('host-does-not-resolve')]),
    ...(hasSeveralNodes ? [possible('peer-not-in-epmd'), possible('cookies-differ')] : []),
    ...(isAlwaysOne ? [headless] : []),
    ...(isNameKnown ? [possible('peer-not-in-epmd')] : [possible('host-part-differs')]),
    possible('peer-not-running'),
  ];
}

const epmdCalls = ['erl_epmd.names(<host>)', 'erl_epmd:names(<host>).', 'net_adm.names(<host>)', 'net_adm:names(<host>).'];

const epmdSilent: KnownLine = {
  origin: 'OTP: erl_epmd.erl',
  causes: ['port-blocked', 'peer-not-in-epmd'],
  forms: epmdCalls.map((call) => `${call} {:error, <reason>}`),
  suggests: ({ values }) =>
    values.reason === 'nxdomain'
      ? [withDistinguishingValue(values.reason, certain('host-does-not-resolve'))]
      : [likely('port-blocked'), likely('peer-not-in-epmd')],
};

const epmdEmpty: KnownLine = {
  origin: 'OTP: erl_epmd.erl',
  causes: ['peer-not-in-epmd', 'peer-not-running'],
  forms: epmdCalls.map((call) => `${call} {:ok, []}`),
  suggests: () => [likely('peer-not-in-epmd'), possible('peer-not-running')],
};

const isDialledHost = ({ values }: LogMatch, log: Log): boolean => [...dialledNames(log)].some((name) => hostOf(name) === values.host);

const portClosed: KnownLine = {
  origin: 'OTP: gen_tcp.erl',
  causes: ['port-blocked', 'listens-on-other-address'],
  forms: ['gen_tcp.connect(<host>, <port>,…) {:error, <reason>}', 'gen_tcp:connect(<host>, <port>,…). {error, <reason>}'],
  suggests(seen, log) {
    const { host, port, reason } = seen.values;
    const listed = log.all(epmdNames).find(({ values }) => values.host === host && (values.port ?? values.number) === port);
    if (!listed && port !== '4369' && !isDialledHost(seen, log)) return [];
    if (reason === 'nxdomain') return [withDistinguishingValue(reason, certain('host-does-not-resolve'))];
    if (reason === 'econnrefused' && port === '4369') return [likely('peer-not-in-epmd'), possible('port-blocked')];
    return [(listed && reason !== 'econnrefused' ? certain : likely)('port-blocked', listed)];
  },
};

const hostUnknown: KnownLine = {
  origin: 'OTP: inet.erl',
  causes: ['host-does-not-resolve'],
  forms: ['inet.getaddr(<host>, :inet) {:error, :nxdomain}', 'inet.gethostbyname(<host>) {:error, :nxdomain}'],
  suggests: (seen, log) => (isDialledHost(seen, log) ? [certain('host-does-not-resolve')] : []),
};

const noPeers: KnownLine = {
  origin: 'Elixir: Node',
  causes: ['base-name-differs', 'discovery-finds-nobody', 'discovery-off', 'cookies-differ', 'port-blocked'],
  forms: [
    'Node.list() []',
    'Node.list []',
    'Node.list() == []',
    'Node.list() #=> []',
    'Node.list() => []',
    'Node.list(): []',
    'Node.list: []',
    'nodes(). []',
  ],
  isVague: true,
  suggests(seen, log) {
    const nameless = unnamedNode(log);
    if (nameless) return [certain('node-not-distributed', nameless)];
    if (findLater(seen, connectedLine, log) || log.all(unableToConnect).length > 0) return [];
    const own = ownNames(log);
    const hasHost = (matches: (host?: string) => boolean) => own.find(({ name }) => matches(hostOf(name)))?.seen;
    const other = own.find(({ name }) => baseOf(name) !== baseOf(own[0]?.name));
    const short = hasHost(isShortHost);
    const misnamed = hasHost((host) => isLoopback(host) || !isAddress(host));
    const ipv6 = hasHost(isIpv6);
    const [gossiping] = log.all(gossipStrategyLine);
    return [
      ...(other ? [likely('base-name-differs', own[0]?.seen, other.seen)] : []),
      ...(gossiping ? [possible('gossip-gets-no-packets', gossiping)] : []),
      ...(short ? [possible('short-name-dials-long', short)] : []),
      ...(misnamed ? [possible('host-part-differs', misnamed)] : []),
      possible('base-name-differs'),
      ...(ipv6 ? [possible('ipv6-without-inet6', ipv6)] : []),
      possible('discovery-finds-nobody'),
      possible('discovery-off'),
      possible('cookies-differ'),
      possible('port-blocked'),
    ];
  },
  leavesOpen:
    'An empty `Node.list()` has no reason, and dns_cluster logs no failed connection. Call `Node.ping/1` with the `node()` of a peer: `:pong` means that the fault is in discovery.',
};

export const failedConnectionLines: readonly KnownLine[] = [
  notPartOfNetwork,
  unableToConnect,
  meshNotCompleted,
  epmdSilent,
  epmdEmpty,
  portClosed,
  hostUnknown,
  noPeers,
];
