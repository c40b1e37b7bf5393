/** Asks this machine which node names and ports are in use. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { buffer } from 'node:stream/consumers';

export const epmdPort = Number(process.env.ERL_EPMD_PORT) || 4369;

/** Sends a one-letter request of the distribution protocol to epmd. Returns undefined if no epmd replies. */
function askEpmd(request: string): Promise<Buffer | undefined> {
  const socket = connect({ host: '127.0.0.1', port: epmdPort, signal: AbortSignal.timeout(5_000) });
  socket.write(`\x00\x01${request}`);
  return buffer(socket).catch(() => undefined);
}

/** The names of the running nodes, without their host. Returns undefined if epmd does not run. */
export async function registeredNames(): Promise<readonly string[] | undefined> {
  const lines = (await askEpmd('n'))?.subarray(4).toString();
  return lines === undefined ? undefined : [...lines.matchAll(/^name (\S+) at port/gm)].map(([, name = '']) => name);
}

/** Returns whether epmd is gone. It refuses to stop while any node is registered. */
export async function stopEpmd(): Promise<boolean> {
  return (await askEpmd('k'))?.toString() !== 'NO';
}

export async function isPortFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1');
  const isFree = await once(server, 'listening').then(
    () => true,
    () => false,
  );
  if (isFree) await once(server.close(), 'close');
  return isFree;
}
