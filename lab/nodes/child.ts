/** Starts child processes that are killed when this process ends, even by `kill -9`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { stripVTControlCharacters } from 'node:util';
import { tryOrUndefined } from '../../core/text/attempt';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: Environment;
  /**
   * The root directories of copies of the user's files. Stripping these prefixes from a path that a VM reports gives the user's real path.
   */
  readonly trees?: readonly string[];
  /** Receives standard output and standard error as they arrive. */
  readonly onOutput?: ((text: string) => void) | undefined;
}

export interface Child {
  /** File descriptors 3 and 4 are pipes for the control channel. */
  readonly process: ChildProcess;
  /** The exit status: 127 if the program is missing, `null` after a signal. */
  readonly exited: Promise<number | null>;
  /** Returns the last `maxOutput` characters of stdout and stderr. */
  output(): string;
  /** Kills the child's process group. */
  kill(): void;
}

const maxOutput = 64 * 1024;

/**
 * A shell wrapper that kills the child's process group when this process exits, which closes descriptor 5. It first resumes a suspended VM
 * and waits up to five seconds, so that the agent can drop its databases and stop the VM's own subprocesses, which are in other groups.
 */
const watchdog = `
  (read _ <&5; kill -CONT $$; i=0; while [ $((i += 1)) -le 50 ] && kill -0 $$; do sleep 0.1; done; kill -9 0) >/dev/null 2>&1 3>&- 4>&- &
  exec "$@" 5>&-`;

export function killGroup(leader: number): void {
  // The group may be gone already.
  tryOrUndefined(() => process.kill(-leader, 'SIGKILL'));
}

/** The child has its own process group, so Ctrl-C reaches only the CLI, which decides when the nodes stop. */
export function startChild({ program, args, cwd, env, onOutput }: Command): Child {
  const child = spawn('/bin/sh', ['-c', watchdog, 'sh', program, ...args], {
    cwd,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-maxOutput);
      onOutput?.(text);
    });
  }
  // Ignore errors from writing to a dead child: `exited` reports its end.
  for (const stream of child.stdio) stream?.on('error', () => {});

  let killed = false;
  const kill = () => {
    if (killed || child.pid === undefined) return;
    killed = true;
    killGroup(child.pid);
  };
  const exited = new Promise<number | null>((resolve) => {
    child.once('error', (error) => {
      output += error.message;
      resolve(127);
    });
    child.once('exit', (status) => {
      kill();
      // A daemon that the child started may hold the pipes open.
      const timer = setTimeout(() => {
        for (const stream of child.stdio) stream?.destroy();
      }, 1000);
      child.once('close', () => {
        clearTimeout(timer);
        resolve(status);
      });
    });
  });
  return { process: child, exited, output: () => stripVTControlCharacters(output), kill };
}
