// The Mix package: the task in mix/, with the built command line in its priv/.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { copyWithLf } from './text-files';

/** Writes the Mix package to `folder`, replacing its content. Requires a finished build in the repository `root`. */
export function writeMixPackage(root: string, folder: string): void {
  const { name, version, homepage, files } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  if (!readFileSync(path.join(root, 'mix/mix.exs'), 'utf8').includes(`version: "${version}"`))
    throw new Error(`Set the version in mix/mix.exs to ${version}, as in package.json.`);
  const copy = (from: string, to: string) => copyWithLf(path.join(root, from), path.join(folder, to));
  rmSync(folder, { recursive: true, force: true });
  for (const part of ['lib', 'priv', 'mix.exs', 'README.md']) copy(`mix/${part}`, part);
  for (const part of ['CHANGELOG.md', 'LICENSE']) copy(part, part);
  // Keeps Netsplit from linting this package when it is vendored in the user's repository.
  writeFileSync(path.join(folder, '.netsplit.json'), '{ "exclude": ["**"] }\n');
  // The CLI goes into priv/, because a Mix archive contains only ebin/ and priv/.
  for (const part of [...files.filter((file: string) => file.startsWith('dist/')), 'docs', 'LICENSE']) copy(part, `priv/${part}`);
  writeFileSync(path.join(folder, 'priv/package.json'), `${JSON.stringify({ name, version, homepage, type: 'commonjs' })}\n`);
}

/** Returns the oldest OTP release, at least `wanted`, that the compiler on the PATH can target. Each new release drops an old target. */
export function oldestTargetOtp(environment = process.env, wanted = 25): number {
  const accepts = 'element(1, compile:forms([{attribute, 1, module, a}], [list_to_atom("r" ++ integer_to_list(N)), return_errors])) == ok';
  const search = `Find = fun Next(N) -> case N > 99 orelse ${accepts} of true -> N; false -> Next(N + 1) end end, halt(Find(${wanted})).`;
  const env = { ...environment, ERL_COMPILER_OPTIONS: undefined, ERL_CRASH_DUMP_SECONDS: '0' };
  const { status } = spawnSync('erl', ['-noinput', '-eval', search], { env });
  return status !== null && status > wanted && status <= 99 ? status : wanted;
}

/**
 * Builds a Mix archive from the package in `folder`. Returns a reason if it is skipped (on Windows, or without Elixir). Throws if the build
 * fails.
 */
export function writeMixArchive(folder: string, file: string, environment = process.env): string | undefined {
  rmSync(file, { force: true });
  if (process.platform === 'win32') return '`mix netsplit` does not run on Windows. Install the npm package, as docs/install.md says';
  if (spawnSync('mix', ['--version'], { cwd: folder, env: environment }).status !== 0)
    return 'it needs Elixir 1.14 or later, and `mix` does not run here';
  const build = mkdtempSync(path.join(tmpdir(), 'netsplit-archive-'));
  try {
    // The `rNN` option makes a newer compiler emit modules that OTP NN can load. `MIX_ARCHIVES` hides any installed Netsplit archive.
    const env = {
      ...environment,
      MIX_ENV: 'prod',
      MIX_BUILD_PATH: build,
      MIX_ARCHIVES: path.join(build, 'none'),
      ERL_COMPILER_OPTIONS: `[r${oldestTargetOtp(environment)}]`,
    };
    const { status, stdout, stderr } = spawnSync('mix', ['archive.build', '-o', file], { cwd: folder, env, encoding: 'utf8' });
    if (status !== 0) throw new Error(`mix archive.build failed:\n${stdout}${stderr}`);
    return undefined;
  } finally {
    rmSync(build, { recursive: true, force: true });
  }
}
