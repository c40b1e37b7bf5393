/** Lines about a connection that reached the peer and was rejected. */
import { allowList, cookieWithSign, otpVersion, peerOf, setCookie } from '../context';
import { certain, type Log, type LogLine, likely, possible, type Sighting, type Suspicion } from '../log-line';
import { isShell } from '../node-names';
import { hasConnectedSince } from '../over';
import { plainHandshake } from './tls';

export const wrongCookie: LogLine = {
  forms: [
    'Connection attempt from node <peer> rejected. Invalid challenge reply',
    'Connection attempt to node <peer> cancelled. Invalid challenge ack',
    'Invalid challenge reply',
  ],
  suggests: (seen, log) => cookieCauses(seen, log, certain),
  isOver: hasConnectedSince,
};

function cookieCauses(seen: Sighting, log: Log, suspect: typeof certain): readonly Suspicion[] {
  const [sign] = log.all(cookieWithSign);
  const [call] = log.all(setCookie);
  return [
    ...(sign ? [suspect('cookie-read-as-flag', sign)] : []),
    suspect(isShell(peerOf(seen)) ? 'shell-cookie-differs' : 'cookies-differ'),
    ...(call ? [likely('cookie-changed-at-runtime', call)] : []),
    ...(isShell(peerOf(seen)) ? [] : [possible('cookie-read-as-flag'), possible('cookie-changed-at-runtime')]),
  ];
}

/** Old releases logged this for a wrong cookie too. OTP 24 to 28 log it only for the list of allowed nodes. */
export const disallowedNode: LogLine = {
  forms: ['Connection attempt from disallowed node <peer>'],
  isOver: hasConnectedSince,
  suggests(seen, log) {
    const [version] = log.all(otpVersion);
    const call = log.all(allowList)[0] ?? log.all(diallingDisallowed).find(({ source }) => source === seen.source);
    if (call || Number(version?.values.number) >= 24) return [certain('node-not-allowed', call, version)];
    if (version) return [...cookieCauses(seen, log, likely), possible('node-not-allowed')];
    return [likely('node-not-allowed'), ...cookieCauses(seen, log, likely)];
  },
};

export const diallingDisallowed: LogLine = {
  forms: ['Connection attempt with disallowed node <peer>'],
  isOver: hasConnectedSince,
  suggests: () => [certain('node-not-allowed')],
};

const missingCapability: LogLine = {
  forms: [
    'Connection attempt from node <peer> rejected since it cannot handle',
    'Connection attempt to node <peer> aborted since it cannot handle',
  ],
  suggests: () => [certain('otp-versions-incompatible')],
};

const tlsFailure: LogLine = {
  forms: ['TLS distribution handshake failed', 'Cannot accept TLS distribution connection', 'Connection attempt from disallowed node(s)'],
  suggests: () => [certain('tls-distribution-mismatch')],
};

export const handshakeLines: readonly LogLine[] = [
  wrongCookie,
  disallowedNode,
  diallingDisallowed,
  missingCapability,
  tlsFailure,
  plainHandshake,
];
