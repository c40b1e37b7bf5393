/** Paths for display and glob matching, with `/` as the separator on every platform. */
import path from 'node:path';

/** Returns `absolute` relative to `from`, with `/` separators; `.` if they are the same. */
export function relativePath(from: string, absolute: string): string {
  const relative = path.relative(from, absolute);
  return (relative === '' ? '.' : relative).split(path.sep).join('/');
}

/** Converts a project-relative path to the path that reports display. */
export type PathFormatter = (file: string) => string;

export const createPathFormatter =
  (cwd: string, root: string): PathFormatter =>
  (file) =>
    relativePath(cwd, path.resolve(root, file));

/** Order by code units, the same on every machine. */
export function comparePaths(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
