/** Lets a fenced test suite reach its own ports and start peer nodes. `Netsplit.Fence.Suite` does this in the VMs. */
import { connect } from 'node:net';
import path from 'node:path';
import { entriesOf } from './directories';
import { request } from './protocol';

export const allowPeers = request<{ directory: string; temporary: string }, null>('Netsplit.Fence.Suite', 'install');

/** Ends a suite's peers, and waits for that. A peer halts by itself with the VM of `mix test`, unless it is stuck. */
export async function endPeers(directory: string): Promise<void> {
  const pids = entriesOf(directory).filter((name) => /^[1-9]\d*$/.test(name));
  await Promise.all(pids.map((pid) => endPeer(path.join(directory, pid), Number(pid))));
}

/** A connection to the peer's socket proves that the process id is still the peer's, and closes when the peer is gone. */
function endPeer(socket: string, pid: number): Promise<unknown> {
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
