// Before npm run test:all: what the tests need and npm does not bring. Debian's packages are installed where they are missing, by root; VS Code's server
// comes from npm's registry. What cannot be had is said, and the tests that need it are skipped.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import * as editor from '../test/e2e/host/machine';
import { debianPackages, elixirMissing, installRa, raMissing } from '../test/support/machine/elixir';
import { neovimMissing, debianPackages as neovimPackages } from '../test/support/machine/neovim';
import { labMissing, debianPackages as postgresPackages } from '../test/support/machine/postgres';
import * as recent from '../test/support/recent-elixir';

const elixir = elixirMissing();
const neovim = neovimMissing();
const postgres = labMissing();
const canRunEditor = !editor.unsupported();
const chromium = canRunEditor && !editor.findChromium() && 'there is no Chromium on the PATH';

const packages = [
  ...(elixir ? debianPackages : []),
  ...(postgres ? postgresPackages : []),
  ...(neovim ? neovimPackages : []),
  ...(chromium ? editor.debianPackages : []),
];
const redis = spawnSync('redis-server', ['--version']).error && 'there is no `redis-server` on the PATH';
if (redis) packages.push('redis-server');
const canInstall = process.getuid?.() === 0 && existsSync('/etc/debian_version');
if (packages.length > 0 && canInstall) {
  console.log(
    `Installing ${packages.join(', ')}: ${[...new Set([elixir, postgres, neovim, chromium, redis])].filter(Boolean).join(', and ')}.`,
  );
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
  const apt = (...args: string[]) => spawnSync('apt-get', args, { env, stdio: ['ignore', 'inherit', 'inherit'] }).status === 0;
  const installed = apt('-q', 'update') && apt('-q', 'install', '-y', '--no-install-recommends', ...packages);
  if (!installed) console.log('They could not be installed.');
} else {
  if (elixir)
    console.log(
      'For the tests against a real Elixir install 1.14 or later with Erlang/OTP (https://elixir-lang.org/install.html), and faketime.',
    );
  if (redis) console.log('For the tests of the code for Redis install `redis-server`.');
  if (postgres)
    console.log('For the tests of SQL and the lab install PostgreSQL 13 or later, Dialyzer, and the Erlang libraries p1_pgsql and jiffy.');
  if (neovim) console.log('For the tests in Neovim install 0.7 or later: https://neovim.io.');
  if (chromium) console.log('For the tests in VS Code install Chromium, or say in CHROMIUM_PATH where it is.');
}

if (canRunEditor) {
  try {
    await editor.install();
  } catch (error) {
    console.log(`VS Code's server could not be installed: ${error instanceof Error ? error.message : error}`);
  }
}

if (raMissing() && existsSync('/etc/debian_version')) {
  console.log('Downloading :ra, which generated code is run on.');
  if (!installRa()) console.log(':ra could not be downloaded; the tests that run on it will be skipped.');
}

if (recent.recentElixirMissing()) {
  console.log('Installing a recent Elixir from conda-forge, which the lab is tested on.');
  if (!recent.installRecentElixir()) console.log('It could not be installed with micromamba; the tests that run on it will be skipped.');
}
