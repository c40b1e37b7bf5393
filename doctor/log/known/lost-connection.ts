/** Lines about a connection that existed and was lost. */
import { disconnectedLine, peerOf, sigtermLine } from '../context';
import {
  findNearby,
  type KnownLine,
  type Log,
  type LogMatch,
  likely,
  mayPrecede,
  possible,
  type Suspicion,
  withDistinguishingValue,
} from '../log-line';
import { hostOf, isShell } from '../node-names';
import { mayBeLogOf, sourcesOf } from '../sources';
import { elapsed } from '../time';

export const tickTimeout: KnownLine = {
  origin: 'OTP: dist_util.erl',
  causes: ['peer-frozen', 'link-drops-packets', 'tick-times-differ', 'links-overloaded', 'node-left-in-deploy'],
  forms: [
    'Node <erlang> not responding…Removing (timedout) connection',
    'Node <erlang> not responding **',
    'Node <erlang> not responding$',
    'Removing (timedout) connection',
    'net_tick_timeout',
  ],
  suggests(seen, log) {
    const { count } = seen;
    const mutual = timeoutOnPeer(seen, log);
    const lines = linesOfPeer(seen, log);
    const alive = lines.find(({ time, lastTime }) =>
      [time, lastTime].some((at) => Math.abs(elapsed(seen.lastTime, at)) < peerReactionSeconds),
    );
    const resumed = mutual || alive ? undefined : firstAfter(seen, lines);
    const pause = mutual || alive || !lines[0] ? undefined : log.pauseAt(lines[0].source, seen.lastTime);
    if (pause && pause.seconds < defaultSilenceSeconds) {
      // With a shorter tick time, a short pause is enough for a timeout.
      if (!pause.isUsual) return [likely('peer-frozen', resumed), possible('link-drops-packets'), possible('tick-times-differ')];
      const conclusion = `The peer kept logging: its lines around the timeout are ${pause.seconds} s apart.`;
      const causes = ['link-drops-packets', 'tick-times-differ'].map((cause) => ({ ...likely(cause), conclusion }));
      return [...causes, possible('links-overloaded'), possible('peer-frozen')];
    }
    if (resumed) return [likely('peer-frozen', resumed)];
    if (mutual) return [likely('link-drops-packets', mutual), possible('peer-frozen'), possible('links-overloaded')];
    if (alive) return [likely('tick-times-differ', alive), possible('peer-frozen'), possible('link-drops-packets')];
    // Different tick times drop the same idle connection again and again.
    const causes =
      count > 2 ? ['tick-times-differ', 'link-drops-packets', 'peer-frozen'] : ['peer-frozen', 'link-drops-packets', 'tick-times-differ'];
    return [...causes.map((cause) => likely(cause)), possible('links-overloaded')];
  },
  leavesOpen: 'The log does not show why the peer was silent. A gap in the log of the peer at that time means that it was frozen.',
};

/**
 * In seconds. Both ends of a dead link time out within `tickIntervalSeconds` of each other. A running node logs a lost peer within
 * `peerReactionSeconds`, about one discovery interval.
 */
const tickIntervalSeconds = 16;
const peerReactionSeconds = 6;
/** The shortest silence that causes a timeout with the default `net_ticktime`. */
const defaultSilenceSeconds = 45;

function timeoutOnPeer(seen: LogMatch, log: Log): LogMatch | undefined {
  const peers = sourcesOf(peerOf(seen), seen.source, log);
  return log
    .all(tickTimeout)
    .find(({ source, lastTime }) => peers.includes(source) && Math.abs(elapsed(seen.lastTime, lastTime)) < tickIntervalSeconds);
}

/** Returns the peer's own log matches. Empty unless exactly one log source can be the peer. */
function linesOfPeer(seen: LogMatch, log: Log): readonly LogMatch[] {
  const [source, another] = sourcesOf(peerOf(seen), seen.source, log);
  return (another === undefined && log.bySource.get(source ?? '')) || [];
}

function firstAfter(seen: LogMatch, lines: readonly LogMatch[]): LogMatch | undefined {
  const since = ({ time }: LogMatch) => elapsed(seen.lastTime, time);
  return lines.filter((line) => since(line) > 0).sort((a, b) => since(a) - since(b) || a.line - b.line)[0];
}

