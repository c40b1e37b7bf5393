/** Detects connection failures that have since ended, which are normal when nodes start one after another. */
import { connectedLine, peerOf, sigtermLine } from './context';
import { findLater, type Log, type LogMatch } from './log-line';
import { mayBeLogOf, sourcesOf } from './sources';
import { elapsed } from './time';

/** In seconds: the tolerated clock skew between nodes, and the longest assumed retry interval of discovery. */
const clockSkewSeconds = 1;
const maxRedialSeconds = 600;

/** Finds a later line in which the node that logged the failure connects to the same peer. */
export const laterConnection = (seen: LogMatch, log: Log): LogMatch | undefined =>
  // In the logs of several nodes without prefixes, a line further down can be older.
  findLater(
    seen,
    connectedLine,
    log,
    (other) => peerOf(other) === peerOf(seen) && !(elapsed(seen.lastTime, other.lastTime) < -clockSkewSeconds),
  );

/** Returns the lines in which the peer logs a connection to the node that logged `seen`. */
export const connectionsFromPeer = (seen: LogMatch, log: Log): readonly LogMatch[] =>
  log
    .all(connectedLine)
    .filter(
      (other) => other.source !== seen.source && mayBeLogOf(other.source, peerOf(seen), log) && mayBeLogOf(seen.source, peerOf(other), log),
    );

/** Whether the peer's log shows that the failure has ended. Only the dialling node logs a connection, and that is often the peer. */
function hasPeerConnected(seen: LogMatch, log: Log): boolean {
  const endsIt = ({ time, lastTime }: LogMatch) =>
    [time, lastTime].some(
      (at) => elapsed(seen.lastTime, at) > -clockSkewSeconds && (seen.count === 1 || elapsed(seen.lastTime, at) < maxRedialSeconds),
    );
  if (connectionsFromPeer(seen, log).some(endsIt)) return true;
  // After a restart, `:global` may complete the mesh without logging it.
  const peers = new Set(sourcesOf(peerOf(seen), seen.source, log));
  const stop = log.all(sigtermLine).find(({ source, lastTime }) => peers.has(source) && elapsed(lastTime, seen.lastTime) > 0);
  return stop !== undefined && findLater(stop, connectedLine, log, endsIt) !== undefined;
}

/** Whether the probe found the peer connected to the node that logged `seen`. */
export function isLinkedNow(seen: LogMatch, log: Log): boolean {
  const { present } = log;
  const peer = peerOf(seen);
  if (!present || peer === undefined) return false;
  const others = present.names.filter((name) => name !== peer);
  const writers = others.filter((name) => mayBeLogOf(seen.source, name, log));
  // A source that names every node as a peer is either a merged log without prefixes, or the log of a node that never joined. Only the
  // former contains successful connections.
  const isMerged = writers.length === 0 && log.all(connectedLine).some(({ source }) => source === seen.source);
  const ends = isMerged ? others : writers;
  return ends.length > 0 && ends.every((name) => present.areLinked(name, peer));
}

export const hasConnectedSince = (seen: LogMatch, log: Log): boolean =>
  isLinkedNow(seen, log) || laterConnection(seen, log) !== undefined || hasPeerConnected(seen, log);
