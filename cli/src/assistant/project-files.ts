/** Lists the files that a run may depend on, to tell whether its result is still that of the present code. */
import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../core/text/attempt';
import { gitRecords } from '../git/run-git';

/** The size, mtime and ctime of each file, by absolute path. */
export type FileStamps = ReadonlyMap<string, string>;

export const isCode = (file: string): boolean => /\.(?:exs?|[hl]?eex|[ehxy]rl)$|\bmix\.lock$/.test(file);

/**
 * Covers the whole repository, for path dependencies, and the git-ignored code in `directory`, such as local configuration. Without git, it
 * covers the server's directory `cwd`.
 */
export function stampFiles(directory: string, cwd: string): FileStamps {
  const listed = filesKnownToGit(directory);
  const stamps = new Map<string, string>();
  const add = (file: string): void => {
    try {
      const stat = statSync(file);
      // Git lists a submodule as one entry.
      if (stat.isDirectory()) filesBelow(file).filter(isCode).forEach(add);
      else stamps.set(file, `${stat.size} ${stat.mtimeMs} ${stat.ctimeMs}`);
    } catch {
      // A deleted file has no stamp.
    }
  };
  new Set(listed ? [...listed, directory] : filesBelow(cwd)).forEach(add);
  return stamps;
}

export function changedFiles(before: FileStamps, after: FileStamps): readonly string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter((file) => before.get(file) !== after.get(file));
}

const generatedFolders = ['_build', 'deps', 'node_modules'];

function filesKnownToGit(directory: string): readonly string[] | undefined {
  const excluded = generatedFolders.map((name) => `--exclude=${name}`);
  // Races and drills also run where git is not installed.
  const names = tryOrUndefined(() =>
    gitRecords(directory, '`wait`', ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ...excluded, ':/']),
  );
  return names?.map((name) => path.resolve(directory, name));
}

/** Leaves out hidden entries, builds and dependencies, and follows no link. */
export function filesBelow(directory: string): readonly string[] {
  const entries = tryOrUndefined(() => readdirSync(directory, { withFileTypes: true })) ?? [];
  return entries
    .filter(({ name }) => !name.startsWith('.') && !generatedFolders.includes(name))
    .flatMap((entry) => (entry.isDirectory() ? filesBelow(path.join(directory, entry.name)) : path.join(directory, entry.name)));
}
