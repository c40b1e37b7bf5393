/** Lets a fenced test suite reach its own ports and start peer nodes. `Netsplit.Fence.Suite` does this in the VMs. */
import { connect } from 'node:net';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { entriesOf, hasExited } from './directories';
import { request } from './protocol';

export const allowPeers = request<{ directory: string; temporary: string }, null>('Netsplit.Fence.Suite', 'install');

/** The wait for an exit is limited, because the id of a peer that halted earlier may now belong to another process. */
const exitTimeoutMs = 10_000;

/** Ends a suite's peers, and waits for that. A peer halts by itself with the VM of `mix test`, unless it is stuck. */
export async function endPeers(directory: string): Promise<void> {
  const pids = entriesOf(directory).filter((name) => /^[1-9]\d*$/.test(name));
  await Promise.all(pids.map((pid) => endPeer(path.join(directory, pid), Number(pid))));
}

async function endPeer(socket: string, pid: number): Promise<void> {
  await killIfListening(socket, pid);
  // A process closes its sockets one by one before it has exited, and Node has exit events only for its own children.
  const deadline = performance.now() + exitTimeoutMs;
  while (!hasExited(pid) && performance.now() < deadline) await delay(10);
}

/** A connection to the peer's socket proves that the process id is still the peer's. Resolves when the connection closes or fails. */
function killIfListening(socket: string, pid: number): Promise<unknown> {
  const connection = connect(socket, () => {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      connection.destroy();
    }
  });
  connection.on('error', () => {}).resume();
  return new Promise((resolve) => connection.on('close', resolve));
}
