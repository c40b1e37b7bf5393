/**
 * Detects whether a project already uses a library that owns tables. Rolling back a second migration for those tables would drop the
 * project's data.
 */
import { containsLabel } from '../../core/elixir/ir';
import { settingsIn } from './config-file';
import type { InstallTarget } from './recipe';

/** How each of these packages is named in code, in SQL and in the names of files. */
const libraryNamePatterns = {
  oban: /(?:(?<![A-Za-z])oban|Oban|OBAN)(?![a-z])/,
  fun_with_flags: /fun_?with_?flags/i,
} as const;

/** Paths of the files that mention a library. */
export interface LibraryUsage {
  /** `mix.exs` or `mix.lock`, if the library is a dependency. */
  readonly listed: readonly string[];
  readonly configured: readonly string[];
  /** Excludes the migration that the recipe wrote in an earlier run. */
  readonly migrations: readonly string[];
  readonly hasOwnMigration: boolean;
}

export function mentionsLibrary(text: string): boolean {
  return Object.values(libraryNamePatterns).some((spelling) => spelling.test(text));
}

/** Finds the files that mention a library. `migration` is the recipe's migration template, used to recognize earlier output. */
export function findLibraryUsage(
  name: keyof typeof libraryNamePatterns,
  migration: string,
  { project, draft, write }: InstallTarget,
): LibraryUsage {
  const spelling = libraryNamePatterns[name];
  const { migrationsFolder = 'priv/repo/migrations', configFolder = 'config' } = project;
  const below = (folder: string) => [...project.files.keys()].filter((path) => path.startsWith(`${folder}/`));
  const textOf = (path: string) => draft.read(path) ?? '';
  const migrations = below(migrationsFolder).filter((path) => spelling.test(`${path.slice(migrationsFolder.length)}\n${textOf(path)}`));
  const others = migrations.filter((path) => textOf(path) !== write(migration));
  const isConfigured = (path: string) =>
    settingsIn(path, textOf(path)).some(({ app, key, value }) => app === name || spelling.test(key) || containsLabel(value, spelling));
  return {
    listed: project.dependencies.includes(name) ? ['mix.exs'] : project.locked?.[name] === undefined ? [] : ['mix.lock'],
    configured: below(configFolder).filter(isConfigured),
    migrations: others,
    hasOwnMigration: others.length < migrations.length,
  };
}
