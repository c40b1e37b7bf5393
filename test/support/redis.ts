/** A scratch Redis server. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { freePort } from './free-port';

export async function startRedis(): Promise<{ readonly port: number; stop(): void }> {
  const port = await freePort();
  const server = spawn('redis-server', ['--bind', '127.0.0.1', '--port', `${port}`, '--save', '']);
  for await (const line of createInterface({ input: server.stdout })) if (line.includes('Ready to accept connections')) break;
  return { port, stop: () => server.kill() };
}
