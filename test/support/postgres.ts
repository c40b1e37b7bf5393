/** A scratch PostgreSQL server for tests: its own data directory, a free loopback port and a random password. */
import { spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort } from './free-port';

export interface Postgres {
  /** `PGHOST`, `PGPORT`, `PGUSER` and `PGPASSWORD` of a superuser. */
  readonly env: Readonly<Record<string, string>>;
  /** Stops the server, removes its files, and returns its log. */
  stop(): Promise<string>;
}

/** The folder of the server's programs: Debian's newest, or one on the PATH. */
export function findPostgres(): string | undefined {
  const debian = '/usr/lib/postgresql';
  const versions = existsSync(debian) ? readdirSync(debian).sort((a, b) => Number(b) - Number(a)) : [];
  const folders = [...versions.map((version) => path.join(debian, version, 'bin')), ...(process.env.PATH ?? '').split(path.delimiter)];
  return folders.find((folder) => ['initdb', 'postgres'].every((program) => existsSync(path.join(folder, program))));
}

/** Resolves when the server accepts connections. `settings` are those of postgresql.conf. With `primary`, it is a streaming replica. */
export async function startPostgres(settings: Readonly<Record<string, string>> = {}, primary?: Postgres): Promise<Postgres> {
  const bin = findPostgres();
  if (!bin) throw new Error('PostgreSQL is not installed.');
  const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-postgres-'));
  const remove = () => rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;
  if (user) chownSync(folder, user.uid, user.gid);
  const options = { ...user, cwd: folder, env: { PATH: process.env.PATH, LC_ALL: 'C', ...primary?.env } };

  const password = primary?.env.PGPASSWORD ?? randomBytes(16).toString('hex');
  writeFileSync(path.join(folder, 'password'), password);
  if (user) chownSync(path.join(folder, 'password'), user.uid, user.gid);
  const initArgs = ['-D', 'data', '-U', 'postgres', '--pwfile=password', '--auth=md5', '--encoding=UTF8', '--no-sync'];
  const copyArgs = ['-D', 'data', '--write-recovery-conf', '--checkpoint=fast', '--no-sync'];
  const program = primary ? 'pg_basebackup' : 'initdb';
  const init = spawnSync(path.join(bin, program), primary ? copyArgs : initArgs, { ...options, encoding: 'utf8' });
  if (init.status !== 0) {
    remove();
    throw new Error(`${program} failed: ${init.error ?? init.stderr}`);
  }

  const port = String(await freePort());
  const all = { listen_addresses: '127.0.0.1', port, unix_socket_directories: '', fsync: 'off', ...settings };
  const args = ['-D', 'data', ...Object.entries(all).flatMap(([name, value]) => ['-c', `${name}=${value}`])];
  const server = spawn(path.join(bin, 'postgres'), args, { ...options, stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(server, 'close');
  const abandon = () => {
    server.kill('SIGQUIT');
    remove();
  };
  process.once('exit', abandon);

  let log = '';
  await new Promise<void>((resolve, reject) => {
    server.stderr.setEncoding('utf8').on('data', (text: string) => {
      log += text;
    });
    server.stderr.on('data', function ready() {
      if (!/ready to accept (?:read.only )?connections/.test(log)) return;
      server.stderr.off('data', ready);
      resolve();
    });
    closed.then(() => reject(new Error(`PostgreSQL did not start:\n${log}`)), reject);
  });

  return {
    env: { PGHOST: '127.0.0.1', PGPORT: port, PGUSER: 'postgres', PGPASSWORD: password },
    async stop() {
      server.kill('SIGINT');
      await closed;
      process.off('exit', abandon);
      remove();
      return log;
    },
  };
}
