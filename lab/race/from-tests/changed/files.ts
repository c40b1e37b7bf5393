/** Classifies what a changed file can affect, from its path alone. Paths are relative to the project root, and may start with `..`. */
import path from 'node:path';

export interface ProjectDirectories {
  /** The directories of the user's own applications. `.` is the project root. */
  readonly applications: readonly string[];
  /** The `deps` directory, and the directory of each path dependency that is not the user's own code. */
  readonly dependencies: readonly string[];
  readonly config: string;
}

/**
 * What a change to a file affects:
 * - `all`: every test and scenario.
 * - `tests`: the tests of the file's application.
 * - `code`: whatever can reach the file's changed functions.
 * - `named`: only the code that mentions the file or was compiled from it.
 * - `data`: like `named`, but like `all` if there is no such code.
 */
export type ChangeScope = 'all' | 'tests' | 'code' | 'data' | 'named' | 'none';

export const isElixir = (file: string) => /\.exs?$/.test(file);

/** Returns the path of `file` relative to `directory`, or `undefined` if it is outside. */
export function pathIn(directory: string, file: string): string | undefined {
  const inner = path.relative(directory, file);
  return inner === '..' || inner.startsWith('../') ? undefined : inner;
}

/** The innermost application that holds the file. */
export function applicationOf(file: string, { applications }: Pick<ProjectDirectories, 'applications'>): string | undefined {
  const holding = applications.filter((directory) => pathIn(directory, file) !== undefined);
  return holding.sort((a, b) => (pathIn(a, file)?.length ?? 0) - (pathIn(b, file)?.length ?? 0))[0];
}

const isOtherEnvConfig = (name: string) => /^(?:dev|prod|staging|releases)(?:\.secret)?\.exs$/.test(name);

export function changeScopeOf(file: string, places: ProjectDirectories): ChangeScope {
  const name = path.basename(file);
  const application = applicationOf(file, places);
  const inner = application === undefined ? pathIn('.', file) : pathIn(application, file);
  // Git reports a changed submodule as one path, which may contain an application or a dependency.
  if ([...places.applications, ...places.dependencies].some((directory) => pathIn(file, directory) !== undefined)) return 'all';
  const dependency = places.dependencies.find((directory) => pathIn(directory, file) !== undefined);
  const isInDependency = dependency !== undefined && (application === undefined || pathIn(dependency, application) === undefined);
  if (isInDependency) return pathIn(dependency, file)?.startsWith('test/') || name.endsWith('.md') ? 'none' : 'all';
  if (pathIn(places.config, file) !== undefined || inner?.startsWith('config/')) return isOtherEnvConfig(name) ? 'named' : 'all';
  const isAbove = pathIn(path.dirname(file), '.') !== undefined;
  if ((isAbove || inner === name) && /^(?:mix\.lock|\.env(?:\.test|\.local|rc)?|\.tool-versions)$/.test(name)) return 'all';
  if (inner === undefined) return 'named';
  if (inner === 'mix.exs' || /^\d+_\w*\.exs$/.test(name)) return 'all';
  if (inner.startsWith('test/netsplit/') || /\.(?:race|drill)\.exs$/.test(name)) return 'none';
  if (name.endsWith('.ex') || name.endsWith('_test.exs')) return 'code';
  if (inner.startsWith('test/')) return name.endsWith('.md') ? 'named' : 'tests';
  if (/^priv\/(?:static|gettext|plts)\//.test(inner) || /\.(?:md|[hl]?eex)$/.test(name) || /seed/.test(inner)) return 'named';
  if (/^(?:src|include|c_src|native)\//.test(inner) || (inner.startsWith('priv/') && /migrat|\.sql$/.test(inner))) return 'all';
  return /^(?:lib|priv)\//.test(inner) ? 'data' : 'named';
}

/**
 * Whether the path looks like documentation or an asset, which matters only if code names it. Needs no knowledge of the project's layout.
 */
export function isDocOrAsset(file: string): boolean {
  if (/(?:^|\/)(?:lib|priv|test|config|src|native)\//.test(file) || isElixir(file)) return false;
  return /\.(?:md|txt|png|jpe?g|gif|svg)$/.test(file) || /(?:^|\/)(?:\.github|assets|docs)\//.test(file);
}

/** Whether the text of the Elixir file `source` has the name of `file` at the end of a string. */
export function mentionsFile(source: string, text: string, file: string): boolean {
  const name = path.basename(file);
  // Ignore mentions that do not affect tests: those of assets, of docs in `mix.exs`, and of one non-test config file in another.
  if (/(?:^|\/)(?:assets|static)\//.test(file) || (path.basename(source) === 'mix.exs' && /\.md$|^LICENSE/.test(name))) return false;
  if (isOtherEnvConfig(name) && isOtherEnvConfig(path.basename(source))) return false;
  return text.includes(`"${name}"`) || text.includes(`/${name}"`);
}
