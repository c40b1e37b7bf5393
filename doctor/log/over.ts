/** Detects connection failures that have since ended, which are normal when nodes start one after another. */
import { connected, peerOf, stopping } from './context';
import { after, type Log, type Sighting } from './log-line';
import { mayBe, sourcesOf } from './sources';
import { elapsed } from './time';

/** In seconds: the tolerated clock skew between nodes, and the longest assumed retry interval of discovery. */
const skew = 1;
const longestInterval = 600;

/** Finds a later line in which the node that logged the failure connects to the same peer. */
export const laterConnection = (seen: Sighting, log: Log): Sighting | undefined =>
  // In the logs of several nodes without prefixes, a line further down can be older.
  after(seen, connected, log, (other) => peerOf(other) === peerOf(seen) && !(elapsed(seen.lastTime, other.lastTime) < -skew));

/** Returns the lines in which the peer logs a connection to the node that logged `seen`. */
export const connectionsFromPeer = (seen: Sighting, log: Log): readonly Sighting[] =>
  log
    .all(connected)
    .filter((other) => other.source !== seen.source && mayBe(other.source, peerOf(seen), log) && mayBe(seen.source, peerOf(other), log));

/** Only the dialling node logs a connection, so the end of a failure is often in the log of the peer. */
function hasPeerConnected(seen: Sighting, log: Log): boolean {
  const endsIt = ({ time, lastTime }: Sighting) =>
    [time, lastTime].some((at) => elapsed(seen.lastTime, at) > -skew && (seen.count === 1 || elapsed(seen.lastTime, at) < longestInterval));
  if (connectionsFromPeer(seen, log).some(endsIt)) return true;
  // After a restart, `:global` may complete the mesh without logging it.
  const peers = new Set(sourcesOf(peerOf(seen), seen.source, log));
  const stop = log.all(stopping).find(({ source, lastTime }) => peers.has(source) && elapsed(lastTime, seen.lastTime) > 0);
  return stop !== undefined && after(stop, connected, log, endsIt) !== undefined;
}

/** Whether the probe found the peer connected to the node that logged `seen`. */
export function isLinkedNow(seen: Sighting, log: Log): boolean {
  const { present } = log;
  const peer = peerOf(seen);
  if (!present || peer === undefined) return false;
  const others = present.names.filter((name) => name !== peer);
  const writers = others.filter((name) => mayBe(seen.source, name, log));
  // A source that names every node as a peer is either a merged log without prefixes, or the log of a node that never joined. Only the
  // former contains successful connections.
  const isMerged = writers.length === 0 && log.all(connected).some(({ source }) => source === seen.source);
  const ends = isMerged ? others : writers;
  return ends.length > 0 && ends.every((name) => present.areLinked(name, peer));
}

export const hasConnectedSince = (seen: Sighting, log: Log): boolean =>
  isLinkedNow(seen, log) || laterConnection(seen, log) !== undefined || hasPeerConnected(seen, log);
