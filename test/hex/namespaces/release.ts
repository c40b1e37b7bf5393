/** Makes a new Mix project, and a real release of it. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { labEnv, temporaryDirectory, writeProject } from '../../support/lab';
import { hexEnv, prepareLibraries } from '../project';

let libraries = process.env.NETSPLIT_HEX_LIBS;

/** The value of `ERL_LIBS` that has the libraries from Hex. */
export const compiledLibraries = (): string => (libraries ??= path.join(prepareLibraries(), '_build/test/lib'));

function mix(cwd: string, args: readonly string[], env = {}): void {
  execFileSync('mix', args, { cwd, env: { ...labEnv, ...hexEnv, ...env }, encoding: 'utf8', stdio: 'pipe' });
}

/** Runs `mix new shop --sup`, and returns the project's folder. */
export function mixNew(): string {
  const parent = temporaryDirectory();
  mix(parent, ['new', 'shop', '--sup']);
  return path.join(parent, 'shop');
}

/**
 * Builds the release of a `mixNew` project, and returns the path of `bin/shop`. Its dependencies, and those in `more`, become applications
 * from `compiledLibraries`, so that none is compiled again.
 */
export function buildRelease(root: string, more: readonly string[] = []): string {
  const text = readFileSync(path.join(root, 'mix.exs'), 'utf8');
  const names = [...[...text.matchAll(/^[^#\n]*\{:(\w+), "/gm)].map(([, name]) => name), ...more];
  // Khepri depends on the application `erts`, for which Mix 1.19 reports "Unknown application".
  const erts = 'vsn: :erlang.system_info(:version), path: :code.lib_dir(:erts), otp_app?: true';
  const steps = names.includes('khepri') ? `&put_in(&1.applications[:erts], ${erts}), :assemble` : ':assemble';
  const edited = text
    .replace(
      'deps: deps()',
      `unused_deps: deps(), consolidate_protocols: false, releases: [shop: [include_erts: false, strip_beams: false, steps: [${steps}]]]`,
    )
    .replace('extra_applications: [', `$&${names.map((name) => `:${name}, `).join('')}`);
  writeProject({ 'mix.exs': edited }, root);
  mix(root, ['release', '--quiet', '--overwrite'], { MIX_ENV: 'prod', ERL_LIBS: compiledLibraries() });
  return path.join(root, '_build/prod/rel/shop/bin/shop');
}
