/** Detects the Elixir and Erlang/OTP installation that the user's project runs on. */
import { accessSync, constants, mkdirSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import { excerpt, LabError } from '../error';
import type { Environment } from './child';
import { digest } from './directories';
import { resolveSymlinks } from './paths';
import type { Run } from './run';
import { pathSettingsAdvice, versionManagerAdvice } from './version-manager';

export interface Elixir {
  readonly elixir: string;
  readonly otp: string;
  /** The path of the real `erl` executable. A version manager's shim would depend on the working directory. */
  readonly erl: string;
  /** The directory of Elixir's own applications. */
  readonly libraries: string;
}

/** Arguments for `elixir` and `elixirc`. Without a UTF-8 locale, which MCP clients drop, a VM on Linux reads file names as Latin-1. */
export const unicodeFileNames = ['--erl', '+fnu'] as const;

const versionProbeScript = String.raw`IO.puts(Enum.join(["\nnetsplit", System.version(), System.otp_release(), :code.root_dir(), :code.lib_dir(:elixir)], "\t"))`;
const requiredVersionsText = 'Elixir 1.14 or later on Erlang/OTP 25 or later';

/**
 * Detects the installation. That starts a VM, so the result is cached, unless the PATH leads to a version manager's shims, which may select
 * another version next time.
 */
export async function findElixir(run: Run, root: string): Promise<Elixir> {
  const programs = ['elixir', 'erl'].map((name) => findOnPath(name, run.env, root));
  // These variables can keep a VM from starting. They are in the key, so that a terminal and an editor do not evict each other's entry.
  const variables = Object.entries(run.env).filter(([name]) => /^(?:ERL|ELIXIR)_/.test(name));
  const file = path.join(run.cache, 'elixirs', `${digest(JSON.stringify([programs, variables.sort()]))}.json`);
  const kept = readCachedElixir(file);
  if (kept) return kept;
  const found = await probeElixir(run, root);
  const isDirect = programsOf(found).every((program, index) => resolveSymlinks(program) === programs[index]);
  if (isDirect) cacheElixir(file, found);
  return found;
}

/** Runs in the project's directory, where a version manager selects the project's Elixir. */
async function probeElixir(run: Run, root: string): Promise<Elixir> {
  const { status, output } = await run.execute({
    program: 'elixir',
    args: [...unicodeFileNames, '-e', versionProbeScript],
    cwd: root,
    env: run.env,
  });
  const [, elixir, otp, erlang, library] = /^netsplit\t(.*)\t(.*)\t(.*)\t(.*)$/m.exec(output) ?? [];
  if (!elixir || !otp || !erlang || !library) {
    const cause = status === 127 ? '`elixir` or `erl` is not on the PATH' : '`elixir` does not start';
    const advice =
      versionManagerAdvice(root, run.env) ??
      `Install ${requiredVersionsText} (https://elixir-lang.org/install.html). ${pathSettingsAdvice}`;
    throw new LabError(`${cause}. ${advice}${status === 127 ? '' : excerpt(output)}`);
  }
  const [major = 0, minor = 0] = elixir.split('.').map(Number);
  if ((major === 1 && minor < 14) || Number(otp) < 25) {
    const advice = `Put ${requiredVersionsText} on the PATH. ${versionManagerAdvice(root, run.env) ?? pathSettingsAdvice}`;
    throw new LabError(`Elixir ${elixir} on Erlang/OTP ${otp} is too old. ${advice}`);
  }
  return { elixir, otp, erl: path.join(erlang, 'bin/erl'), libraries: path.resolve(library, '..') };
}

const programsOf = ({ libraries, erl }: Elixir) => [path.resolve(libraries, '../bin/elixir'), erl];

/** The real path of the program that a shell in `cwd` runs. */
function findOnPath(name: string, env: Environment, cwd: string): string | undefined {
  for (const directory of env.PATH?.split(path.delimiter) ?? []) {
    try {
      const file = path.resolve(cwd, directory, name);
      accessSync(file, constants.X_OK);
      return realpathSync(file);
    } catch {
      // Not here: try the next directory on the PATH.
    }
  }
  return undefined;
}

/** Returns a cache validator that changes after an in-place upgrade. */
function installationFingerprint(found: Elixir): string {
  const files = [...programsOf(found), path.join(found.libraries, 'elixir/ebin/elixir.app'), path.resolve(found.erl, '../../releases')];
  return digest(JSON.stringify([found, files.map((file) => statSync(file).ctimeMs)]));
}

function readCachedElixir(file: string): Elixir | undefined {
  return tryOrUndefined(() => {
    const { stamp, found }: { stamp: string; found: Elixir } = JSON.parse(readFileSync(file, 'utf8'));
    return stamp === installationFingerprint(found) ? found : undefined;
  });
}

function cacheElixir(file: string, found: Elixir): void {
  try {
    mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(file, JSON.stringify({ stamp: installationFingerprint(found), found }));
  } catch {
    // Caching is optional: the next run detects Elixir again.
  }
}
