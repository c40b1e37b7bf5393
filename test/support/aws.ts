/** Scratch servers with the APIs of S3 (MinIO) and DynamoDB (the emulator Dynalite), on the loopback interface. */
import { spawn } from 'node:child_process';
import { freePort } from './free-port';
import { temporaryDirectory } from './lab';

interface Server {
  readonly port: number;
  stop(): void;
}

export async function startMinio(): Promise<Server> {
  const port = await freePort();
  const folder = temporaryDirectory();
  const args = ['server', '--address', `127.0.0.1:${port}`, `${folder}/data`];
  const env = { HOME: folder, MINIO_ROOT_USER: 'netsplit', MINIO_ROOT_PASSWORD: 'netsplit', MINIO_BROWSER: 'off', MINIO_UPDATE: 'off' };
  return { port, stop: await start('minio', args, 'API: http', env) };
}

export async function startDynalite(): Promise<Server> {
  const port = await freePort();
  return { port, stop: await start('dynalite', ['--host', '127.0.0.1', '--port', `${port}`, '--createTableMs', '0'], 'listening') };
}

/** Resolves to a function that stops the program, once it has printed `ready`. */
function start(program: string, args: readonly string[], ready: string, env: NodeJS.ProcessEnv = {}): Promise<() => void> {
  const server = spawn(program, args, { env: { PATH: process.env.PATH, ...env } });
  const stop = () => void server.kill('SIGKILL');
  const deadline = setTimeout(stop, 60_000);
  return new Promise<() => void>((resolve, reject) => {
    let log = '';
    for (const stream of [server.stdout, server.stderr])
      stream.on('data', (chunk) => {
        log += chunk;
        if (log.includes(ready)) resolve(stop);
      });
    server.on('error', ({ message }) => reject(new Error(`Put \`${program}\` on PATH (${message}).`)));
    server.on('close', () => reject(new Error(`${program} did not become ready:\n${log}`)));
  }).finally(() => clearTimeout(deadline));
}
