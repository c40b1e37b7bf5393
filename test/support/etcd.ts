/** A scratch etcd with one member, on the loopback interface. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort } from './free-port';

export async function startEtcd(): Promise<{ readonly url: string; stop(): Promise<void> }> {
  const [clientPort, peerPort] = await Promise.all([freePort(), freePort()]);
  const [url, peer] = [`http://127.0.0.1:${clientPort}`, `http://127.0.0.1:${peerPort}`];
  const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-etcd-'));
  const flags = [
    `--data-dir=${folder}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
  ];
  // etcd would take further settings from `ETCD_*` variables.
  const server = spawn('etcd', flags, { env: { PATH: process.env.PATH }, stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = new Promise((resolve) => server.on('close', resolve)).then(() => rmSync(folder, { recursive: true, force: true }));
  const deadline = setTimeout(() => server.kill('SIGKILL'), 60_000);
  await new Promise<void>((resolve, reject) => {
    let log = '';
    server.stderr.on('data', (chunk) => {
      log += chunk;
      if (log.includes('ready to serve client requests')) resolve();
    });
    server.on('error', ({ message }) => reject(new Error(`Install etcd 3.4 or later, and put \`etcd\` on PATH (${message}).`)));
    server.on('close', () => reject(new Error(`etcd did not become ready:\n${log}`)));
  }).finally(() => clearTimeout(deadline));
  return {
    url,
    stop() {
      server.kill('SIGKILL');
      return closed;
    },
  };
}
