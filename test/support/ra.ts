/** Debian's build of `:ra`: where it is, how it gets there, and how a project depends on it. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';

/** For `ERL_LIBS`. */
export const raFolder = path.resolve('node_modules/.cache/netsplit/ra');

const applications = ['ra', 'aten', 'gen_batch_server', 'seshat'];

/** Why code cannot run on `:ra` here; undefined when it can. */
export function raMissing(): string | undefined {
  const present = existsSync(raFolder) ? readdirSync(raFolder) : [];
  const absent = applications.filter((name) => !present.some((entry) => entry.startsWith(`${name}-`)));
  return absent.length === 0 ? undefined : `${raFolder} lacks ${absent.join(', ')}: npm run pretest:all fetches them on Debian`;
}

/** The options of a test that needs it. With CI=true nothing is skipped. */
export const withRa: { readonly skip: string | false } = { skip: (process.env.CI !== 'true' && raMissing()) || false };

/** Takes `:ra` out of Debian's package of RabbitMQ, which is not installed. Needs apt's lists and no rights; rejects with what went wrong. */
export async function installRa(): Promise<void> {
  const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-ra-'));
  const run = (command: string, ...args: string[]) => promisify(execFile)(command, args, { cwd: folder });
  try {
    await run('apt-get', '-q', 'download', 'rabbitmq-server');
    const wanted = applications.map((name) => `./usr/lib/rabbitmq/lib/*/plugins/${name}-*`);
    mkdirSync(path.join(folder, 'plugins'));
    await run('sh', '-c', 'dpkg-deb --fsys-tarfile *.deb | tar -x -C plugins --strip-components=7 --wildcards "$@"', 'sh', ...wanted);
    rmSync(raFolder, { recursive: true, force: true });
    cpSync(path.join(folder, 'plugins'), raFolder, { recursive: true });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** In the place of `mix deps.get`: the compiled :ra of the tests. */
export function fetchRa(cwd: string): void {
  cpSync(raFolder, path.join(cwd, 'vendor'), { recursive: true });
  const local = readdirSync(raFolder).map((name) => `{:${name.split('-')[0]}, path: "vendor/${name}", compile: "true"}`);
  const file = path.join(cwd, 'mix.exs');
  const text = readFileSync(file, 'utf8');
  assert.match(text, /\{:ra, "[^"]+"\}/);
  writeFileSync(file, text.replace(/\{:ra, "[^"]+"\}/, local.join(', ')));
}
