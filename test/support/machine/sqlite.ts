// What the tests against a real SQLite need, and where it comes from.
import { isOnPath } from './path';

/** Debian's packages. */
export const debianPackages = ['sqlite3'];

/** Why the tests cannot use SQLite here; undefined when they can. */
export function sqliteMissing(): string | undefined {
  return isOnPath('sqlite3') ? undefined : 'there is no `sqlite3` on the PATH';
}
