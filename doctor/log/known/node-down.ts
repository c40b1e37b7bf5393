/** Log lines in which a node or its platform reports why the VM exited, or which limit it reached. */
import { crashReport, disconnectedLine, oversizedValueFrameLine, peerOf, sigtermLine } from '../context';
import {
  certain,
  findAdjacent,
  findNearby,
  type KnownLine,
  type Log,
  type LogLine,
  type LogMatch,
  likely,
  possible,
  type Suspicion,
  suspicionsOf,
  withDistinguishingValue,
} from '../log-line';
import { mayBeLogOf } from '../sources';
import { elapsed } from '../time';

/**
 * Whether the source of `seen` later logged a line about a peer, other than a libcluster disconnect. That is taken as a sign of a restart.
 */
const hasRestartedSince = (seen: LogMatch, log: Log): boolean =>
  (log.bySource.get(seen.source) ?? []).some(
    (other) => other.sequence > seen.sequence && peerOf(other) !== undefined && !log.all(disconnectedLine).includes(other),
  );

/** Defines a line that reports a fatal error. If the node has since restarted, the crash is only a likely cause of the current failure. */
const fatalErrorLine = (cause: string, origin: string, forms: readonly string[]): KnownLine => ({
  origin,
  causes: [cause],
  forms,
  suggests: (seen, log) => [(hasRestartedSince(seen, log) ? likely : certain)(cause)],
});

const outOfMemory: KnownLine = {
  origin: 'OTP: erts',
  causes: ['node-out-of-memory', 'vm-table-too-large'],
  forms: [' of memory (of type "<word>")', ' of memory (of type "<word>",', ''].flatMap((type) =>
    ['allocate', 'reallocate'].map((verb) => `_alloc: Cannot ${verb} <amount> bytes${type}`),
  ),
  suggests(seen, log) {
    const { word } = seen.values;
    const cause = word === 'port_tab' || word === 'proc_tab' ? 'vm-table-too-large' : 'node-out-of-memory';
    return [withDistinguishingValue(word, (hasRestartedSince(seen, log) ? likely : certain)(cause))];
  },
};

const oomKilledLine: KnownLine = {
  origin: 'Kubernetes, Docker: the state of a container; Linux: oom_kill.c',
  causes: ['node-out-of-memory', 'vm-table-too-large'],
  forms: ['OOMKilled$', 'OOMKilled <number>', 'OOMKilled": true', 'Killed process <number> (beam.smp)'],
  suggests: () => [likely('node-out-of-memory')],
};

const atomTableFull = fatalErrorLine('atom-table-full', 'OTP: erts', ['no more index entries in atom_tab']);

const heartTimeoutLine = fatalErrorLine('heart-ended-node', 'OTP: heart.c', [
  'heart-beat time-out',
  'Erlang is crashing .. (waiting for crash dump file)',
]);

const clockSteppedBackLine = fatalErrorLine('monotonic-clock-stepped-back', 'OTP: erts', ['OS monotonic time stepped backwards']);

const startFailed = fatalErrorLine('application-start-failed', 'OTP: application_controller.erl', [
  'application_start_failure, <word>,',
  'Application <word> exited: <module>(:normal',
  'Application <word> exited: exited in: <module>(:normal',
]);

const applicationTerminatedLine = fatalErrorLine('application-exited', 'OTP: application_controller.erl', [
  'application_terminated, <word>,',
]);

/** Unless an `application_terminated` line is nearby, the application was not permanent and the VM may still be running. */
const applicationExitedLine: KnownLine = {
  origin: 'OTP: application_controller.erl',
  causes: ['application-exited'],
  forms: ['shutdown', 'killed'].flatMap((reason) => [`Application <word> exited: :${reason}`, `application: <word> exited: ${reason}`]),
  suggests(seen, log) {
    const end = findNearby(seen, applicationTerminatedLine, log);
    const silent =
      seen.text.includes('shutdown') && !findAdjacent(seen, crashReport, log, 60, 0) ? [possible('restarts-without-crash')] : [];
    if (end) return [...suspicionsOf(applicationTerminatedLine, end, log), ...silent];
    const stop = findNearby(seen, sigtermLine, log);
    return stop && stop.sequence < seen.sequence ? [] : [likely('application-exited'), ...silent];
  },
};

