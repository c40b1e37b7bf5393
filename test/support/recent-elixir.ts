/** Installs a recent Elixir and Erlang/OTP from conda-forge. Tests use them in addition to Debian's, the oldest supported versions. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { installFromConda } from './machine/conda';

const versions = { elixir: '1.19', erlang: '28' };
const prefix = path.resolve(`node_modules/.cache/netsplit/elixir-${versions.elixir}-otp-${versions.erlang}`);

export const recentPath = `${path.join(prefix, 'bin')}${path.delimiter}${process.env.PATH}`;

/** Returns why the recent Elixir is unavailable, or undefined if it is installed. */
export function recentElixirMissing(): string | undefined {
  if (existsSync(path.join(prefix, 'bin/elixir'))) return undefined;
  return `Elixir ${versions.elixir} on OTP ${versions.erlang} is not installed; \`npm run test:all\` installs it if micromamba is on the PATH`;
}

export function installRecentElixir(): Promise<void> {
  return installFromConda(prefix, versions);
}

/** A test's `skip` option: skips it if the recent Elixir is missing, unless CI=true. */
export const skipRecent = (process.env.CI !== 'true' && recentElixirMissing()) || false;
