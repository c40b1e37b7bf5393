// Measures the CPU time of a command, with its child processes.
import { tiniMissing } from '../../test/support/machine/tini';

export type Command = readonly [program: string, ...args: string[]];

/**
 * Wraps a command so that it writes its CPU time to file descriptor 3. The kernel counts a process only if its parent waits for it, which
 * the BEAM and Chromium do not always do. tini adopts such orphans, and waits for them. On Windows nothing is measured.
 */
export function timed(command: Command): Command {
  if (process.platform === 'win32') return command;
  const reaper = tiniMissing() ? [] : ['tini', '-s', '-g', '--'];
  return ['sh', '-c', '"$@" 3>&-; status=$?; times >&3; exit $status', 'sh', ...reaper, ...command];
}

/** Adds up the seconds that the shell's `times` printed. Returns undefined if it printed none. */
export function secondsIn(times: string): number | undefined {
  const parts = [...times.matchAll(/(\d+)m(\d+)[.,](\d+)s/g)];
  if (parts.length === 0) return undefined;
  return parts.reduce((sum, [, minutes, seconds, fraction]) => sum + Number(minutes) * 60 + Number(`${seconds}.${fraction}`), 0);
}
