import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Runs a package manager non-interactively, and shows its output. Rejects if it fails. */
export async function install(command: string, ...args: readonly string[]): Promise<void> {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const [status, signal] = await once(spawn(command, args, { env, stdio: ['ignore', 'inherit', 'inherit'] }), 'exit');
  if (status !== 0) throw new Error(`${command} exited with ${status ?? signal}.`);
}
