/** Lines about a node name that cannot be dialled. */
import { otpVersion, peerOf, shellCommand, shellFailure } from '../context';
import {
  certain,
  findNearby,
  type KnownLine,
  type Log,
  type LogMatch,
  likely,
  possible,
  type Suspicion,
  withDistinguishingValue,
} from '../log-line';
import { hostOf, isIpv6 } from '../node-names';

const shortNames: KnownLine = {
  origin: 'OTP: inet_tcp_dist.erl',
  causes: ['short-name-dials-long'],
  forms: ['System NOT running to use fully qualified hostnames'],
  suggests: (seen, log) => (findNearby(seen, illegalHost, log, 3) ? [] : wrongKindOfName('short-name-dials-long', seen, log)),
};

const longNames: KnownLine = {
  origin: 'OTP: inet_tcp_dist.erl',
  causes: ['long-name-dials-short'],
  forms: ['System running to use fully qualified hostnames'],
  suggests: (seen, log) => (findNearby(seen, illegalHost, log, 3) ? [] : wrongKindOfName('long-name-dials-short', seen, log)),
};

/**
 * OTP rejects a host with dots only under short names, and a host without dots only under long names, so the host reveals the node's name
 * kind.
 */
export const illegalHost: KnownLine = {
  origin: 'OTP: inet_tcp_dist.erl',
  causes: ['short-name-dials-long', 'long-name-dials-short', 'ipv6-without-inet6'],
  forms: ['Hostname <host> is illegal'],
  suggests(seen, log) {
    const { host = '' } = seen.values;
    const header = findNearby(seen, host.includes('.') ? shortNames : longNames, log, 3);
    const failure = isIpv6(host) && findNearby(seen, shellFailure, log, 12);
    if (failure) return [withDistinguishingValue(host, certain('shell-without-inet6', header, failure)), possible('ipv6-without-inet6')];
    if (isIpv6(host)) return [withDistinguishingValue(host, certain('ipv6-without-inet6', header))];
    return wrongKindOfName(host.includes('.') ? 'short-name-dials-long' : 'long-name-dials-short', seen, log, header).map((one) =>
      withDistinguishingValue(host, one),
    );
  },
};

function wrongKindOfName(cause: string, seen: LogMatch, log: Log, header?: LogMatch): readonly Suspicion[] {
  const failure = findNearby(seen, shellFailure, log, 12);
  if (failure) return [certain('shell-name-kind-differs', header, failure)];
  // Not certain: the shell may have attached successfully, and the line may come from the server.
  const command = findNearby(seen, shellCommand, log, 12);
  return command ? [likely('shell-name-kind-differs', header, command), likely(cause, header)] : [certain(cause, header)];
}

const dnsClusterWarning: KnownLine = {
  origin: 'dns_cluster: dns_cluster.ex',
  causes: ['short-name-dials-long'],
  forms: ['node not running with longnames'],
};

const notDistributed: KnownLine = {
  origin: 'dns_cluster: dns_cluster.ex; libcluster: lib/strategy; Elixir: IEx',
  causes: ['node-not-distributed'],
  forms: [
    'node not running in distributed mode',
    'because it is not part of the network',
    'In order to use --remsh, you need to name the current node',
  ],
};

export const noConnectionId: KnownLine = {
  origin: 'OTP: net_kernel.erl',
  causes: ['host-part-differs', 'nodes-share-a-name'],
  forms: ['Cannot get connection id for node <peer>'],
  suggests(seen, log) {
    if (!hostOf(peerOf(seen))) return [withDistinguishingValue(peerOf(seen), certain('name-without-host'))];
    const otp21 = log.all(otpVersion).find(({ values }) => values.number === '21');
    return otp21 ? [likely('otp-21-connect-bug', otp21), likely('host-part-differs')] : [likely('host-part-differs')];
  },
};

const illegalName: KnownLine = {
  origin: 'OTP: inet_tcp_dist.erl',
  causes: ['name-without-host'],
  forms: ['Nodename <peer> illegal'],
};

export const nameLines: readonly KnownLine[] = [
  illegalHost,
  shortNames,
  longNames,
  dnsClusterWarning,
  notDistributed,
  noConnectionId,
  illegalName,
];
