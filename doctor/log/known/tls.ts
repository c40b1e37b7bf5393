/** Recognizes `:ssl` alerts. HTTPS listeners and clients log the same ones, so each needs evidence that it concerns distribution. */
import { httpsListener, tlsAlert } from '../context';
import { type KnownLine, type Log, type LogMatch, likely, type Suspicion, suspicionsOf } from '../log-line';
import { elapsed } from '../time';

/**
 * Matches a TLS listener's alert about a non-TLS distribution handshake. Record type 0 identifies it: a plain HTTP request starts with a
 * letter instead.
 */
export const plainHandshake: KnownLine = {
  origin: 'OTP: tls_record.erl',
  causes: ['tls-distribution-mismatch', 'stranger-on-distribution-port'],
  forms: ['SERVER ALERT: Fatal - Unexpected Message - {:unsupported_record_type, 0}', 'unsupported_record_type, 0}'],
  suggests: (seen, log) =>
    log.all(httpsListener).some(({ source }) => source === seen.source) ? [] : [likely('tls-distribution-mismatch')],
};

/** Suspects a TLS mismatch if a TLS alert accompanies the failed connection. */
export function tlsCauses(failure: LogMatch, log: Log): readonly Suspicion[] {
  const isTogether = (alert: LogMatch) => {
    const seconds = Math.abs(elapsed(alert.lastTime, failure.lastTime));
    return Number.isNaN(seconds) ? alert.source === failure.source && Math.abs(alert.lastLine - failure.lastLine) <= 4 : seconds < 0.5;
  };
  const alert =
    log.all(plainHandshake).find((seen) => isTogether(seen) || suspicionsOf(plainHandshake, seen, log).length) ??
    log.all(tlsAlert).find(isTogether);
  return alert ? [likely('tls-distribution-mismatch', alert)] : [];
}