export const overlappingPartitions: KnownLine = {
  origin: 'OTP: global.erl',
  causes: ['overlapping-partitions', 'link-drops-packets', 'node-left-in-deploy', 'deliberate-disconnect', 'links-overloaded'],
  forms: [
    ...['requested disconnect from', 'disconnected', 'disconnected old'].map(
      (action) => `global' at node <self> ${action} node <peer> in order to prevent overlapping partitions`,
    ),
    'in order to prevent overlapping partitions',
  ],
  suggests(seen, log) {
    const shell = [seen.values.self, peerOf(seen)].find(isShell);
    if (shell) return [withDistinguishingValue(shell, likely('shell-not-hidden')), possible('overlapping-partitions')];
    const pruned = log.all(disconnectedLine).filter((other) => mayPrecede(other, seen));
    const first = pruned.find((other) => peerOf(other) === peerOf(seen)) ?? findNearby(seen, disconnectedLine, log);
    if (first) return [likely('discovery-answer-partial', first), likely('overlapping-partitions')];
    if (log.all(tickTimeout).length > 0) return [possible('overlapping-partitions')];
    const stop = log.all(sigtermLine).find(({ lastTime }) => Math.abs(elapsed(lastTime, seen.lastTime)) < shutdownGraceSeconds);
    if (stop) return [likely('node-left-in-deploy', stop), possible('overlapping-partitions')];
    const [end, other, third] = endsOfLostLink(seen, log);
    const aimed = (suspicion: Suspicion): Suspicion => ({
      ...suspicion,
      placeholders: { PEER: end, OTHER_PEER: other, HOST: hostOf(end) },
    });
    const guesses = ['link-drops-packets', 'node-left-in-deploy', 'deliberate-disconnect', 'links-overloaded'].map((cause) =>
      possible(cause),
    );
    if (end === undefined || other === undefined || third !== undefined) return [likely('overlapping-partitions'), ...guesses].map(aimed);
    const now = log.present?.areLinked(end, other) ? ' They are connected again.' : '';
    const conclusion = `The lost connection was between ${end} and ${other}; the disconnects by :global are its effects.${now}`;
    // Packet loss or an overloaded link would cause a tick timeout, which one of the two ends would have logged.
    const hasBothLogs = [end, other].every((node) => [...log.bySource.keys()].some((source) => mayBeLogOf(source, node, log)));
    return [{ ...likely('connection-lost'), conclusion }, ...(hasBothLogs ? [possible('deliberate-disconnect')] : guesses)].map(aimed);
  },
  leavesOpen: (_seen, log) =>
    log.all(tickTimeout).length > 0
      ? undefined
      : '`:global` disconnects nodes only after one connection was lost. To learn why that happened, log `{:nodedown, node, info}` after `:net_kernel.monitor_nodes(true, [:nodedown_reason])`.',
};

/** The duration of the `:global` disconnects that follow one lost connection, allowing for clock skew. */
const disconnectCascadeSeconds = 5;
/** The usual time between SIGTERM and a node's exit. */
const shutdownGraceSeconds = 30;

/**
 * Infers the two ends of the lost connection. A third node logs `requested disconnect from` for each end, and that end logs `disconnected`
 * for the third node.
 */
function endsOfLostLink(seen: LogMatch, log: Log): readonly string[] {
  const lines = log
    .all(overlappingPartitions)
    .filter(({ lastTime }) => !(Math.abs(elapsed(seen.lastTime, lastTime)) > disconnectCascadeSeconds));
  const isByEnd = ({ text }: LogMatch) => text.includes('disconnected node');
  const ends = new Set(lines.flatMap((line) => (isByEnd(line) ? line.values.self : peerOf(line)) ?? []));
  // With the log of only one end, the other end is the one node that it did not disconnect.
  const rest = log.present?.names.filter((name) => !ends.has(name) && !lines.some((line) => peerOf(line) === name)) ?? [];
  return [...ends, ...(ends.size === 1 && rest.length === 1 && lines.every(isByEnd) ? rest : [])].sort();
}

const busyLink: KnownLine = {
  origin: 'OTP: erts',
  causes: ['links-overloaded'],
  forms: ['busy_dist_port, #Port<'],
  suggests: () => [likely('links-overloaded')],
};

export const lostConnectionLines: readonly KnownLine[] = [tickTimeout, overlappingPartitions, busyLink];