const exitReasonLines = [
  outOfMemory,
  oomKilledLine,
  atomTableFull,
  startFailed,
  applicationTerminatedLine,
  heartTimeoutLine,
  clockSteppedBackLine,
];

const vmCrashedLine: KnownLine = {
  origin: 'OTP: erts',
  causes: ['vm-crashed'],
  forms: [
    'Kernel pid terminated',
    'Crash dump is being written to',
    'Crash dump was written to',
    '=erl_crash_dump:',
    'Runtime terminating during boot',
    'init terminating in do_boot',
  ],
  suggests: (seen, log) => (exitReasonLines.some((line) => findNearby(seen, line, log)) ? [] : [likely('vm-crashed')]),
};

const outOfDescriptorsLine: KnownLine = {
  origin: 'OTP: erl_posix_msg.erl; Ranch: ranch_acceptor.erl',
  causes: ['descriptors-exhausted'],
  forms: [
    ':emfile',
    '{error, emfile}',
    'error: emfile',
    '(emfile)',
    'accept rate: out of file descriptors',
    '(File.Error)…too many open files',
  ],
};

const tooManyProcessesLine: KnownLine = {
  origin: 'OTP: erts',
  causes: ['process-limit-reached'],
  forms: ['Too many processes', 'SystemLimitError) a system limit has been reached :erlang.spawn'],
};

/** The forms avoid Mnesia's longer `{:system_limit, table, …}` tuple, which only means that a table could not be loaded. */
const systemLimit: KnownLine = {
  origin: 'OTP: erts; Elixir: SystemLimitError',
  causes: ['process-limit-reached', 'port-limit-reached'],
  forms: ['system_limit, [{', 'system_limit}', ':system_limit$', 'a system limit has been reached'],
  suggests: (seen, log) =>
    findNearby(seen, tooManyProcessesLine, log) || findAdjacent(seen, oversizedValueFrameLine, log, 0, 4)
      ? []
      : [possible('process-limit-reached'), possible('port-limit-reached')],
};

export const nodeDownLines: readonly KnownLine[] = [
  ...exitReasonLines,
  applicationExitedLine,
  vmCrashedLine,
  outOfDescriptorsLine,
  tooManyProcessesLine,
  systemLimit,
];

/** Searches the peer's log for why the connection attempt in `seen` fails. A SIGTERM counts only if the failure persists (`lasts`). */
export function whyPeerIsDown(seen: LogMatch, log: Log, lasts: boolean): readonly Suspicion[] {
  const peer = peerOf(seen);
  const namesNoNode = (source: string) => log.bySource.get(source)?.every((other) => !peerOf(other) && !other.values.self);
  const ofPeer = (line: LogLine) =>
    log
      .all(line)
      .filter(({ source, time }) => source !== seen.source && !(elapsed(time, seen.lastTime) < 0))
      .filter(({ source }) => mayBeLogOf(source, peer, log) || namesNoNode(source));
  const causesOf = (line: KnownLine, other: LogMatch | undefined) =>
    other ? suspicionsOf(line, other, log).map((suspicion) => ({ ...suspicion, with: [other] })) : [];
  const lastOf = (line: LogLine) =>
    log.present?.names.includes(peer ?? '') ? undefined : ofPeer(line).find((other) => !hasRestartedSince(other, log));
  const ends = [...exitReasonLines, vmCrashedLine].flatMap((line) => causesOf(line, lastOf(line)));
  if (ends.length > 0) return ends;
  const stop = lastOf(sigtermLine);
  if (stop) return lasts && mayBeLogOf(stop.source, peer, log) ? [likely('node-stopped', stop)] : [];
  return [outOfDescriptorsLine, tooManyProcessesLine].flatMap((line) => causesOf(line, ofPeer(line)[0]));
}
