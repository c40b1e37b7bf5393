/** Locates and installs Debian's build of `:ra`, and adds it to test projects. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';

/** The directory with the compiled `:ra` and its dependencies, usable as `ERL_LIBS`. */
export const raFolder = path.resolve('node_modules/.cache/netsplit/ra');

const applications = ['ra', 'aten', 'gen_batch_server', 'seshat'];

/** Returns why `:ra` is unavailable, or undefined if it is installed. */
export function raMissing(): string | undefined {
  const present = existsSync(raFolder) ? readdirSync(raFolder) : [];
  const absent = applications.filter((name) => !present.some((entry) => entry.startsWith(`${name}-`)));
  return absent.length === 0 ? undefined : `${raFolder} lacks ${absent.join(', ')}: npm run pretest:all fetches them on Debian`;
}

/** Test options that skip the test if `:ra` is missing, unless CI=true. */
export const withRa: { readonly skip: string | false } = { skip: (process.env.CI !== 'true' && raMissing()) || false };

/** Extracts `:ra` from Debian's RabbitMQ package without installing it. Needs apt's package lists, but not root. */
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

/** Replaces `mix deps.get`: copies the compiled `:ra` into the project, and makes it a path dependency. */
export function fetchRa(cwd: string): void {
  cpSync(raFolder, path.join(cwd, 'vendor'), { recursive: true });
  const local = readdirSync(raFolder).map((name) => `{:${name.split('-')[0]}, path: "vendor/${name}", compile: "true"}`);
  const file = path.join(cwd, 'mix.exs');
  const text = readFileSync(file, 'utf8');
  assert.match(text, /\{:ra, "[^"]+"\}/);
  writeFileSync(file, text.replace(/\{:ra, "[^"]+"\}/, local.join(', ')));
}
