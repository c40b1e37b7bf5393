/** Lines about a connection that reached the peer and was rejected. */
import { allowNodesCallLine, cookieWithSign, otpVersion, peerOf, setCookieCallLine } from '../context';
import { certain, type KnownLine, type Log, type LogMatch, likely, possible, type Suspicion, withDistinguishingValue } from '../log-line';
import { isShell } from '../node-names';
import { hasConnectedSince } from '../over';
import { plainHandshake } from './tls';

export const wrongCookie: KnownLine = {
  origin: 'OTP: dist_util.erl',
  causes: ['cookies-differ'],
  forms: [
    'Connection attempt from node <peer> rejected. Invalid challenge reply',
    'Connection attempt to node <peer> cancelled. Invalid challenge ack',
    'Invalid challenge reply',
  ],
  suggests: (seen, log) => cookieCauses(seen, log, certain),
  isOver: hasConnectedSince,
};

function cookieCauses(seen: LogMatch, log: Log, suspect: typeof certain): readonly Suspicion[] {
  const [sign] = log.all(cookieWithSign);
  const [call] = log.all(setCookieCallLine);
  return [
    ...(sign ? [suspect('cookie-read-as-flag', sign)] : []),
    isShell(peerOf(seen)) ? withDistinguishingValue(peerOf(seen), suspect('shell-cookie-differs')) : suspect('cookies-differ'),
    ...(call ? [likely('cookie-changed-at-runtime', call)] : []),
    ...(isShell(peerOf(seen)) ? [] : [possible('cookie-read-as-flag'), possible('cookie-changed-at-runtime')]),
  ];
}

/** Old releases logged this for a wrong cookie too. OTP 24 to 28 log it only for the list of allowed nodes. */
export const disallowedNode: KnownLine = {
  origin: 'OTP: dist_util.erl',
  causes: ['node-not-allowed', 'cookies-differ'],
  forms: ['Connection attempt from disallowed node <peer>'],
  isOver: hasConnectedSince,
  suggests(seen, log) {
    const [version] = log.all(otpVersion);
    const call = log.all(allowNodesCallLine)[0] ?? log.all(diallingDisallowed).find(({ source }) => source === seen.source);
    if (call || Number(version?.values.number) >= 24) return [certain('node-not-allowed', call, version)];
    if (version) return [...cookieCauses(seen, log, likely), possible('node-not-allowed')];
    return [likely('node-not-allowed'), ...cookieCauses(seen, log, likely)];
  },
};

export const diallingDisallowed: KnownLine = {
  origin: 'OTP: net_kernel.erl',
  causes: ['node-not-allowed'],
  forms: ['Connection attempt with disallowed node <peer>'],
  isOver: hasConnectedSince,
};

const missingCapability: KnownLine = {
  origin: 'OTP: dist_util.erl',
  causes: ['otp-versions-incompatible', 'peer-is-not-otp'],
  forms: [
    'Connection attempt from node <peer> rejected since it cannot handle',
    'Connection attempt to node <peer> aborted since it cannot handle',
  ],
};

const tlsFailure: KnownLine = {
  origin: 'OTP: inet_tls_dist.erl',
  causes: ['tls-distribution-mismatch', 'stranger-on-distribution-port'],
  forms: ['TLS distribution handshake failed', 'Cannot accept TLS distribution connection', 'Connection attempt from disallowed node(s)'],
  suggests: () => [likely('tls-distribution-mismatch')],
};

const brokenHandshake: KnownLine = {
  origin: 'OTP: dist_util.erl',
  causes: ['otp-versions-incompatible', 'stranger-on-distribution-port'],
  forms: ['dist_util, :recv_name', 'dist_util.recv_name'],
};

const corruptedTerm: KnownLine = {
  origin: 'OTP: erts',
  causes: ['peer-is-not-otp', 'otp-versions-incompatible'],
  forms: ['got a corrupted external term from', 'got a corrupted distribution header from', 'Invalid distribution message:'],
};

export const handshakeLines: readonly KnownLine[] = [
  brokenHandshake,
  corruptedTerm,
  wrongCookie,
  disallowedNode,
  diallingDisallowed,
  missingCapability,
  tlsFailure,
  plainHandshake,
];
