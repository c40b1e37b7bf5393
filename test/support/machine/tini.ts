// Detects tini, and names its Debian package.
import { isOnPath } from './path';

export const debianPackages = ['tini'];

/** Returns why the CPU time of orphaned processes cannot be counted, or undefined if it can. */
export function tiniMissing(): string | undefined {
  return process.platform === 'linux' && isOnPath('tini') ? undefined : 'there is no `tini` on the PATH';
}
