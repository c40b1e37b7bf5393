// Detects SQLite, and names its Debian package.
import { isOnPath } from './path';

export const debianPackages = ['sqlite3'];

/** Returns why SQLite tests cannot run on this machine, or undefined if they can. */
export function sqliteMissing(): string | undefined {
  return isOnPath('sqlite3') ? undefined : 'there is no `sqlite3` on the PATH';
}
