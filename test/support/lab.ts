/** Mix projects and labs for the suite test/lab. */
import { lstatSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type LabOptions, openLab } from '../../lab/lab';

export type Files = Readonly<Record<string, string>>;

/** Shared by all tests, so that the agent is compiled once. Pass it to the CLI as `XDG_CACHE_HOME`. */
export const cacheHome = path.resolve('out/test/cache');

/** The environment for lab tests, without variables that would point them at another build or database. */
export const labEnv: Readonly<Record<string, string | undefined>> = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(?:PG|MIX_(?:ENV|BUILD|DEPS)|DATABASE_URL)/.test(name))),
  XDG_CACHE_HOME: cacheHome,
  ELIXIR_ERL_OPTIONS: '+fnu +sbwt none +sbwtdcpu none +sbwtdio none',
};

/** A directory that is removed when the test file ends. */
export function temporaryDirectory(): string {
  const directory = realpathSync(mkdtempSync(path.join(tmpdir(), 'netsplit-test-')));
  process.setMaxListeners(0).once('exit', () => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Writes the files under `root`, and returns `root`. */
export function writeProject(files: Files, root = temporaryDirectory()): string {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), text);
  }
  return root;
}

/** Each file and directory with its size and its time of modification. */
export function directorySnapshot(root: string): readonly string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' }).map((file) => {
    const { size, mtimeMs } = lstatSync(path.join(root, file));
    return `${file} ${size} ${mtimeMs}`;
  });
}

/**
 * Returns an application's `mix.exs`. `project` and `application` are extra keyword entries for those functions. Protocol consolidation is
 * off, to speed up the first build.
 */
export function mixExs(name: string, { project = '', application = '' } = {}): string {
  return `defmodule Mix_${name}.MixProject do
  use Mix.Project
  def project, do: [app: :${name}, version: "0.1.0", consolidate_protocols: false, ${project}]
  def application, do: [extra_applications: [:logger], ${application}]
end
`;
}

export function openTestLab(cwd: string, { env, ...options }: Partial<LabOptions> = {}) {
  return openLab({ cwd, env: { ...labEnv, ...env }, cache: path.join(cacheHome, 'netsplit'), ...options });
}
