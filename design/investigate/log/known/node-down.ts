/** Lines in which a node, or what runs it, says why the VM ended or which limit it reached. */
import { disconnected, peerOf, stopping } from '../context';
import { certain, type Log, type LogLine, likely, near, possible, type Sighting, type Suspicion } from '../log-line';
import { mayBe } from '../sources';
import { elapsed } from '../time';

/** The node that logged `seen` dialled or met a peer afterwards, so it runs again. */
const runsAgain = (seen: Sighting, log: Log): boolean =>
  (log.bySource.get(seen.source) ?? []).some(
    (other) => other.sequence > seen.sequence && peerOf(other) !== undefined && !log.all(disconnected).includes(other),
  );

/** After a restart the crash is still a fault, but not the proven cause of what fails now. */
const fatal = (cause: string, forms: readonly string[]): LogLine => ({
  forms,
  suggests: (seen, log) => [(runsAgain(seen, log) ? likely : certain)(cause)],
});

const outOfMemory = fatal('node-out-of-memory', [
  '_alloc: Cannot allocate <number> bytes',
  '_alloc: Cannot reallocate <number> bytes',
  'OOMKilled$',
  'OOMKilled <number>',
  'OOMKilled": true',
  'Killed process <number> (beam.smp)',
]);

const atomTableFull = fatal('atom-table-full', ['no more index entries in atom_tab']);

const heart = fatal('heart-ended-node', ['heart-beat time-out', 'Erlang is crashing .. (waiting for crash dump file)']);

const startFailed = fatal('application-start-failed', [
  'application_start_failure, <word>,',
  'Application <word> exited: <module>(:normal',
  'Application <word> exited: exited in: <module>(:normal',
]);

const terminated = fatal('application-exited', ['application_terminated, <word>,']);

/** Without `terminated`, the application was not permanent, and the VM may still run. */
const exited: LogLine = {
  forms: ['shutdown', 'killed'].flatMap((reason) => [`Application <word> exited: :${reason}`, `application: <word> exited: ${reason}`]),
  suggests(seen, log) {
    const end = near(seen, terminated, log);
    if (end) return terminated.suggests?.(end, log) ?? [];
    const stop = near(seen, stopping, log);
    return stop && stop.sequence < seen.sequence ? [] : [likely('application-exited')];
  },
};

const reasons = [outOfMemory, atomTableFull, startFailed, terminated, heart];

const crashed: LogLine = {
  forms: [
    'Kernel pid terminated',
    'Crash dump is being written to',
    'Crash dump was written to',
    '=erl_crash_dump:',
    'Runtime terminating during boot',
    'init terminating in do_boot',
  ],
  suggests: (seen, log) => (reasons.some((line) => near(seen, line, log)) ? [] : [likely('vm-crashed')]),
};

const noDescriptors: LogLine = {
  forms: [
    ':emfile',
    '{error, emfile}',
    'error: emfile',
    '(emfile)',
    'accept rate: out of file descriptors',
    '(File.Error)…too many open files',
  ],
  suggests: () => [certain('descriptors-exhausted')],
};

const noProcesses: LogLine = {
  forms: ['Too many processes', 'SystemLimitError) a system limit has been reached :erlang.spawn'],
  suggests: () => [certain('process-limit-reached')],
};

/** Also raised for an atom or a binary that is too long. */
const systemLimit: LogLine = {
  forms: [':system_limit', '{system_limit,', '{error, system_limit}', 'a system limit has been reached'],
  suggests: (seen, log) => (near(seen, noProcesses, log) ? [] : [possible('process-limit-reached'), possible('port-limit-reached')]),
};

export const nodeDownLines: readonly LogLine[] = [...reasons, exited, crashed, noDescriptors, noProcesses, systemLimit];

/** What the log of the peer says about why the dialling in `seen` fails. A stop counts only if the failure `lasts`. */
export function whyPeerIsDown(seen: Sighting, log: Log, lasts: boolean): readonly Suspicion[] {
  const peer = peerOf(seen);
  const namesNoNode = (source: string) => log.bySource.get(source)?.every((other) => !peerOf(other) && !other.values.self);
  const ofPeer = (line: LogLine) =>
    log
      .all(line)
      .filter(({ source, time }) => source !== seen.source && !(elapsed(time, seen.lastTime) < 0))
      .filter(({ source }) => mayBe(source, peer, log) || namesNoNode(source));
  const causesOf = (line: LogLine, other: Sighting | undefined) =>
    other ? (line.suggests?.(other, log) ?? []).map((suspicion) => ({ ...suspicion, with: [other] })) : [];
  const lastOf = (line: LogLine) =>
    log.present?.names.includes(peer ?? '') ? undefined : ofPeer(line).find((other) => !runsAgain(other, log));
  const ends = [...reasons, crashed].flatMap((line) => causesOf(line, lastOf(line)));
  if (ends.length > 0) return ends;
  const stop = lastOf(stopping);
  if (stop) return lasts && mayBe(stop.source, peer, log) ? [likely('node-stopped', stop)] : [];
  return [noDescriptors, noProcesses].flatMap((line) => causesOf(line, ofPeer(line)[0]));
}
