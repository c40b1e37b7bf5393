/** Paths as people and globs see them: with `/`. */
import path from 'node:path';

/** `absolute` as it is shown: relative to `from`, with `/`. */
export function relativePath(from: string, absolute: string): string {
  const relative = path.relative(from, absolute);
  return (relative === '' ? '.' : relative).split(path.sep).join('/');
}

/** A path from the root of a project as the report shows it. */
export type Shown = (file: string) => string;

export const shownFrom =
  (cwd: string, root: string): Shown =>
  (file) =>
    relativePath(cwd, path.resolve(root, file));

/** Order by code units, the same on every machine. */
export function comparePaths(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
