/** Child processes that cannot outlive this one, even after `kill -9`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { stripVTControlCharacters } from 'node:util';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: Environment;
  /** Copies of the user's files. They are removed from the paths that a VM reports, which leaves the real ones. */
  readonly trees?: readonly string[];
  /** Receives standard output and standard error as they arrive. */
  readonly onOutput?: ((text: string) => void) | undefined;
}

export interface Child {
  /** File descriptors 3 and 4 are pipes for the control channel. */
  readonly process: ChildProcess;
  /** The exit status: 127 if the program is missing, `null` after a signal. */
  readonly exited: Promise<number | null>;
  /** The end of its output. */
  output(): string;
  /** Kills its process group. */
  kill(): void;
}

const maxOutput = 64 * 1024;

/**
 * The kernel closes descriptor 5 when this process ends, and the watchdog then kills the group. It first gives the agent five seconds to drop its
 * databases and to stop the programs that its VM started, which have groups of their own. A frozen VM is woken for that.
 */
const watchdog = `
  (read _ <&5; kill -CONT $$; i=0; while [ $((i += 1)) -le 50 ] && kill -0 $$; do sleep 0.1; done; kill -9 0) >/dev/null 2>&1 3>&- 4>&- &
  exec "$@" 5>&-`;

export function killGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // The group is already gone.
  }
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
  // Writing to a child that has ended is reported by `exited`.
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
