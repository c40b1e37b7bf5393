/** Installs the `:ra` and Khepri of conda-forge's RabbitMQ, with the Erlang that they are built for, and adds them to test projects. */
import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { installFromConda } from './machine/conda';

const versions = { 'rabbitmq-server': '4.2.5', erlang: '27', elixir: '1.18' };
const prefix = path.resolve(`node_modules/.cache/netsplit/rabbitmq-${versions['rabbitmq-server']}`);

/** The directory with the compiled libraries, usable as `ERL_LIBS` on OTP 27 or later. */
export const raFolder = path.join(prefix, 'raft-libraries');

/** Selects an Elixir that can load them. */
export const raPath = `${path.join(prefix, 'bin')}${path.delimiter}${process.env.PATH}`;
export const raEnv = { PATH: raPath, ERL_LIBS: raFolder };

const raApplications = ['ra', 'aten', 'gen_batch_server', 'seshat'];

const foldersOf = (applications: readonly string[], parent: string): readonly string[] =>
  readdirSync(parent).filter((entry) => applications.some((name) => entry.startsWith(`${name}-`)));

/** Returns why `:ra` is unavailable, or undefined if it is installed. */
export function raMissing(): string | undefined {
  return existsSync(raFolder) ? undefined : '`:ra` is not installed; `npm run test:all` installs it if micromamba is on the PATH';
}

/** Test options that skip the test if `:ra` is missing, unless CI=true. */
export const withRa: { readonly skip: string | false } = { skip: (process.env.CI !== 'true' && raMissing()) || false };

export async function installRa(): Promise<void> {
  await installFromConda(prefix, versions);
  const [plugins, staging] = [path.join(prefix, 'lib/rabbitmq/plugins'), `${raFolder}.partial`];
  for (const name of foldersOf([...raApplications, 'khepri', 'horus'], plugins))
    cpSync(path.join(plugins, name), path.join(staging, name), { recursive: true });
  renameSync(staging, raFolder);
}

/** Replaces `mix deps.get`: copies the compiled `:ra` into the project, and makes it a path dependency. */
export function fetchRa(cwd: string): void {
  cpSync(raFolder, path.join(cwd, 'vendor'), { recursive: true });
  const local = foldersOf(raApplications, raFolder).map((name) => `{:${name.split('-')[0]}, path: "vendor/${name}", compile: "true"}`);
  const file = path.join(cwd, 'mix.exs');
  const text = readFileSync(file, 'utf8');
  assert.match(text, /\{:ra, "[^"]+"\}/);
  writeFileSync(file, text.replace(/\{:ra, "[^"]+"\}/, local.join(', ')));
}
