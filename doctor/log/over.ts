/** Whether a failure to connect has ended, as it does in every start of one node after another. */
import { connected, peerOf, stopping } from './context';
import { after, type Log, type Sighting } from './log-line';
import { mayBe, sourcesOf } from './sources';
import { elapsed } from './time';

/** In seconds: what the clocks of two nodes may differ by, and the longest interval at which discovery is taken to dial. */
const skew = 1;
const longestInterval = 600;

/** The node that logged the failure connected to the peer afterwards. */
export const laterConnection = (seen: Sighting, log: Log): Sighting | undefined =>
  // In the logs of several nodes without prefixes, a line further down can be older.
  after(seen, connected, log, (other) => peerOf(other) === peerOf(seen) && !(elapsed(seen.lastTime, other.lastTime) < -skew));

/** The lines in which the peer says that it connected to the node that logged `seen`. */
export const connectionsFromPeer = (seen: Sighting, log: Log): readonly Sighting[] =>
  log
    .all(connected)
    .filter((other) => other.source !== seen.source && mayBe(other.source, peerOf(seen), log) && mayBe(seen.source, peerOf(other), log));

/** Only the dialling node logs a connection, so the end of a failure is often in the log of the peer. */
function hasPeerConnected(seen: Sighting, log: Log): boolean {
  const endsIt = ({ time, lastTime }: Sighting) =>
    [time, lastTime].some((at) => elapsed(seen.lastTime, at) > -skew && (seen.count === 1 || elapsed(seen.lastTime, at) < longestInterval));
  if (connectionsFromPeer(seen, log).some(endsIt)) return true;
  // After a restart, `:global` may complete the mesh without a line.
  const peers = new Set(sourcesOf(peerOf(seen), seen.source, log));
  const stop = log.all(stopping).find(({ source, lastTime }) => peers.has(source) && elapsed(lastTime, seen.lastTime) > 0);
  return stop !== undefined && after(stop, connected, log, endsIt) !== undefined;
}

/** The probe shows the link between the peer and the node that logged `seen`. */
export function isLinkedNow(seen: Sighting, log: Log): boolean {
  const { present } = log;
  const peer = peerOf(seen);
  if (!present || peer === undefined) return false;
  const others = present.names.filter((name) => name !== peer);
  const writers = others.filter((name) => mayBe(seen.source, name, log));
  // The logs of several nodes without prefixes name every node. So does that of a node which has never joined, but only in failures.
  const isMerged = writers.length === 0 && log.all(connected).some(({ source }) => source === seen.source);
  const ends = isMerged ? others : writers;
  return ends.length > 0 && ends.every((name) => present.areLinked(name, peer));
}

export const hasConnectedSince = (seen: Sighting, log: Log): boolean =>
  isLinkedNow(seen, log) || laterConnection(seen, log) !== undefined || hasPeerConnected(seen, log);
